package io.distsync.backup;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.SyncBackend;
import io.distsync.error.NotAppliedException;
import io.distsync.event.Accounts;
import io.distsync.event.Expected;
import io.distsync.event.FailurePolicy;
import io.distsync.event.Projection;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Changes projections and their event store between the copies of their topics. */
@SlowTest
class CheckpointBackupTest extends BackupTestBase {

    private static final String EVENTS = "events:accounts";

    @AutoClose
    private final Shop old = new Shop(SyncService.builder(new Unclosed(source)));

    private final AtomicInteger attempts = new AtomicInteger();

    private static final class Unclosed extends ForwardingSyncBackend {

        Unclosed(SyncBackend backend) {
            super(backend);
        }

        @Override
        public void close() {}
    }

    /** Backs up, and runs a change in each attempt before the topic is copied. */
    private void backUpWith(String topic, IntConsumer change) throws IOException {
        backUp(beforeEachCopy(copied -> {
            if (copied.equals(topic)) {
                change.accept(attempts.getAndIncrement());
            }
        }));
    }

    /** Each attempt to copy a topic starts with its description. All copies lie between two series of reads of the marker. */
    private InterceptedBackend beforeEachCopy(Consumer<String> action) {
        AtomicInteger markerReads = new AtomicInteger();
        AtomicReference<String> previous = new AtomicReference<>("");
        return new InterceptedBackend(source, (operation, topic, request) -> {
            if (!topic.equals(previous.getAndSet(topic)) && topic.equals(RestoreMarker.TOPIC)) {
                markerReads.incrementAndGet();
            } else if (operation.equals("describe") && markerReads.get() == 1) {
                action.accept(topic);
            }
            return request.get();
        });
    }

    /** Appends an event, and waits until the stored record shows it. */
    private Version process(Projection projection, String stream, long amount) {
        Version position = old.book(stream, amount);
        assertThat(projection.whenProcessed(position)).succeedsWithin(BOUND);
        eventually()
                .until(() -> from.entries("projection:accounts").stream()
                        .anyMatch(entry ->
                                new String(entry.payload().bytes(), UTF_8).contains(String.valueOf(position.link()))));
        return position;
    }

    private long sumAfterRestore() throws IOException {
        restore(target);
        try (Shop restored = new Shop(SyncService.builder(target))) {
            assertThat(restored.startProjection().whenProcessed(restored.book("last", 0)))
                    .succeedsWithin(BOUND);
            return restored.sum.get(Accounts.SUM).orElseThrow();
        }
    }

    @Test
    void recordsOfWorkAreReadBeforeItsEffects() throws IOException {
        List<String> ordered = List.of("projection:z", "readmodel:y", "events:x", "sync.jobs:w", "a");
        ordered.forEach(topic -> from.fence(topic, "owner", new Version(1, 1, 0)));
        List<String> read = new ArrayList<>();

        backUp(beforeEachCopy(topic -> {
            read.add(topic);
            from.fence("readmodel:late", "owner", new Version(1, 1, 0));
            from.fence("readmodel:later" + read.size() / 3, "owner", new Version(1, 1, 0));
        }));

        assertThat(read).containsSubsequence(ordered);
        assertThat(read.subList(read.indexOf("events:x"), read.size()))
                .noneMatch(topic -> topic.startsWith("readmodel:"));
    }

    @Test
    @DisplayName("K4: a trim beyond the copied checkpoint repeats the copy")
    void trimBeyondTheCopiedCheckpointRepeatsTheCopy() throws IOException {
        Projection projection = old.startProjection();
        process(projection, "a", 1);

        backUpWith(EVENTS, attempt -> {
            if (attempt == 0) {
                old.events.trim(process(projection, "a", 2));
            }
        });

        assertThat(sumAfterRestore()).isEqualTo(3);
    }

    @Test
    void trimAndDeletionBehindTheCopiedCheckpointDoNoHarm() throws IOException {
        Projection projection = old.startProjection();
        Version first = process(projection, "a", 1);
        process(projection, "b", 2);

        backUpWith(EVENTS, attempt -> {
            old.events.trim(first);
            old.events.deleteStream("b", Expected.any());
        });

        assertThat(attempts).hasValue(1);
        assertThat(sumAfterRestore()).isEqualTo(3);
    }

    @Test
    void deletionOfAnUnprocessedStreamRepeatsTheCopy() throws IOException {
        Projection projection = old.startProjection();
        process(projection, "a", 1);

        backUpWith(EVENTS, attempt -> {
            if (attempt == 0) {
                process(projection, "a", -1);
                old.events.deleteStream("a", Expected.any());
            }
        });

        assertThat(sumAfterRestore()).isZero();
    }

    @Test
    void eventParkedBetweenTheCopiesIsNotForgotten() throws IOException {
        Projection projection = old.events
                .projection(
                        "sum",
                        Accounts.sum(old.service, "sum", event -> 10 / event.amount()),
                        FailurePolicy.PARK,
                        Duration.ZERO)
                .start(old.elections);
        process(projection, "a", 1);

        backUpWith("readmodel:sum", attempt -> {
            if (attempt == 0) {
                old.book("a", 0);
                process(projection, "a", 1);
            }
        });
        restore(target);

        assertThat(to.entries("projection:accounts"))
                .singleElement()
                .satisfies(entry ->
                        assertThat(new String(entry.payload().bytes(), UTF_8)).contains("ArithmeticException"));
    }

    @Test
    void projectionDefinedMeanwhileIsIncluded() throws IOException {
        old.book("a", 1);

        backUpWith(EVENTS, attempt -> {
            if (attempt == 0) {
                old.events.trim(process(old.startProjection(), "a", 2));
            }
        });

        assertThat(sumAfterRestore()).isEqualTo(3);
    }

    @Test
    void checkpointThatIsAlwaysOvertakenFailsTheBackup() {
        Projection projection = old.startProjection();
        process(projection, "a", 1);

        assertThatThrownBy(() -> backUpWith(EVENTS, attempt -> old.events.trim(process(projection, "a", 2))))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining(
                        "a trim has overtaken the copy of projection 'sum' in topic 'projection:accounts'");
    }
}
