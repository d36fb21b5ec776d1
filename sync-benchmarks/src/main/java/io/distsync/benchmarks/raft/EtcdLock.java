package io.distsync.benchmarks.raft;

import io.distsync.benchmarks.lock.SharedLock;
import io.distsync.benchmarks.raft.EtcdClient.Message;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** etcd's lock service. Contenders with the same lease would share the lock, so each borrows a lease of its own. */
record EtcdLock(EtcdClient client, Queue<Long> idleLeases) implements SharedLock {

    private static final long LEASE_SECONDS = 3_600;

    EtcdLock(EtcdClient client) {
        this(client, new ConcurrentLinkedQueue<>());
    }

    @Override
    public void runLocked(Runnable action) {
        long lease = Objects.requireNonNullElseGet(
                idleLeases.poll(),
                () -> client.call(EtcdClient.GRANT, Message.EMPTY.with(1, LEASE_SECONDS))
                        .number(2));
        Message granted =
                client.call(EtcdClient.LOCK, Message.EMPTY.with(1, NAME).with(2, lease));
        action.run();
        var unused = client.call(EtcdClient.UNLOCK, Message.EMPTY.with(1, granted.bytes(2)));
        idleLeases.add(lease);
    }

    @Override
    public boolean isFree() {
        return client.countBelow(NAME) == 0;
    }
}
