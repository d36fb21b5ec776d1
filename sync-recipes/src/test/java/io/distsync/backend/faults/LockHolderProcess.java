package io.distsync.backend.faults;

import static io.distsync.backend.faults.Processes.report;
import static io.distsync.testsupport.wait.Waits.BOUND;

import io.distsync.CommitOutcome;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.TopicOptions;
import io.distsync.error.SyncException;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.semaphore.Permit;
import io.distsync.semaphore.SyncSemaphore;
import io.distsync.semaphore.SyncSemaphores;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A process that repeatedly acquires a lock, writes under it and reports each step until the test ends it. A second
 * thread acquires and releases semaphore permits.
 */
public final class LockHolderProcess {

    static final String LOCK = "resource";
    static final String SEMAPHORE = "permits";
    static final int PERMITS = 2;
    static final Duration LEASE = Duration.ofSeconds(1);
    static final Topic<String> GUARDED =
            Topic.of("guarded", String.class).withRetention(TopicOptions.Retention.everything());

    private static final int WRITES = 20;
    private static final String NO_TOKEN = "-";

    private LockHolderProcess() {}

    /**
     * Competes for the lock and the permits.
     *
     * @param arguments the arguments of {@link Store#open(List)}
     */
    public static void main(String[] arguments) {
        SyncService service = SyncService.using(Store.open(List.of(arguments)));
        Thread permits = new Thread(() -> acquirePermits(service), "permits");
        permits.setDaemon(true);
        permits.start();
        acquireLocks(service);
    }

    private static void acquireLocks(SyncService service) {
        SyncLocks locks = SyncLocks.using(service);
        SyncMap<String> guarded = service.map(GUARDED);
        LockOptions options = LockOptions.defaults().withLease(LEASE);
        while (true) {
            long begin = System.nanoTime();
            try {
                Optional<LockGrant> grant = locks.tryLock(LOCK, BOUND, options);
                long waitedMillis = (System.nanoTime() - begin) / 1_000_000;
                grant.ifPresent(held -> writeAndRelease(held, guarded, waitedMillis));
            } catch (SyncException e) {
                report("FAILED", NO_TOKEN, e.getClass().getSimpleName());
            }
        }
    }

    /** Makes a fixed number of fenced writes, and stops early if the grant becomes invalid. */
    private static void writeAndRelease(LockGrant grant, SyncMap<String> guarded, long waitedMillis) {
        report("HELD", grant.token(), waitedMillis);
        grant.onLost(reason -> report("LOST", grant.token(), reason));
        try {
            for (int i = 0; i < WRITES && grant.isValid(); i++) {
                CommitOutcome<String> written = guarded.commit(
                        commit -> commit.fence(LOCK, grant.token().version())
                                .put("", grant.token().toString()));
                if (!written.isCommitted()) {
                    report("REJECTED", grant.token(), "");
                }
            }
        } finally {
            report("RELEASED", grant.token(), grant.release());
        }
    }

    private static void acquirePermits(SyncService service) {
        SyncSemaphore semaphore =
                SyncSemaphores.builder(service).lease(LEASE).build().semaphore(SEMAPHORE, PERMITS);
        SyncMap<String> unguarded = service.map(Topic.of("unguarded", String.class));
        while (true) {
            try {
                Optional<Permit> permit = semaphore.tryAcquire(BOUND);
                permit.ifPresent(held -> {
                    var unused = unguarded.put("", "written");
                    report("PERMIT", NO_TOKEN, held.release());
                });
            } catch (SyncException e) {
                report("FAILED", NO_TOKEN, e.getClass().getSimpleName());
            }
        }
    }
}
