package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.Processes.Report;
import io.distsync.backend.faults.Servers.Mode;
import io.distsync.lock.SyncLocks;
import io.distsync.semaphore.SyncSemaphore;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Real processes compete for a lock and for semaphore permits. The test pauses the lock holder for two lease periods,
 * kills it, or kills and restarts Redis. {@code -Dsync.test.lock.faults} sets the number of faults.
 */
@ServerTest
@FullBuildTest
class LockProcessTest {

    /** Several JVMs start together. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private static final Logger log = LoggerFactory.getLogger(LockProcessTest.class);

    private static final int PROCESSES = 3;
    private static final int FAULTS = Integer.getInteger("sync.test.lock.faults", 8);

    private final Processes processes = new Processes();
    private final List<Report> reports = processes.reports();
    private final Map<String, Integer> injected = new TreeMap<>();
    private Store servers;

    @AfterEach
    void stop() {
        processes.close();
        servers.close();
    }

    @Test
    void staleTokensAreRejectedAndNothingLeaksOnRedis() {
        runScenario(Mode.REDIS, FAULTS);
    }

    @Test
    void staleTokensAreRejectedAndNothingLeaksOnKafka() {
        runScenario(Mode.KAFKA, Math.max(3, FAULTS / 2));
    }

    void runScenario(Store.Kind mode, int faults) {
        servers = mode.start(Durability.ALWAYS);
        for (int i = 0; i < PROCESSES; i++) {
            launch();
        }
        eventually("the start of the first JVM").atMost(START_TIMEOUT).until(() -> !reports.isEmpty());
        long longestHandOffNanos = 0;
        for (int i = 0; i < faults; i++) {
            Report holder = awaitHolderAfter(reports.size());
            long begin = System.nanoTime();
            switch (i % 5) {
                case 0, 3 -> {
                    processes.pause(holder.pid());
                    awaitOtherHolder(holder);
                    longestHandOffNanos = Math.max(longestHandOffNanos, System.nanoTime() - begin);
                    awaitSince(begin, LockHolderProcess.LEASE.multipliedBy(2));
                    processes.resume(holder.pid());
                    awaitReacquired(holder);
                    injected.merge("pauses", 1, Integer::sum);
                }
                case 1, 4 -> {
                    processes.kill(holder.pid());
                    awaitOtherHolder(holder);
                    longestHandOffNanos = Math.max(longestHandOffNanos, System.nanoTime() - begin);
                    launch();
                    injected.merge("kills", 1, Integer::sum);
                }
                default -> {
                    servers.kill();
                    servers.start();
                    awaitLaterGrant(holder);
                    injected.merge("restarts", 1, Integer::sum);
                }
            }
        }
        awaitHolderAfter(reports.size());
        awaitPermit(reports.size());
        processes.killAll();
        log.info(
                "{} grants and {} permits, {}, longest hand-off after a pause or a kill {} ms, longest wait {} ms",
                processes.count("HELD"),
                processes.count("PERMIT"),
                injected,
                TimeUnit.NANOSECONDS.toMillis(longestHandOffNanos),
                reports.stream()
                        .filter(line -> line.event().equals("HELD"))
                        .mapToLong(line -> Long.parseLong(line.detail()))
                        .max()
                        .orElse(0));
        checkGuarantees();
        awaitAllReleased();
    }

    private void checkGuarantees() {
        assertThat(processes.reports("HELD").map(Report::subject)).doesNotHaveDuplicates();
        assertThat(servers.written(LockHolderProcess.GUARDED))
                .as("fencing tokens of the writes, in log order")
                .isSorted();
        assertThat(reports)
                .filteredOn(line -> line.event().equals("REJECTED"))
                .as("a holder whose write was rejected was notified of the loss")
                .allMatch(line -> losses(line) == 1);
        assertThat(reports)
                .filteredOn(line -> line.event().equals("LOST"))
                .as("each loss was reported once")
                .allMatch(line -> losses(line) == 1);
    }

    private long losses(Report line) {
        return processes.count("LOST", line.subject());
    }

    /** Waits until the leases of the killed holders and waiters expire and free the lock and all permits. */
    private void awaitAllReleased() {
        try (SyncBackend store = servers.openDirect();
                SyncService service = SyncService.using(store);
                SyncLocks locks = SyncLocks.using(service);
                SyncSemaphores semaphores = SyncSemaphores.using(service)) {
            SyncSemaphore semaphore = semaphores.semaphore(LockHolderProcess.SEMAPHORE, LockHolderProcess.PERMITS);
            eventually()
                    .untilAsserted(
                            () -> assertThat(semaphore.availablePermits()).isEqualTo(LockHolderProcess.PERMITS));
            assertThat(semaphore.permits()).isEqualTo(LockHolderProcess.PERMITS);
            assertThat(locks.tryLock(LockHolderProcess.LOCK, BOUND)).isPresent();
        }
    }

    /** Waits for a grant after the given number of reports, and returns the newest one. */
    private Report awaitHolderAfter(int skippedReports) {
        return eventually()
                .until(
                        () -> reports.stream()
                                .skip(skippedReports)
                                .filter(line -> line.event().equals("HELD"))
                                .reduce((first, second) -> second)
                                .orElse(null),
                        Objects::nonNull);
    }

    private void awaitOtherHolder(Report holder) {
        eventually()
                .until(() -> reports.stream()
                        .anyMatch(line -> line.event().equals("HELD")
                                && line.pid() != holder.pid()
                                && line.subject().compareTo(holder.subject()) > 0));
    }

    /** Waits until any process holds the lock with a larger token, in any epoch. */
    private void awaitLaterGrant(Report holder) {
        eventually()
                .until(() -> reports.stream()
                        .anyMatch(line ->
                                line.event().equals("HELD") && line.subject().compareTo(holder.subject()) > 0));
    }

    private void awaitPermit(int skippedReports) {
        eventually()
                .until(() -> reports.stream()
                        .skip(skippedReports)
                        .anyMatch(line ->
                                line.event().equals("PERMIT") && line.detail().equals("RELEASED")));
    }

    /** Waits until a resumed process has finished its interrupted work and acquired the lock again. */
    private void awaitReacquired(Report holder) {
        eventually()
                .until(() -> reports.stream()
                        .anyMatch(line -> line.event().equals("HELD")
                                && line.pid() == holder.pid()
                                && line.subject().compareTo(holder.subject()) > 0));
    }

    private static void awaitSince(long begin, Duration time) {
        eventually().until(() -> System.nanoTime() - begin > time.toNanos());
    }

    private void launch() {
        long unused = processes.launch(LockHolderProcess.class, servers.arguments());
    }
}
