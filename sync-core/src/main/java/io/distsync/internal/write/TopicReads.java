package io.distsync.internal.write;

import io.distsync.MapPage;
import io.distsync.Versioned;
import io.distsync.backend.Entry;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.TimedPage;
import io.distsync.error.RejectedException;
import io.distsync.internal.backend.Selections;
import io.distsync.internal.context.EntryCursor;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The calls of a topic that change no entry. They bypass the pipeline; {@link TopicCalls} describes the executors. */
public final class TopicReads<T> {

    private final TopicClient<T> client;

    TopicReads(TopicClient<T> client) {
        this.client = client;
    }

    /** Reads one entry. */
    public Optional<Versioned<T>> get(String key) {
        return new PageRead<>(client, Selection.keys(key), this::firstEntry).run();
    }

    /** Starts a {@link #get}. */
    public CompletableFuture<Optional<Versioned<T>>> getAsync(String key) {
        return new PageRead<>(client, Selection.keys(key), this::firstEntry).start(null);
    }

    private Optional<Versioned<T>> firstEntry(Page page) {
        return page.entries().stream().findFirst().map(client.format()::versioned);
    }

    /** Reads the selected entries at a single point in time. */
    public MapPage<T> read(Selection selection) {
        return reading(selection).run();
    }

    /** Starts a {@link #read}. */
    public CompletableFuture<MapPage<T>> readAsync(Selection selection, @Nullable Executor executor) {
        return reading(selection).start(executor);
    }

    private ReadOperation<T, Page, MapPage<T>> reading(Selection selection) {
        return new PageRead<>(client, Selections.checkKeys(selection), client.format()::page);
    }

    /** Decodes a page that has come from the backend by another call than a read. */
    public MapPage<T> decode(Page page) {
        return client.format().page(page);
    }

    /** Reads the existing entries in the order of the keys, page by page. */
    public Map<String, T> getAll(Collection<String> keys) {
        List<String> distinct = keys.stream()
                .distinct()
                .map(key -> Limits.checkKey(Objects.requireNonNull(key, "key")))
                .toList();
        Map<String, T> values = new LinkedHashMap<>();
        for (int from = 0; from < distinct.size(); from += Limits.MAX_PAGE) {
            read(Selection.keys(distinct.subList(from, Math.min(distinct.size(), from + Limits.MAX_PAGE))))
                    .entries()
                    .forEach(entry -> values.put(entry.key(), entry.value()));
        }
        return values;
    }

    /** Reads all entries under the prefix, page by page. */
    public MapPage<T> readAll(String prefix) {
        return new MapScan<>(client, prefix, false).run();
    }

    /** Starts a {@link #readAll}. */
    public CompletableFuture<MapPage<T>> readAllAsync(String prefix, boolean skipsUndecodable) {
        return new MapScan<>(client, prefix, skipsUndecodable).start();
    }

    /** Reads one entry without decoding it. The page is empty if the entry is absent. */
    public Page pageOf(String key) {
        return new PageRead<>(client, Selection.keys(key), Function.identity()).run();
    }

    /** Reads the existing entries of up to a page of keys, without decoding them. */
    public List<Entry> entriesOf(List<String> keys, boolean hasValues) {
        Selection selection = Selection.keys(keys);
        return (hasValues
                        ? new PageRead<>(client, selection, Function.<Page>identity()).run()
                        : PageRead.keys(client, selection))
                .entries();
    }

    public boolean isEmpty() {
        return new EntryPages(client, "", false).isEmpty();
    }

    public Iterator<Entry> entries() {
        return new EntryPages(client, "", true);
    }

    /** Returns an iterator over all entries that also knows the later writes of the thread that uses it. */
    public EntryCursor entriesWithOwnWrites(boolean hasValues) {
        return new EntryPages(client, "", hasValues).followingOwnWrites();
    }

    /** Counts the entries, in a pass over the keys if the store cannot. */
    public long count() {
        OptionalLong known = client.context()
                .backend()
                .admin()
                .map(admin -> new ReadOperation<>(
                                client,
                                () -> admin.count(client.format().topic().name()),
                                Function.<OptionalLong>identity())
                        .run())
                .orElse(OptionalLong.empty());
        if (known.isPresent()) {
            return known.getAsLong();
        }
        long count = 0;
        for (Iterator<Entry> all = new EntryPages(client, "", false); all.hasNext(); all.next()) {
            count++;
        }
        return count;
    }

    /** Reads the time after which the entry expires. */
    public Optional<Duration> timeToLive(String key) {
        return readingTime(key).run();
    }

    /** Starts a {@link #timeToLive}. */
    public CompletableFuture<Optional<Duration>> timeToLiveAsync(String key) {
        return readingTime(key).start(null);
    }

    private ReadOperation<T, TimedPage, Optional<Duration>> readingTime(String key) {
        Supplier<RejectedException> unsupported = () -> new RejectedException("the time to live in topic '"
                + client.givenName() + "' cannot be read, because the backend does not implement StoreAdmin.peekTimed");
        return new ReadOperation<>(
                client,
                () -> client.context()
                        .backend()
                        .admin()
                        .orElseThrow(unsupported)
                        .peekTimed(client.format().topic().name(), Selection.keys(key), 1),
                timed -> timed.page().entries().stream()
                        .filter(entry -> entry.leaseId() != null)
                        .findFirst()
                        .map(leased -> Optional.ofNullable(
                                        timed.remainingMillis().get(key))
                                .orElseThrow(unsupported))
                        .map(Duration::ofMillis));
    }

    /** Renews the leases and returns those that are gone. */
    public List<Lease> keepAlive(Collection<Lease> leases) {
        return renewal(leases).run();
    }

    /** Starts a {@link #keepAlive}. */
    public CompletableFuture<List<Lease>> keepAliveAsync(Collection<Lease> leases, @Nullable Executor executor) {
        return renewal(leases).start(executor);
    }

    private ReadOperation<T, List<Lease>, List<Lease>> renewal(Collection<Lease> leases) {
        List<Lease> all = List.copyOf(leases);
        all.forEach(lease -> Limits.checkKey(lease.key()));
        return new ReadOperation<>(client, () -> client.keepAlive(all), gone -> gone);
    }
}
