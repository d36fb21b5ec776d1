package io.distsync.backend.kafka;

import static io.distsync.backend.kafka.Pacer.FREQUENT;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Answers;
import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.time.Scheduler;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the pacing on a real broker. A window ends only when the test moves the clock, and no node polls the outbox. */
@ServerTest
class KafkaPacingTest extends KafkaBackendTestBase {

    private static final String KAFKA_TOPIC = "stream_shared";

    private final VirtualTime windows = new VirtualTime();
    private final List<Change> committed = new ArrayList<>();

    @Override
    @BeforeEach
    void open() {
        backend = node(Duration.ZERO);
    }

    @Test
    void heldCommitsAreInFlightAndArriveInOrderAfterTheWindow() {
        startPacing();
        commitMany(3, 1);

        assertThat(awaitRecords(KAFKA_TOPIC, FREQUENT)).hasSize(FREQUENT);
        eventually().until(() -> broadcast(backend).pending() == 3);

        windows.advance(Pacer.WINDOW);

        assertThat(awaitRecords(KAFKA_TOPIC, committed.size()))
                .extracting(RecordFormat::change)
                .isEqualTo(committed);
        eventually().until(() -> broadcast(backend).pending() == 0);
    }

    @Test
    void closeSendsTheHeldCommits() {
        startPacing();
        commitMany(3, 1);

        backend.close();

        assertThat(awaitRecords(KAFKA_TOPIC, committed.size()))
                .extracting(RecordFormat::change)
                .isEqualTo(committed);
    }

    @Test
    void nodeHoldsAtMostTwelveMebibytes() {
        startPacing();

        commitMany(14, 1 << 20);

        assertThat(broadcast(backend).pending()).isEqualTo(12);
        assertThat(backend.broadcaster().isFull()).isTrue();
    }

    @Test
    void commitThatWaitsForTheBrokerIsNotHeld() {
        backend = node(BOUND);

        commitMany(FREQUENT + 1, 1);

        assertThat(records(KAFKA_TOPIC)).extracting(RecordFormat::change).isEqualTo(committed);
    }

    /** Outruns the broker with bursts to other topics. Ends with {@code FREQUENT} acknowledged commits, and an empty window. */
    private void startPacing() {
        AtomicInteger count = new AtomicInteger();
        List<Mutation> put = List.of(Mutation.put("a", Payload.ofBytes(new byte[1])));
        eventually().until(() -> {
            Stream.generate(() -> backend.commit(Commit.of(
                            topic + "-" + count.incrementAndGet(),
                            new RequestId(1, 1),
                            Version.ABSENT,
                            List.of(),
                            put)))
                    .limit(20)
                    .toList()
                    .forEach(Answers::answer);
            return windows.pendingTasks() > 0;
        });
        commitMany(FREQUENT, 1);
        windows.advance(Pacer.WINDOW);
        eventually().until(() -> broadcast(backend).pending() == 0);
    }

    private void commitMany(int count, int bytes) {
        for (int i = 0; i < count; i++) {
            committed.addAll(commit(backend, Mutation.put("a", Payload.ofBytes(new byte[bytes]))));
        }
        // The driver's thread passes the last commit to the publisher before it completes this read.
        Answers.answer(backend.read(topic, Selection.none()));
    }

    private KafkaSyncBackend node(Duration brokerWait) {
        Scheduler scheduler = new ManualWindows(windows, Scheduler.threaded("monitor"));
        opened.add(scheduler);
        KafkaSyncBackend node = store.on(redis().withoutSweeps())
                .time(windows)
                .scheduler(scheduler)
                .heartbeat(Duration.ofSeconds(10)) // A missed heartbeat would make close() discard the records.
                .waitForBroker(brokerWait)
                .build();
        opened.add(0, node);
        eventually().until(() -> node.broadcaster().isAble());
        return node;
    }

    private record ManualWindows(VirtualTime windows, Scheduler others) implements Scheduler {

        @Override
        @SuppressWarnings("ReferenceEquality") // A back-off may have the length of a window.
        public Cancellable schedule(Runnable task, Duration delay) {
            return (delay == Pacer.WINDOW ? windows : others).schedule(task, delay);
        }

        @Override
        public void close() {
            others.close();
        }
    }
}
