package io.distsync.internal.call;

import io.distsync.MapPage;
import io.distsync.Versioned;
import io.distsync.backend.Entry;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.TimedPage;
import io.distsync.error.RejectedException;
import io.distsync.internal.backend.Selections;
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
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** The calls of a topic that change no entry. The caller runs or starts a returned operation. */
public final class TopicReads<T> {

    private final TopicClient<T> client;

    public TopicReads(TopicClient<T> client) {
        this.client = client;
    }

    /** Reads one entry. */
    public ReadOperation<Page, Optional<Versioned<T>>> get(String key) {
        return ReadOperation.of(
                client,
                Selection.keys(key),
                page -> page.entries().stream().findFirst().map(client.format()::versioned));
    }

    /** Reads the selected entries at a single point in time. */
    public ReadOperation<Page, MapPage<T>> read(Selection selection) {
        return ReadOperation.of(client, Selections.checkKeys(selection), this::decode);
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
                    .run()
                    .entries()
                    .forEach(entry -> values.put(entry.key(), entry.value()));
        }
        return values;
    }

    /** Reads all entries under the prefix, page by page. */
    public MapScan<T> readAll(String prefix, boolean skipsUndecodable) {
        return new MapScan<>(client, prefix, skipsUndecodable);
    }

    /** Reads one entry without decoding it. The page is empty if the entry is absent. */
    public Page pageOf(String key) {
        return ReadOperation.of(client, Selection.keys(key), Function.identity())
                .run();
    }

    /** Reads the existing entries of up to a page of keys, without decoding them. */
    public List<Entry> entriesOf(List<String> keys, boolean hasValues) {
        Selection selection = Selection.keys(keys);
        Supplier<CompletionStage<Page>> request = () -> hasValues ? client.read(selection) : client.readKeys(selection);
        return ReadOperation.of(client, selection, request, Page::entries).run();
    }

    /** Counts the entries, in a pass over the keys if the store cannot. */
    public long count() {
        StoreAdmin admin = client.context().backend().admin().orElse(null);
        String topic = client.format().topic().name();
        OptionalLong known = admin == null
                ? OptionalLong.empty()
                : new ReadOperation<>(client, () -> admin.count(topic), (OptionalLong count) -> count).run();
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
    public ReadOperation<TimedPage, Optional<Duration>> timeToLive(String key) {
        Supplier<RejectedException> unsupported = () -> new RejectedException("the time to live in topic '"
                + client.givenName() + "' cannot be read, because the backend does not implement StoreAdmin.peekTimed");
        Selection selection = Selection.keys(key);
        return ReadOperation.of(
                client,
                selection,
                () -> client.peekTimed(client.context().backend().admin().orElseThrow(unsupported), selection),
                timed -> timed.page().entries().stream()
                        .filter(entry -> entry.leaseId() != null)
                        .findFirst()
                        .map(leased -> Optional.ofNullable(
                                        timed.remainingMillis().get(key))
                                .orElseThrow(unsupported))
                        .map(Duration::ofMillis));
    }

    /** Restarts the time to live of an entry, and returns whether it has this lease. Unlike a holder's renewal, it waits for the window. */
    public ReadOperation<List<Lease>, Boolean> renew(String key, String leaseId) {
        List<Lease> lease = List.of(new Lease(client.format().topic().name(), key, leaseId));
        ReadOperation<List<Lease>, Boolean> renewal =
                ReadOperation.of(client, Selection.keys(key), () -> client.renew(lease), List::isEmpty);
        renewal.hasEffect = true;
        return renewal;
    }

    /** Renews the leases and returns those that are gone. */
    public ReadOperation<List<Lease>, List<Lease>> keepAlive(Collection<Lease> leases) {
        List<Lease> all = List.copyOf(leases);
        all.forEach(lease -> Limits.checkKey(lease.key()));
        return new ReadOperation<>(client, () -> client.keepAlive(all), gone -> gone);
    }
}
