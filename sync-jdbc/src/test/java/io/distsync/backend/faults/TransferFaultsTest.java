package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.backend.faults.Teller.Outcome;
import io.distsync.backend.faults.Teller.Total;
import io.distsync.backend.faults.Teller.Transferred;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.event.EventStore;
import io.distsync.event.RecordedEvent;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.transaction.jdbc.JdbcTransactions;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@link Teller Tellers} work in two child processes and in the test, which kills them, their sessions and the server. */
@ServerTest
@FullBuildTest
class TransferFaultsTest {

    private static final Logger log = LoggerFactory.getLogger(TransferFaultsTest.class);

    private static final int ROUNDS = 3;

    @AutoClose
    private final PostgresStore store = PostgresStore.launch();

    private final Map<String, Outcome> outcomes = new ConcurrentHashMap<>();
    private final List<Object> receivedEvents = new CopyOnWriteArrayList<>();
    private final List<Total> receivedTotals = new CopyOnWriteArrayList<>();

    private boolean stages;

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.distsync.backend.faults.FaultTestBase#seeds")
    @DisplayName(
            "T18: rows, staged events and their subscribers agree after rollbacks and kills, at all isolation levels")
    void rowsAndStagedEventsAgree(long seed) {
        stages = true;
        rowsAndEventsAgree(seed);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.distsync.backend.faults.FaultTestBase#seeds")
    @DisplayName("rows, events, a state and their subscribers agree after rollbacks and kills")
    void rowsAndEventsAgree(long seed) {
        store.execute(Teller.TABLE);
        AtomicBoolean running = new AtomicBoolean(true);
        try (JdbcSyncBackend backend = PostgresStore.builder(store.port()).build();
                SyncService service = SyncService.using(backend);
                EventStore<Transferred> events = Teller.events(service);
                Processes processes = new Processes()) {
            events.subscribe(Version.ABSENT, receivedEvents::add, receivedEvents::add);
            DistributedSync<Total> total = service.sync(Teller.TOTAL);
            eventually().until(() -> total.status().isCurrent());
            total.onChange(state -> receivedTotals.add(state.value()));
            Teller teller =
                    new Teller(store.port(), seed, stages, JdbcTransactions.of(service, backend), events, this::record);
            CompletableFuture<Void> work = CompletableFuture.runAsync(
                    () -> teller.workWhile(running::get), task -> new Thread(task, "teller").start());

            injectFaults(processes, seed);
            processes.killAll();
            running.set(false);
            assertThat(work).succeedsWithin(BOUND);
            eventually().until(() -> store.sessions("backend_xid IS NOT NULL") == 0);

            check(readAll(events));
        } finally {
            running.set(false);
        }
    }

    private void injectFaults(Processes processes, long seed) {
        Random random = new Random(seed);
        Queue<Long> children = new ArrayDeque<>(List.of(launch(processes, seed + 1), launch(processes, seed + 2)));
        for (int round = 0; round < ROUNDS; round++) {
            List<Runnable> faults = List.of(
                    () -> store.signal("pg_terminate_backend", "xact_start IS NOT NULL"),
                    store::crashSession,
                    () -> {
                        store.kill();
                        store.start();
                    },
                    () -> processes.kill(children.remove()));
            for (Runnable fault : faults) {
                long target = ids(Outcome.COMMITTED).size() + 20L + random.nextInt(20);
                eventually().until(() -> ids(Outcome.COMMITTED).size() >= target);
                fault.run();
            }
            children.add(launch(processes, seed + 3 + round));
        }
    }

    /** Starts a teller and waits for its first outcome. */
    private long launch(Processes processes, long seed) {
        Process process = processes.launch(
                Teller.class,
                List.of("-cp", System.getProperty("java.class.path")),
                List.of(String.valueOf(store.port()), String.valueOf(seed), String.valueOf(stages)),
                report -> record(Outcome.valueOf(report.event()), report.subject()));
        eventually().until(() -> outcomes.keySet().stream().anyMatch(id -> id.startsWith(seed + ":")));
        return process.pid();
    }

    private void check(List<RecordedEvent<Transferred>> stored) {
        assertThat(stored.stream()
                        .map(event -> event.data().id() + " " + event.stream() + " "
                                + event.data().amount())
                        .sorted())
                .as("events and rows")
                .containsExactlyElementsOf(
                        store
                                .lines("SELECT string_agg(concat_ws(' ', id, account, amount), E'\\n') FROM transfer")
                                .stream()
                                .sorted()
                                .toList());
        assertThat(stored.stream().map(event -> event.data().id()).toList())
                .containsAll(ids(Outcome.COMMITTED))
                .doesNotContainAnyElementsOf(ids(Outcome.ROLLED_BACK))
                .doesNotContainAnyElementsOf(ids(Outcome.ROLLED_BACK_TO_SAVEPOINT));
        assertThat(stored.stream().collect(groupingBy(RecordedEvent::stream, mapping(RecordedEvent::number, toList()))))
                .allSatisfy((stream, numbers) -> assertThat(numbers)
                        .isEqualTo(LongStream.rangeClosed(1, numbers.size())
                                .boxed()
                                .toList()));
        eventually().untilAsserted(() -> assertThat(List.copyOf(receivedEvents)).isEqualTo(stored));
        eventually()
                .untilAsserted(
                        () -> assertThat(List.copyOf(receivedTotals)).isEqualTo(stages ? List.of() : totals(stored)));
        log.info(
                "{} transfers are stored, and {} were rolled back",
                stored.size(),
                outcomes.size() - ids(Outcome.COMMITTED).size());
    }

    private static List<Total> totals(List<RecordedEvent<Transferred>> events) {
        List<Total> totals = new ArrayList<>();
        long amount = 0;
        for (RecordedEvent<Transferred> event : events) {
            amount += event.data().amount();
            totals.add(new Total(totals.size() + 1L, amount, event.data().id()));
        }
        return totals;
    }

    private static List<RecordedEvent<Transferred>> readAll(EventStore<Transferred> events) {
        List<RecordedEvent<Transferred>> all = new ArrayList<>();
        List<RecordedEvent<Transferred>> page = events.readAll(Version.ABSENT, 500);
        while (all.addAll(page)) {
            page = events.readAll(page.get(page.size() - 1).position(), 500);
        }
        return all;
    }

    private void record(Outcome outcome, String id) {
        outcomes.put(id, outcome);
    }

    private List<String> ids(Outcome outcome) {
        return outcomes.keySet().stream()
                .filter(id -> outcomes.get(id) == outcome)
                .toList();
    }
}
