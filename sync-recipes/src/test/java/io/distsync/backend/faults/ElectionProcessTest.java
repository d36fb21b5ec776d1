package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.Processes.Report;
import io.distsync.backend.faults.Servers.Mode;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an election among real processes. The scenarios pause the leader for two lease periods, kill it, or kill Redis
 * and restart it immediately or after two lease periods.
 *
 * <p>{@code -Dsync.test.election.faults} sets the number of faults in {@link #manyFaults}. Kafka mode uses half as
 * many, but at least four.
 */
@ServerTest
@FullBuildTest
class ElectionProcessTest {

    private static final Logger log = LoggerFactory.getLogger(ElectionProcessTest.class);

    private static final Duration LEASE = Duration.ofSeconds(1);

    /** Exceeds every timeout in this test. */
    private static final Duration LONG_LEASE = Duration.ofMinutes(10);

    /** The delay that a busy machine may add to a guaranteed time limit. */
    private static final Duration TOLERANCE = Duration.ofSeconds(3);

    private static final int PROCESSES = 3;
    private static final int FAULTS = Integer.getInteger("sync.test.election.faults", 4);

    private enum Fault {
        PAUSE,
        KILL,
        RESTART,
        OUTAGE
    }

    private final Processes processes = new Processes();
    private final Map<Fault, Integer> injected = new EnumMap<>(Fault.class);
    private final List<Report> pausedLeaders = new ArrayList<>();
    private Duration lease = LEASE;
    private long longestHandOffNanos;
    private Store servers;

    @AfterEach
    void stop() {
        processes.close();
        servers.close();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @DisplayName("E2: each term is reported once while processes are paused and killed and the store restarts")
    void manyFaults(Store.Kind mode) {
        start(mode, LEASE);
        int faults = mode == Mode.REDIS ? FAULTS : Math.max(4, FAULTS / 2);
        Fault[] kinds = Fault.values();
        for (int i = 0; i < faults; i++) {
            inject(kinds[i % kinds.length]);
        }
        checkGuarantees();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @DisplayName("E7: a process that is paused for two lease periods loses leadership, and its write is rejected")
    void pause(Store.Kind mode) {
        start(mode, LEASE);
        inject(Fault.PAUSE);
        checkGuarantees();
        assertHandOffInTime();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @DisplayName("E17: a killed leader is replaced when its lease expires")
    void crash(Store.Kind mode) {
        start(mode, LEASE);
        inject(Fault.KILL);
        checkGuarantees();
        assertHandOffInTime();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @DisplayName("E6: a leader that shuts down gracefully is replaced long before its lease expires")
    void terminate(Store.Kind mode) {
        start(mode, LONG_LEASE);
        Report leader = awaitLeaderAfter(null);
        processes.terminate(leader.pid());
        awaitLeaderAfter(leader);
        eventually().until(() -> processes.count("REVOKED", leader.subject()) == 1);
        checkGuarantees();
    }

    // --- faults -----------------------------------------------------------------------------------------------------

    private void start(Store.Kind mode, Duration length) {
        servers = mode.start(Durability.ALWAYS);
        lease = length;
        for (int i = 0; i < PROCESSES; i++) {
            launch();
        }
        eventually()
                .until(() ->
                        read("election:" + CandidateProcess.ELECTION).entries().size() == PROCESSES);
    }

    private void launch() {
        long unused = processes.launch(CandidateProcess.class, servers.arguments(lease.toString()));
    }

    /** Injects a fault into the current leader or the store, and waits until a process leads again. */
    private void inject(Fault fault) {
        Report before = awaitLeaderAfter(null);
        long begin = System.nanoTime();
        switch (fault) {
            case PAUSE -> {
                processes.pause(before.pid());
                awaitHandOff(before, begin);
                awaitSince(begin, lease.multipliedBy(2));
                resumeAfterSuccessorWrote(before);
            }
            case KILL -> {
                processes.kill(before.pid());
                awaitHandOff(before, begin);
                launch();
            }
            case RESTART -> {
                servers.kill();
                servers.start();
                Version known = head();
                eventually().until(() -> head().isNewerThan(known));
            }
            case OUTAGE -> {
                servers.kill();
                awaitSince(begin, lease.multipliedBy(2));
                servers.start();
                Report unused = awaitLeaderAfter(before);
                eventually().until(() -> processes.count("REVOKED", before.subject()) == 1);
            }
        }
        injected.merge(fault, 1, Integer::sum);
    }

    private void awaitHandOff(Report before, long begin) {
        Report after = awaitLeaderAfter(before);
        longestHandOffNanos = Math.max(longestHandOffNanos, Long.parseLong(after.detail()) - begin);
    }

    private void resumeAfterSuccessorWrote(Report before) {
        boolean wasOver = processes.count("OVER", before.subject()) > 0;
        eventually()
                .until(() -> processes
                        .reports("WROTE")
                        .anyMatch(line -> line.subject().compareTo(before.subject()) > 0));
        long resumedAt = System.nanoTime();
        processes.resume(before.pid());
        eventually()
                .untilAsserted(() -> assertThat(List.of("LOST", "OVER", "LATE", "REVOKED"))
                        .allSatisfy(event -> assertThat(processes.count(event, before.subject()))
                                .as("%s reports for %s", event, before)
                                .isEqualTo(1)));
        assertThat(firstReport("OVER", before).detail())
                .as("last successful validity check; the process resumed at %s", resumedAt)
                .satisfies(
                        lastValidAt -> assertThat(Long.parseLong(lastValidAt)).isLessThan(resumedAt));
        if (!wasOver) {
            assertThat(firstReport("LATE", before).detail())
                    .as("outcome of the write after the term")
                    .isEqualTo("REJECTED");
        }
        pausedLeaders.add(before);
    }

    // --- checks ------------------------------------------------------------------------------------------------------

    private void checkGuarantees() {
        eventually().until(() -> processes.count("WROTE") > 0);
        processes.killAll();
        log.info(
                "{} terms, {}, longest hand-off after a pause or a kill {} ms",
                processes.count("ELECTED"),
                injected,
                TimeUnit.NANOSECONDS.toMillis(longestHandOffNanos));
        assertThat(processes.reports("ELECTED").map(Report::subject)).doesNotHaveDuplicates();
        assertThat(processes.reports("REVOKED").map(Report::subject)).doesNotHaveDuplicates();
        assertThat(processes.reports("LOST").map(Report::subject)).doesNotHaveDuplicates();
        assertThat(processes.reports("REJECTED"))
                .as("a process whose write was rejected knew that its term had ended")
                .allMatch(line -> line.detail().equals("false"));
        assertThat(servers.written(CandidateProcess.GUARDED))
                .as("fencing tokens of the writes, in log order")
                .isNotEmpty()
                .isSorted();
        assertThat(pausedLeaders)
                .allSatisfy(each -> assertThat(processes.count("LOST", each.subject()))
                        .as("loss notifications for %s", each)
                        .isEqualTo(1));
        assertThat(processes.reports("OVER")).allSatisfy(this::assertNoOverlappingTerm);
        assertThat(processes.reportsByProcess()).allSatisfy(ElectionProcessTest::assertCallbacksAlternate);
    }

    /** Compares {@code nanoTime} values across processes, which share the monotonic clock of the machine. */
    private void assertNoOverlappingTerm(Report over) {
        long lastValidAt = Long.parseLong(over.detail());
        assertThat(processes.reports("ELECTED").filter(other -> other.subject().compareTo(over.subject()) > 0))
                .as("terms after %s", over)
                .allSatisfy(other -> assertThat(Long.parseLong(other.detail()))
                        .as("%s", other)
                        .isGreaterThan(lastValidAt));
    }

    /** Asserts that the reports of one process alternate between elected and revoked, with increasing tokens. */
    private static void assertCallbacksAlternate(List<Report> all) {
        List<Report> own = all.stream()
                .filter(line -> line.event().equals("ELECTED") || line.event().equals("REVOKED"))
                .toList();
        assertThat(own).extracting(Report::subject).isSorted();
        for (int i = 0; i < own.size(); i++) {
            assertThat(own.get(i).event()).isEqualTo(i % 2 == 0 ? "ELECTED" : "REVOKED");
            assertThat(own.get(i).subject()).isEqualTo(own.get(i / 2 * 2).subject());
        }
    }

    private void assertHandOffInTime() {
        assertThat(Duration.ofNanos(longestHandOffNanos))
                .isLessThan(lease.plus(Servers.SWEEP.multipliedBy(2)).plus(TOLERANCE));
    }

    private Report firstReport(String event, Report term) {
        return processes
                .reports(event)
                .filter(line -> line.subject().equals(term.subject()))
                .findFirst()
                .orElseThrow();
    }

    private static void awaitSince(long begin, Duration time) {
        eventually().until(() -> System.nanoTime() - begin > time.toNanos());
    }

    /** Waits for a term later than {@code before}, or for any term if that is null, and returns the newest one. */
    private Report awaitLeaderAfter(@Nullable Report before) {
        return eventually()
                .until(
                        () -> processes
                                .reports("ELECTED")
                                .filter(line -> before == null || line.subject().compareTo(before.subject()) > 0)
                                .max(Comparator.comparing(Report::subject))
                                .orElse(null),
                        Objects::nonNull);
    }

    private Version head() {
        return read(CandidateProcess.GUARDED.name()).head();
    }

    private Page read(String topic) {
        try (SyncBackend store = servers.openDirect()) {
            return StoreReader.get(store.read(topic, Selection.first("", PROCESSES)));
        }
    }
}
