package com.example.released;

import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.patientBackend;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.run;
import static io.distsync.testsupport.wait.Waits.BOUND;

import io.distsync.DistributedSync;
import io.distsync.MapReplica;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.SyncLocked;
import io.distsync.lock.SyncLocks;
import io.distsync.version.Version;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.springframework.context.annotation.Bean;
import org.springframework.stereotype.Component;

/** Reads the writes of the previous holder from a handle and a replica, although their feeds lag. */
@Program(releases = "0.6.0")
public class ReadsUnderALock {

    private static final Topic<Integer> BALANCE =
            Topic.of("balance", Integer.class).withInitial(() -> 0);
    private static final Topic<String> ORDERS = Topic.of("orders", String.class);

    private final SyncLocks locks;
    private final Account account;

    ReadsUnderALock(SyncLocks locks, Account account) {
        this.locks = locks;
        this.account = account;
    }

    public static void main(String[] arguments) {
        run(ReadsUnderALock.class, program -> onOtherNode(program::takeTurnsWith));
    }

    @Bean
    static SyncBackend syncBackend() {
        return new LateFeeds(patientBackend());
    }

    private void takeTurnsWith(SyncService other) {
        try (SyncLocks remote = SyncLocks.using(other)) {
            remote.runWithLock("account", BOUND, grant -> book(other, "placed"));
            print("without the lock", account.read());
            locks.runWithLock("account", BOUND, grant -> print("holder", account.read()));

            remote.runWithLock("account", BOUND, grant -> book(other, "paid"));
            print("locked method", account.readLocked());
        }
    }

    private static void book(SyncService node, String status) {
        node.optimisticUpdate(BALANCE, balance -> balance + 10);
        node.map(ORDERS).put("order", status);
    }

    @Component
    static class Account {

        private final DistributedSync<Integer> balance;
        private final MapReplica<String> orders;

        Account(SyncService sync) {
            balance = sync.sync(BALANCE);
            orders = sync.map(ORDERS).replica();
        }

        public String read() {
            return balance.get() + " " + orders.get("order").map(Versioned::value);
        }

        @SyncLocked(name = "account", waitFor = "60s")
        public String readLocked() {
            return read();
        }
    }

    /** Withholds the changes of both topics until the node asks its backend to catch up. */
    private static final class LateFeeds extends ForwardingSyncBackend {

        private final Map<String, Queue<Runnable>> withheld =
                Map.of(BALANCE.name(), new ConcurrentLinkedQueue<>(), ORDERS.name(), new ConcurrentLinkedQueue<>());

        LateFeeds(SyncBackend backend) {
            super(backend);
        }

        @Override
        public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
            Queue<Runnable> changes = withheld.get(topic);
            return super.follow(topic, after, scope, changes == null ? listener : new LateListener(listener, changes));
        }

        @Override
        public CompletionStage<Void> catchUp(String topic) {
            return super.catchUp(topic).thenRun(() -> deliver(topic));
        }

        private synchronized void deliver(String topic) {
            Queue<Runnable> changes = withheld.get(topic);
            while (changes != null && !changes.isEmpty()) {
                changes.remove().run();
            }
        }
    }

    private record LateListener(ChangeListener listener, Queue<Runnable> withheld) implements ChangeListener {

        @Override
        public void onChanges(List<Change> changes) {
            withheld.add(() -> listener.onChanges(changes));
        }

        @Override
        public void onSnapshot(Page page) {
            listener.onSnapshot(page);
        }

        @Override
        public void onReset(Version from, Version to) {
            listener.onReset(from, to);
        }

        @Override
        public void onState(FeedState state) {
            listener.onState(state);
        }
    }
}
