package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.History;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A topic that a test can trim, rewind and move to a new epoch. Reads either complete immediately or wait until the
 * test completes or fails them, in any order.
 */
final class ScriptedTopic {

    private final List<Change> log = new ArrayList<>();
    private final NavigableMap<String, Entry> entries = new TreeMap<>();
    private final List<Pending<?>> pending = new ArrayList<>();
    private int trimmed;
    private long epoch = 1;
    private long requests;
    private boolean repliesAtOnce = true;
    private int readCount;
    private int payloadBytes;

    /** Commits the mutations. A key with the prefix {@code -} is deleted, and any other key is written. */
    synchronized List<Change> commit(String... mutations) {
        List<Change> commit = new ArrayList<>();
        requests++;
        for (int i = 0; i < mutations.length; i++) {
            boolean delete = mutations[i].startsWith("-");
            String key = delete ? mutations[i].substring(1) : mutations[i];
            Version before = head();
            Version version = new Version(
                    epoch, before.revision() + 1, link(before.link(), epoch, before.revision() + 1, requests));
            Entry entry = entries.get(key);
            Change change = new Change(
                    version,
                    before.link(),
                    key,
                    entry == null ? Version.ABSENT : entry.version(),
                    delete ? null : payload(),
                    delete ? Change.Cause.DELETE : Change.Cause.WRITE,
                    new RequestId(1, requests),
                    i,
                    mutations.length);
            log.add(change);
            apply(change);
            commit.add(change);
        }
        return List.copyOf(commit);
    }

    /** Sets the payload size of later writes. */
    synchronized void payloadBytes(int size) {
        payloadBytes = size;
    }

    synchronized Version head() {
        return log.isEmpty() ? Version.ABSENT : log.get(log.size() - 1).version();
    }

    synchronized int size() {
        return log.size();
    }

    /** Returns the whole log, including trimmed changes. */
    synchronized List<Change> log() {
        return List.copyOf(log);
    }

    /** Trims the log to the given number of changes, at a commit boundary. */
    synchronized void trimTo(int changes) {
        int cut = Math.max(trimmed, log.size() - changes);
        while (cut > 0 && !log.get(cut - 1).endsCommit()) {
            cut--;
        }
        trimmed = Math.max(trimmed, cut);
    }

    /** Rewinds the topic to an earlier log size, at a commit boundary. */
    synchronized void rewindTo(int size) {
        int length = size;
        while (length > 0 && length < log.size() && !log.get(length - 1).endsCommit()) {
            length--;
        }
        while (log.size() > length) {
            log.remove(log.size() - 1);
        }
        trimmed = Math.min(trimmed, log.size());
        entries.clear();
        log.forEach(this::apply);
    }

    /** Makes the next change open a new epoch. */
    synchronized void openEpoch() {
        epoch++;
    }

    synchronized Map<String, Version> versions() {
        Map<String, Version> versions = new TreeMap<>();
        entries.forEach((key, entry) -> versions.put(key, entry.version()));
        return versions;
    }

    synchronized Page readNow(Selection selection) {
        if (selection instanceof Selection.Keys keys) {
            List<Entry> found = new ArrayList<>();
            keys.keys().stream().filter(entries::containsKey).forEach(key -> found.add(entries.get(key)));
            return new Page(head(), found, false);
        }
        Selection.Range range = (Selection.Range) selection;
        String after = range.after();
        List<Entry> rest = new ArrayList<>((after == null ? entries : entries.tailMap(after, false)).values());
        boolean more = rest.size() > range.limit();
        return new Page(head(), more ? rest.subList(0, range.limit()) : rest, more);
    }

    synchronized History historyNow(Version after, int limit) {
        int from = log.size();
        while (from > 0 && !log.get(from - 1).version().equals(after)) {
            from--;
        }
        if (from == 0 && !after.isAbsent()) {
            from = -1;
        }
        if (from < trimmed) {
            return new History.Gone(
                    trimmed == 0 ? Version.ABSENT : log.get(trimmed - 1).version(), head());
        }
        int to = Math.min(log.size(), from + limit);
        while (to > from && to < log.size() && !log.get(to - 1).endsCommit()) {
            to--;
        }
        while (to < log.size() && (to == from || !log.get(to - 1).endsCommit())) {
            to++;
        }
        return new History.Changes(log.subList(from, to), head());
    }

    // Asynchronous reads for a follower.

    CompletionStage<Page> read(Selection selection) {
        return respond("read", () -> readNow(selection));
    }

    CompletionStage<History> history(Version after, int limit) {
        return respond("history after " + after, () -> historyNow(after, limit));
    }

    /** Makes later reads wait until the test completes or fails them. */
    synchronized void holdReads() {
        repliesAtOnce = false;
    }

    /** Makes later reads complete immediately. Pending reads keep waiting. */
    synchronized void completeReadsAtOnce() {
        repliesAtOnce = true;
    }

    synchronized int pendingReads() {
        return pending.size();
    }

    synchronized int readCount() {
        return readCount;
    }

    /** Completes the oldest pending read. */
    void completeNext() {
        completeAt(0);
    }

    /** Evaluates the oldest pending read, but withholds its reply until {@link #completeNext}. */
    synchronized void evaluateNext() {
        pending.get(0).evaluate();
    }

    void completeAt(int index) {
        Pending<?> next;
        synchronized (this) {
            next = pending.remove(index);
        }
        next.complete();
    }

    /** Fails the oldest pending read. */
    void failNext() {
        Pending<?> next;
        synchronized (this) {
            next = pending.remove(0);
        }
        next.future.completeExceptionally(new IllegalStateException("scripted failure of " + next.description));
    }

    private <T> CompletionStage<T> respond(String description, Supplier<T> read) {
        synchronized (this) {
            readCount++;
            if (!repliesAtOnce) {
                Pending<T> waiting = new Pending<>(description, read);
                pending.add(waiting);
                return waiting.future;
            }
        }
        return CompletableFuture.completedFuture(read.get());
    }

    private void apply(Change change) {
        Payload payload = change.payload();
        if (change.isTombstone() || payload == null) {
            entries.remove(change.key());
        } else {
            entries.put(change.key(), new Entry(change.key(), payload, change.version(), null));
        }
    }

    private Payload payload() {
        return payloadBytes == 0 ? Payload.ofInteger(requests) : Payload.ofBytes(new byte[payloadBytes]);
    }

    private static long link(long previous, long epoch, long revision, long request) {
        long hash = previous;
        for (long part : new long[] {epoch, revision, request}) {
            hash = (hash ^ part) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 29;
        }
        return hash;
    }

    private static final class Pending<T> {

        private final String description;
        private final Supplier<T> read;
        private final CompletableFuture<T> future = new CompletableFuture<>();
        private @Nullable T evaluated;

        private Pending(String description, Supplier<T> read) {
            this.description = description;
            this.read = read;
        }

        private T evaluate() {
            if (evaluated == null) {
                evaluated = read.get();
            }
            return evaluated;
        }

        private void complete() {
            future.complete(evaluate());
        }
    }

    /** Returns the version of each key, in the order of the entries. */
    static Map<String, Version> versionsOf(List<Entry> entries) {
        Map<String, Version> versions = new LinkedHashMap<>();
        entries.forEach(entry -> versions.put(entry.key(), entry.version()));
        return versions;
    }
}
