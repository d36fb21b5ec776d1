package io.distsync.backup;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.FenceListing;
import io.distsync.backend.History;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.backend.TopicOptions;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Writes and reads a store through the SPI. Thread-safe. */
final class DirectStore {

    static final TopicOptions PLAIN = TopicOptions.defaults().withRetention(TopicOptions.Retention.changes(256));
    static final TopicOptions KEYS_ONLY = PLAIN.withLogPayloads(false);
    static final TopicOptions PERMANENT = PLAIN.withRetention(TopicOptions.Retention.everything());

    private final SyncBackend backend;
    private final long sender = UUID.randomUUID().getLeastSignificantBits();
    private final AtomicLong requests = new AtomicLong();

    DirectStore(SyncBackend backend) {
        this.backend = backend;
    }

    static Payload text(String value) {
        return Payload.ofBytes(value.getBytes(UTF_8));
    }

    static Mutation put(String key, String value) {
        return Mutation.put(key, text(value));
    }

    static Mutation leased(String key, Duration ttl) {
        return Mutation.put(key, text("\"held\""), LeaseRule.set("holder", ttl));
    }

    Version write(String topic, Mutation... mutations) {
        return write(topic, PLAIN, List.of(mutations));
    }

    Version write(String topic, TopicOptions options, List<Mutation> mutations) {
        return commit(topic, options, List.of(), mutations).head();
    }

    /** Writes the keys {@code k00000} and up. */
    void fill(String topic, TopicOptions options, int count, String value) {
        for (int from = 0; from < count; from += 250) {
            write(
                    topic,
                    options,
                    IntStream.range(from, Math.min(count, from + 250))
                            .mapToObj(i -> put(key(i), value))
                            .toList());
        }
    }

    static String key(int number) {
        return "k" + String.valueOf(100_000 + number).substring(1);
    }

    /** Returns whether the fence accepts the token. */
    boolean fence(String topic, String name, Version token) {
        return commit(topic, PLAIN, List.of(Check.fence(name, token)), List.of()) instanceof CommitResult.Committed;
    }

    private CommitResult commit(String topic, TopicOptions options, List<Check> checks, List<Mutation> mutations) {
        CommitResult result;
        do {
            RequestId request = new RequestId(sender, requests.incrementAndGet());
            result = join(backend.commit(
                    new Commit(topic, request, head(topic), checks, mutations, Selection.none(), options)));
        } while (result instanceof CommitResult.TooOld);
        return result;
    }

    Version head(String topic) {
        return join(backend.read(topic, Selection.none())).head();
    }

    History history(String topic, Version after) {
        return join(backend.history(topic, after, Limits.MAX_PAGE));
    }

    /** Returns the log of a topic that was never trimmed. */
    List<Change> log(String topic) {
        List<Change> log = new ArrayList<>();
        while (true) {
            History page = history(
                    topic,
                    log.isEmpty() ? Version.ABSENT : log.get(log.size() - 1).version());
            assertThat(page).isInstanceOf(History.Changes.class);
            if (!log.addAll(((History.Changes) page).changes())) {
                return log;
            }
        }
    }

    List<Entry> entries(String topic) {
        List<Entry> entries = new ArrayList<>();
        Page page;
        do {
            String after =
                    entries.isEmpty() ? null : entries.get(entries.size() - 1).key();
            page = join(
                    backend.read(topic, new Selection.Range("", after, Limits.MAX_PAGE, Selection.Order.ASCENDING)));
            entries.addAll(page.entries());
        } while (page.more());
        return entries;
    }

    /** Returns the unleased entries and the fences of each topic that has any, except for the marker of a restore. */
    Map<String, List<Object>> contents() {
        StoreAdmin admin = backend.admin().orElseThrow();
        Map<String, List<Object>> contents = new TreeMap<>();
        for (String topic : topics()) {
            List<Object> items = new ArrayList<>();
            entries(topic).stream()
                    .filter(entry -> entry.leaseId() == null)
                    .forEach(entry -> items.add(List.of(
                            entry.key(),
                            entry.version(),
                            ByteBuffer.wrap(entry.payload().bytes()))));
            Map<String, Version> fences = new TreeMap<>();
            String cursor = null;
            do {
                FenceListing page = join(admin.listFences(topic, cursor, Limits.MAX_PAGE));
                fences.putAll(page.tokens());
                cursor = page.next();
            } while (cursor != null);
            fences.forEach((name, token) -> items.add(List.of(name, token)));
            if (!items.isEmpty() && !topic.equals("sync.restore")) {
                contents.put(topic, items);
            }
        }
        return contents;
    }

    /** Returns all names, except for the history of the backups. */
    Set<String> topics() {
        Set<String> topics = new TreeSet<>();
        String cursor = null;
        do {
            TopicListing page =
                    join(backend.admin().orElseThrow().listTopics(TopicFilter.ALL, cursor, Limits.MAX_PAGE));
            topics.addAll(page.topics());
            cursor = page.next();
        } while (cursor != null);
        topics.remove("sync.backups");
        return topics;
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
