package io.distsync.internal.recipe.inventory;

import io.distsync.CommitBuilder;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.admin.StaleActionException;
import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.History;
import io.distsync.backend.Page;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.Selection;
import io.distsync.internal.text.TopicName;
import io.distsync.lease.FencingToken;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The topics of a recipe that has one topic for each name. The id of a resource is its topic name without the prefix. Reads
 * bypass the service. Commits go through the recipe's own {@link Topic}, so they keep its options.
 *
 * @param <V> the type of the entries
 */
public final class NamedTopics<V> {

    /** The number of requests that are enough to reach the end of a log with the default retention. */
    private static final int MAX_LOG_READS = 4;

    private final SyncService service;
    private final StoreAccess store;
    private final String prefix;
    private final Function<String, Topic<V>> topics;

    /** A codec of the application may lack this format, which must not fail the startup. */
    private final Supplier<PayloadFormat<V>> format;

    /** @param topics returns the recipe's topic for a topic name */
    public NamedTopics(SyncService service, String prefix, Class<V> type, Function<String, Topic<V>> topics) {
        this.service = service;
        this.store = new StoreAccess(service);
        this.prefix = prefix;
        this.topics = topics;
        this.format = () -> service.codec().format(type);
    }

    public StoreAccess store() {
        return store;
    }

    public String prefix() {
        return prefix;
    }

    /** Returns one page of the topics that describe a resource. */
    public ResourcePage list(ResourceQuery query, Function<TopicContents<V>, Optional<Resource>> describe) {
        return NameSearch.page(
                store,
                query,
                new NameSearch.Source(
                        prefix,
                        ids -> read(ids).stream()
                                .flatMap(contents -> describe.apply(contents).stream())
                                .toList()));
    }

    /**
     * Reads all entries of a topic. It also accepts a name that needs escaping in place of its id.
     *
     * @throws IllegalArgumentException if the id is empty
     */
    public TopicContents<V> read(String id) {
        return read(List.of(id)).get(0);
    }

    /** Reads all entries of several topics. A topic of more than one page is not read atomically. */
    public List<TopicContents<V>> read(List<String> ids) {
        List<String> names = ids.stream().map(this::topicName).toList();
        List<Page> firstPages = store.forEach(
                names,
                (admin, topic) -> admin.peek(topic, Selection.first("", Limits.MAX_PAGE), StoreAccess.PAGE_BYTES));
        return IntStream.range(0, names.size())
                .mapToObj(i -> readRest(names.get(i), firstPages.get(i)))
                .toList();
    }

    private TopicContents<V> readRest(String topic, Page first) {
        List<Entry> entries = new ArrayList<>(first.entries());
        Page page = first;
        while (page.more()) {
            String after =
                    entries.isEmpty() ? null : entries.get(entries.size() - 1).key();
            page = store.peek(topic, new Selection.Range("", after, Limits.MAX_PAGE, Selection.Order.ASCENDING));
            entries.addAll(page.entries());
        }
        return TopicContents.decode(topic.substring(prefix.length()), first.head(), entries, format.get());
    }

    /** Returns whether the latest change is an expiry, which tells a crash of the last participant from its shutdown. */
    public boolean endsWithExpiry(TopicContents<V> topic) {
        Version position = Version.ABSENT;
        for (int i = 0; i < MAX_LOG_READS; i++) {
            History history = store.history(topicName(topic.id()), position, Limits.MAX_PAGE);
            if (history instanceof History.Gone gone) {
                position = gone.oldest();
            } else if (history instanceof History.Changes page
                    && !page.changes().isEmpty()) {
                Change last = page.changes().get(page.changes().size() - 1);
                if (last.version().equals(page.head())) {
                    return last.cause() == Change.Cause.EXPIRED;
                }
                position = last.version();
            }
        }
        return false;
    }

    /**
     * Deletes an entry if it still has the token that the action expects.
     *
     * @throws IllegalArgumentException if the action expects no token
     * @throws StaleActionException if the entry is gone or has another token
     */
    public void delete(Action action, String key) {
        Version version = expectedEntry(action, key)
                .map(Entry::version)
                .orElseThrow(() -> new StaleActionException(action, "the holder of this token is gone"));
        commit(action, commit -> commit.expect(key, version).delete(key));
    }

    /** Reads the value of an entry if it still has the token that the action expects. */
    public Optional<V> expectedValue(Action action, String key) {
        return expectedEntry(action, key).map(entry -> entry.payload().value(format.get()));
    }

    private Optional<Entry> expectedEntry(Action action, String key) {
        FencingToken expected = FencingToken.parse(action.expected());
        return store.peek(topicName(action.id()), Selection.keys(key)).entries().stream()
                .filter(stored -> FencingToken.of(stored.version()).equals(expected))
                .findAny();
    }

    /**
     * Commits to the topic of the action.
     *
     * @throws StaleActionException if a check fails
     */
    public void commit(Action action, Consumer<CommitBuilder<V>> commit) {
        try (SyncMap<V> map = service.map(topics.apply(topicName(action.id())))) {
            if (!map.commit(commit).isCommitted()) {
                throw new StaleActionException(action, "the target has just changed");
            }
        }
    }

    /** Returns the topic name for an id, or for a name that needs escaping. */
    public String topicName(String id) {
        return Limits.isTopic(prefix + TopicName.require(id)) ? prefix + id : TopicName.of(prefix, id);
    }
}
