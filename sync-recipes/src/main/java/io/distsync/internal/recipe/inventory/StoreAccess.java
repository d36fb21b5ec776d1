package io.distsync.internal.recipe.inventory;

import io.distsync.SyncService;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.History;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.StoreSnapshot;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.backend.TopicOptions;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.error.SyncException;
import io.distsync.internal.context.GrantScopes;
import io.distsync.internal.message.Text;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Blocking access to the stored form of topics. It bypasses the service, so that looking at a topic neither binds it to a type
 * nor leaves state on this node. Each call makes one attempt, and waits for at most the service's timeout.
 */
public final class StoreAccess {

    /** The size of the payloads after which a page of entries ends. */
    public static final int PAGE_BYTES = 1 << 20;

    /** The time after which a search for names returns a short page. */
    static final Duration SEARCH_TIME = Duration.ofMillis(400);

    /** The number of requests that a page of the inventory has in flight. */
    private static final int CONCURRENCY = 8;

    private final SecureRandom senders = new SecureRandom();
    private final SyncBackend backend;
    private final Duration timeout;

    /** Creates an access to the store of the service. */
    public StoreAccess(SyncService service) {
        this(service.backend(), service.timeout());
    }

    /** Creates an access to the store of the backend. */
    public StoreAccess(SyncBackend backend, Duration timeout) {
        this.backend = backend;
        this.timeout = timeout;
    }

    /**
     * Returns the asynchronous operations.
     *
     * @throws RejectedException if the backend does not have them
     */
    public StoreAdmin admin() {
        return backend.admin()
                .orElseThrow(() ->
                        new RejectedException("the backend '" + backend.info().name()
                                + "' cannot list its topics, because it does not implement StoreAdmin"));
    }

    /** Lists topics until the page is full, the list ends, or the search has taken 400 ms. */
    public TopicListing listTopics(TopicFilter filter, @Nullable String cursor, int limit) {
        TimeSource time = TimeSource.system();
        long start = time.nanos();
        Set<String> topics = new LinkedHashSet<>();
        String next = cursor;
        do {
            TopicListing page = await(admin().listTopics(filter, next, limit - topics.size()));
            topics.addAll(page.topics());
            next = page.next();
        } while (next != null && topics.size() < limit && time.nanos() - start < SEARCH_TIME.toNanos());
        return new TopicListing(topics.stream().sorted().toList(), next);
    }

    /** Describes a topic, if it exists. */
    public Optional<TopicDetails> describe(String topic) {
        return await(admin().describe(topic));
    }

    /** Reads entries without using the topic. The page ends after {@link #PAGE_BYTES}. */
    public Page peek(String topic, Selection selection) {
        return await(admin().peek(topic, selection, PAGE_BYTES));
    }

    /** Reads those of the keys that exist, however large their values are, without using the topic. */
    public Map<String, Entry> peekAll(String topic, Collection<String> keys) {
        Map<String, Entry> entries = new LinkedHashMap<>();
        Set<String> unread = new TreeSet<>(keys);
        Page page;
        do {
            page = peek(topic, Selection.keys(List.copyOf(unread)));
            page.entries().forEach(entry -> entries.put(entry.key(), entry));
        } while (page.more() && unread.removeAll(entries.keySet()));
        return entries;
    }

    /** Reads a page of the log. */
    public History history(String topic, Version after, int limit) {
        return await(backend.history(topic, after, limit));
    }

    /** Sends one request for each topic, a few at a time, and returns the replies in the order of the topics. */
    public <R> List<R> forEach(List<String> topics, BiFunction<StoreAdmin, String, CompletionStage<R>> request) {
        StoreAdmin admin = admin();
        List<CompletionStage<R>> sent = new ArrayList<>();
        List<R> replies = new ArrayList<>();
        while (replies.size() < topics.size()) {
            while (sent.size() < Math.min(topics.size(), replies.size() + CONCURRENCY)) {
                sent.add(request.apply(admin, topics.get(sent.size())));
            }
            replies.add(await(sent.get(replies.size())));
        }
        return replies;
    }

    /**
     * Commits to a topic, and returns whether the checks passed.
     *
     * @param known the head that the caller has just read
     * @param options the options with which the topic's writers commit, because the commit replaces the stored ones
     */
    public boolean commit(
            String topic, Version known, TopicOptions options, List<Check> checks, List<Mutation> mutations) {
        RequestId request = new RequestId(senders.nextLong() | 1, 1);
        Commit commit = new Commit(topic, request, known, checks, mutations, Selection.none(), options);
        CommitResult result;
        try {
            result = await(backend.commit(commit), OutcomeUnknownException::new);
        } finally {
            GrantScopes.of(backend).onUnshownWrite();
        }
        if (result instanceof CommitResult.TooOld) {
            throw NotAppliedException.transientFailure(
                    "topic '" + topic + "' has changed too often since it was read; try again", null);
        }
        return result instanceof CommitResult.Committed;
    }

    /**
     * Fails at once if the store has no memory for a write to the topic. Other failures are left to that write.
     *
     * @throws RejectedException if the store is full
     */
    public void requireRoom(String topic) {
        Optional<StoreAdmin> admin = backend.admin();
        if (admin.isPresent() && await(admin.get().isFull(topic).exceptionally(failure -> false))) {
            throw new RejectedException("the store is out of memory, and accepts only deletions for topic '" + topic
                    + "'; remove unwanted topics or entries, or add memory");
        }
    }

    /** Waits for a read. */
    public <R> R await(CompletionStage<R> read) {
        return await(read, DeadlineExceededException::new);
    }

    /**
     * Waits for a request.
     *
     * @param unanswered creates the exception for a timeout or an interrupt from a message
     */
    public <R> R await(CompletionStage<R> request, Function<String, SyncException> unanswered) {
        CompletableFuture<R> reply = request.toCompletableFuture();
        try {
            return reply.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw unanswered.apply("the store did not reply within " + Text.of(timeout));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unanswered.apply("the wait for the store was interrupted");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e.getCause());
        }
    }

    /** Reads some keys of a small topic. A snapshot cannot select keys, so this scans the topic. */
    public static Page readKeys(StoreSnapshot snapshot, String topic, Set<String> keys) {
        List<Entry> found = new ArrayList<>();
        String after = null;
        while (true) {
            Page page = snapshot.entries(topic, after, PAGE_BYTES).page();
            page.entries().stream().filter(entry -> keys.contains(entry.key())).forEach(found::add);
            if (!page.more()) {
                return new Page(page.head(), found, false);
            }
            after = page.entries().get(page.entries().size() - 1).key();
        }
    }
}
