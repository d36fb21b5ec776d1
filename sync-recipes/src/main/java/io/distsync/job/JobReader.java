package io.distsync.job;

import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.Selection;
import io.distsync.codec.Codec;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.version.Limits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/** Reads jobs from their stored entries, without opening or following their topic. */
final class JobReader {

    /** Keeps a read of history items below the size at which a page ends. */
    private static final int KEYS_PER_READ = 250;

    private final StoreAccess store;
    private final PayloadFormat<StoredJobEntry> format;

    JobReader(StoreAccess store, Codec codec) {
        this.store = store;
        this.format = codec.format(StoredJobEntry.class);
    }

    /** Reads the slots and the latest history item of each job. */
    Collection<StoredJob> read(String topic, List<Entry> definitions) {
        Map<String, StoredJob> jobs = new LinkedHashMap<>();
        for (Entry entry : definitions) {
            StoredJob job = new StoredJob(entry.key().substring(Slot.DEFINITION.length()));
            job.setDefinition(entry.payload().value(format).definition(), entry.version());
            jobs.put(job.name(), job);
        }
        // The leases come first. In the other order, a run that ends between the reads would look lost and overdue.
        forEachSlot(topic, Slot.LEASE, jobs, (job, entry) -> job.setLeased(Slot.parse(Slot.LEASE, entry.key()), true));
        List<String> latest = new ArrayList<>();
        forEachSlot(topic, Slot.STATE, jobs, (job, entry) -> {
            Slot slot = Slot.parse(Slot.STATE, entry.key());
            StoredJobEntry.State state =
                    Objects.requireNonNull(entry.payload().value(format).state());
            job.setState(slot, state, entry.version());
            latest.add(slot.historyKey(state.records()));
        });
        for (int from = 0; from < latest.size(); from += KEYS_PER_READ) {
            List<String> keys = latest.subList(from, Math.min(latest.size(), from + KEYS_PER_READ));
            for (Entry entry : store.peek(topic, Selection.keys(keys)).entries()) {
                JobRecord record = recordOf(entry);
                Objects.requireNonNull(jobs.get(record.job())).addRecord(record, entry.version());
            }
        }
        return jobs.values();
    }

    /** Reads the history of all slots, newest first. */
    List<JobRecord> history(String topic, String job) {
        return withPrefixes(topic, List.of(Slot.HISTORY + job + "/")).stream()
                .sorted(Comparator.comparing(Entry::version).reversed())
                .map(this::recordOf)
                .filter(record -> record.job().equals(job))
                .toList();
    }

    private JobRecord recordOf(Entry entry) {
        return Objects.requireNonNull(entry.payload().value(format).record()).toRecord(Slot.ofHistoryKey(entry.key()));
    }

    /** The prefix of the job {@code a} also selects the slots of the job {@code a/b}. */
    private void forEachSlot(
            String topic, String kind, Map<String, StoredJob> jobs, BiConsumer<StoredJob, Entry> action) {
        for (Entry entry : withPrefixes(
                topic, jobs.keySet().stream().map(job -> kind + job + "/").toList())) {
            StoredJob job = jobs.get(Slot.parse(kind, entry.key()).job());
            if (job != null) {
                action.accept(job, entry);
            }
        }
    }

    private List<Entry> withPrefixes(String topic, List<String> prefixes) {
        List<Page> first = store.forEach(
                prefixes,
                (admin, prefix) -> admin.peek(topic, Selection.first(prefix, Limits.MAX_PAGE), StoreAccess.PAGE_BYTES));
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < prefixes.size(); i++) {
            Page page = first.get(i);
            entries.addAll(page.entries());
            while (page.more()) {
                String after = entries.get(entries.size() - 1).key();
                page = store.peek(
                        topic, new Selection.Range(prefixes.get(i), after, Limits.MAX_PAGE, Selection.Order.ASCENDING));
                entries.addAll(page.entries());
            }
        }
        return entries;
    }
}
