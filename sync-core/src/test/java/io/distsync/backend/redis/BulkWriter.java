package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.BackendFixture;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.History;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.testsupport.wait.Waits;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** Writes many or large entries to one topic, and tells what its log keeps. */
public final class BulkWriter {

    private final SyncBackend backend;
    private final String topic;
    private final long sender = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    private TopicOptions options = TopicOptions.defaults();
    private Version head = Version.ABSENT;
    private long requests;

    public BulkWriter(SyncBackend backend, String topic) {
        this.backend = backend;
        this.topic = topic;
    }

    /** Sets the retention of the later commits. */
    public BulkWriter retaining(long changes, long ageMillis) {
        options = options.withRetention(new TopicOptions.Retention(changes, ageMillis));
        return this;
    }

    /** Sets the idle time of the later commits. */
    BulkWriter idleAfter(long millis) {
        options = options.withIdleMillis(millis);
        return this;
    }

    /** Puts values under the keys from 0 to {@code keys - 1} in rotation, and returns the head. */
    public Version write(int commits, int changesEach, int bytes, int keys) {
        Payload value = Payload.ofBytes(("\"" + "x".repeat(bytes - 2) + "\"").getBytes(StandardCharsets.UTF_8));
        for (int i = 0; i < commits; i++) {
            commit(IntStream.range(i * changesEach, (i + 1) * changesEach)
                    .mapToObj(n -> Mutation.put(String.valueOf(n % keys), value))
                    .toList());
        }
        return head;
    }

    public void commit(List<Mutation> mutations) {
        CommitResult result = answer(backend.commit(new Commit(
                topic, new RequestId(sender, ++requests), head, List.of(), mutations, Selection.none(), options)));
        assertThat(result).isInstanceOf(CommitResult.Committed.class);
        head = result.head();
    }

    /** Returns the number of changes in the log. */
    public long logged() {
        History log = answer(backend.history(topic, Version.ABSENT, 1));
        return log instanceof History.Gone gone
                ? gone.head().revision() - gone.oldest().revision()
                : ((History.Changes) log).head().revision();
    }

    /** Imports 10,000 entries three times, while a listener is as far behind as it can be. Then lets the 30 seconds pass. */
    public static void assertImportArrives(BackendFixture store) {
        try (SyncBackend writing = store.open();
                SyncBackend reading = store.open();
                SyncService reader =
                        SyncService.builder(reading).timeout(Waits.BOUND).build()) {
            BulkWriter writer = new BulkWriter(writing, "import");
            writer.write(1, 1, 300, 1);
            Queue<Version> received = new ConcurrentLinkedQueue<>();
            Subscription unused = reader.map(Topic.of("import", String.class))
                    .follow(
                            Scope.entries(),
                            Version.ABSENT,
                            changes -> changes.forEach(
                                    change -> received.add(change.versioned().version())));
            eventually().until(() -> received.poll() != null);
            store.cut(reading);

            writer.write(5, 1, 300, 1);
            Version head = writer.write(120, 250, 300, 10_000);
            store.advance(Duration.ofSeconds(29));
            store.heal(reading);

            eventually().until(() -> received.contains(head));
            assertThat(received.size()).isEqualTo(30_005);
            store.advance(Duration.ofSeconds(2));
            assertThat(writer.logged()).isEqualTo(1_000);
        }
    }

    /** Writes 80 MB to each of two topics. The first keeps 64 MiB beyond its retention, and the second half of the rest. */
    public static void assertTopicsShareTheBound(BackendFixture store) {
        try (SyncBackend backend = store.open()) {
            for (long share : new long[] {64 << 20, 32 << 20}) {
                BulkWriter writer = new BulkWriter(backend, "share" + share).retaining(256, 0);
                writer.write(80, 128, 8_000, 128);
                assertThat((writer.logged() - 256) * 8_000)
                        .isBetween(share * 8 / 10, share == 64 << 20 ? share : 48 << 20);
            }
        }
    }

    /** Asserts that the end of a surplus removes nothing that a later retention covers. */
    public static void assertLongerRetentionKeepsTheSurplus(BackendFixture store) {
        try (SyncBackend backend = store.open()) {
            List<BulkWriter> writers = IntStream.range(0, 3)
                    .mapToObj(i -> new BulkWriter(backend, "t" + i).retaining(256, 0))
                    .toList();
            writers.forEach(writer -> writer.write(8, 250, 300, 250));
            writers.get(0).retaining(5_000, 0);
            writers.get(1).retaining(256, 3_600_000);
            writers.get(2).retaining(Long.MAX_VALUE, 0);
            writers.forEach(writer -> writer.write(1, 1, 300, 1));

            store.advance(Duration.ofMinutes(1));

            assertThat(writers).map(BulkWriter::logged).containsOnly(2_001L);
        }
    }
}
