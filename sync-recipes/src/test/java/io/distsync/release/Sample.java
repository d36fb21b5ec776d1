package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncTracing;
import io.distsync.Topic;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Sample topics, one for each way in which applications configure or write a topic. */
enum Sample {
    STATE(Sample::replace),
    LARGE_STATE(Sample::putLarge),
    MAP(Sample::putAndDelete),
    SEQUENCE(Sample::putSequential),
    LEASED(Sample::putLeased),
    TRACED(Sample::putFew),
    KEYS_ONLY(Topic::withKeysOnlyLog, Sample::putFew),
    IDLE(topic -> topic.withIdleExpiry(Duration.ofHours(1)), Sample::putFew),
    LAST_CHANGES(topic -> topic.withRetention(Retention.changes(Limits.MAX_MUTATIONS)), Sample::putSmallCommits),
    LAST_MOMENT(topic -> topic.withRetention(Retention.age(Duration.ofMillis(1))), Sample::putSmallCommits),
    EVERYTHING(topic -> topic.withRetention(Retention.everything()), Sample::putLargeCommits);

    @SuppressWarnings("ImmutableEnumChecker") // the function is stateless
    private final UnaryOperator<Topic<Document>> options;

    @SuppressWarnings("ImmutableEnumChecker") // the function is stateless
    private final Consumer<SyncMap<Document>> writer;

    Sample(Consumer<SyncMap<Document>> writer) {
        this(UnaryOperator.identity(), writer);
    }

    Sample(UnaryOperator<Topic<Document>> options, Consumer<SyncMap<Document>> writer) {
        this.options = options;
        this.writer = writer;
    }

    /** Returns the topic that the given release writes for this sample. */
    Topic<Document> topic(String release) {
        return options.apply(Topic.of("sample:" + release + ":" + name(), Document.class));
    }

    boolean exceedsRetention() {
        return this == LAST_CHANGES || this == LAST_MOMENT;
    }

    void write(SyncMap<Document> map) {
        writer.accept(map);
    }

    /** Returns a tracing that adds headers to each change of {@link #TRACED}, and no tracing for other samples. */
    SyncTracing tracing() {
        return this == TRACED ? new Tracing() : SyncTracing.NONE;
    }

    private static final class Tracing implements SyncTracing {

        @Override
        public Span call(String topic, String operation) {
            return new Span() {
                @Override
                public Map<String, String> headers() {
                    return Map.of("traceparent", "00-0af7651916cd43dd-b7ad6b71-01", "user", "Zoë=&,;");
                }
            };
        }
    }

    private static void replace(SyncMap<Document> map) {
        var first = map.put("", Document.of("first", 1));
        map.compareAndSet("", first.version(), Document.of("second", 2));
        map.update("", state -> Document.of(state.title() + ", third", 3));
    }

    private static void putLarge(SyncMap<Document> map) {
        int bytes = Limits.DEFAULT_MAX_PAYLOAD_BYTES - 1_000;
        map.put("", Document.of("small", 1));
        map.put("", Document.of("é".repeat(bytes / 2), 2));
    }

    private static void putAndDelete(SyncMap<Document> map) {
        putAll(map, 0, 200);
        putAll(map, 100, 300);
        map.put("Zoë/漢字/\uFF5E/\uD83D\uDE00", Document.of("keys are sorted by UTF-16", 1));
        map.commit(commit -> commit.expectExists("7").delete("7").delete("8").delete("none"));
        map.put("8", Document.of("written again", 8));
    }

    private static void putSequential(SyncMap<Document> map) {
        for (int i = 0; i < 3; i++) {
            Document document = Document.of("queued", i);
            map.commit(commit -> commit.putSequential("job-", document, LeaseOptions.none())
                    .putSequential("job-", document, LeaseOptions.none()));
        }
    }

    private static void putLeased(SyncMap<Document> map) {
        map.put("kept", Document.of("kept", 1), LeaseOptions.lease("session 1", Duration.ofHours(1)));
        map.put("expired", Document.of("expired", 2), LeaseOptions.ttl(Duration.ofMillis(1)));
        eventually().until(() -> map.get("expired").isEmpty());
    }

    private static void putFew(SyncMap<Document> map) {
        putAll(map, 0, 3);
        putAll(map, 2, 4);
    }

    /**
     * Writes enough for a short retention to trim the log at once. A large commit would leave a surplus, and a sweep
     * would shorten the log 30 seconds later, while a test compares it.
     */
    private static void putSmallCommits(SyncMap<Document> map) {
        for (int i = 0; i < 60; i++) {
            putAll(map, i, i + 1 + i % 20);
        }
    }

    private static void putLargeCommits(SyncMap<Document> map) {
        for (int size : new int[] {200, 1, 200, 30, 200, Limits.MAX_MUTATIONS, 1, 1}) {
            putAll(map, 0, size);
        }
    }

    private static void putAll(SyncMap<Document> map, int from, int to) {
        map.commit(commit -> {
            for (int i = from; i < to; i++) {
                commit.put(String.valueOf(i), Document.of("number " + i, i));
            }
        });
    }
}
