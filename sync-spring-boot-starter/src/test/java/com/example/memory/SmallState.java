package com.example.memory;

import static com.example.memory.Measurement.run;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.DistributedSync;
import io.distsync.SyncTopic;
import io.distsync.boot.SyncListener;
import io.distsync.lock.SyncLocks;

/** Updates a small state under a lock, and listens to it. */
@Measured
public class SmallState {

    @SyncTopic("visits")
    record Visits(long count) {

        Visits() {
            this(0);
        }
    }

    private static final int UPDATES = 100;

    private final DistributedSync<Visits> visits;
    private final SyncLocks locks;
    private volatile long received;

    SmallState(DistributedSync<Visits> visits, SyncLocks locks) {
        this.visits = visits;
        this.locks = locks;
    }

    public static void main(String[] arguments) {
        run(SmallState.class, SmallState::update);
    }

    @SyncListener
    void receive(Visits now) {
        received = now.count();
    }

    private void update() {
        for (int i = 0; i < UPDATES; i++) {
            locks.withLock("visits", BOUND, grant -> visits.update(now -> new Visits(now.count() + 1)));
        }
        eventually().until(() -> received == UPDATES);
    }
}
