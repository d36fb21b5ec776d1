package io.distsync.internal.read;

import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.error.UndecodableStateException;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Merges the pages of a snapshot with the commits that happen meanwhile. Not thread-safe. */
final class Load<T> {

    /*
     * The base has the entries at the head of the first page, and the commits since then lead from it to the result. A later page can
     * show a newer version of an entry, or lack it. The first change of that key then proves whether the entry existed at the head. If it
     * did, each consumer keeps the value that it has until that change, and so infers no removal.
     *
     * The load is complete when it has met the head of every page. After a rewind, the last head need not be the newest.
     */

    private final CellDecoder<T> decoder;
    private final Contents<T> earlier;
    private final Version head;
    private final List<Step.Paged<T>> pages = new ArrayList<>();
    private final Set<Long> unmetHeads = new HashSet<>();
    private final Map<String, Boolean> existedAtHead = new HashMap<>();
    private final Map<String, Cell<T>> changed = new HashMap<>();
    private final Map<Version, Step.Loading<T>> snapshots = new TreeMap<>(Comparator.reverseOrder());

    /** The state and the failures at the head. */
    private Contents<T> atHead;

    /** The failures after the head. */
    private Contents<T> afterHead;

    private Version position;
    private boolean hasLastPage;
    private long charge;

    /** @param earlier the contents that this load replaces */
    Load(CellDecoder<T> decoder, Contents<T> earlier, Version head) {
        this.decoder = decoder;
        this.earlier = earlier;
        this.head = head;
        this.position = head;
        this.atHead =
                Contents.empty(Cell.absent(decoder.format(), earlier.state().key(), Version.ABSENT));
        this.afterHead = atHead;
    }

    void add(Page page, Consumer<Contents.Failure> onFailure) {
        for (Entry entry : page.entries()) {
            if (decoder.range().contains(entry.key())) {
                add(entry, onFailure);
            }
        }
        unmetHeads.add(page.head().link());
        unmetHeads.remove(position.link());
        hasLastPage = !page.more();
    }

    private void add(Entry entry, Consumer<Contents.Failure> onFailure) {
        boolean isAtHead = !entry.version().isNewerThan(head);
        try {
            Cell<T> known = isAtHead ? earlier.get(entry.key()) : changed.get(entry.key());
            Cell<T> cell = known != null && known.version().equals(entry.version()) ? known : decoder.decode(entry);
            pages.add(new Step.Paged<>(cell, entry.leaseId()));
            charge += cell.charge();
        } catch (UndecodableStateException e) {
            if (isAtHead) { // A newer version also arrives as a change.
                Contents.Failure failure = CellDecoder.failure(entry.key(), entry.version(), e);
                atHead = atHead.with(failure);
                onFailure.accept(failure);
            }
        }
    }

    void add(List<Change> commit, Step.Commit<T> decoded) {
        for (Change change : commit) {
            if (decoder.range().contains(change.key())) {
                existedAtHead.putIfAbsent(change.key(), !change.previous().isAbsent());
            }
        }
        decoded.changes().forEach(change -> changed.put(change.key(), change.cell()));
        afterHead = decoded.applyTo(afterHead, RetainedPart.NOTHING);
        position = decoded.end();
        unmetHeads.remove(position.link());
    }

    int size() {
        return pages.size();
    }

    long charge() {
        return charge;
    }

    boolean isComplete() {
        return hasLastPage && unmetHeads.isEmpty();
    }

    /** Returns the first step of a consumer that receives the commits from now on. */
    Step.Loading<T> snapshot() {
        return snapshots.computeIfAbsent(position, first -> new Step.Loading<>(new CompletableFuture<>()));
    }

    void abandon() {
        snapshots.values().forEach(step -> step.snapshot().complete(Optional.empty()));
    }

    /** Completes the snapshots, and returns the contents after the last commit. */
    Contents<T> complete() {
        List<String> unknownKeys = new ArrayList<>(atHead.undecodableKeys());
        existedAtHead.keySet().stream().filter(existedAtHead::get).forEach(unknownKeys::add);
        List<String> withoutLaterValue =
                unknownKeys.stream().filter(key -> !changed.containsKey(key)).toList();
        Contents<T> base = base().keeping(earlier, withoutLaterValue);
        Contents<T> result = base;
        for (Cell<T> cell : changed.values()) {
            result = result.with(cell);
        }
        for (Contents.Failure failure : afterHead.undecodable().list("")) {
            result = result.with(failure);
        }
        var first = new Step.Snapshot<>(base, /* position= */ head, unknownKeys, pages, /* end= */ position);
        Objects.requireNonNull(snapshots.remove(head)).snapshot().complete(Optional.of(first));
        if (!snapshots.isEmpty()) {
            completeLaterSnapshots(result);
        }
        return result;
    }

    private Contents<T> base() {
        List<Cell<T>> cells = pages.stream().map(Step.Paged::cell).collect(Collectors.toCollection(ArrayList::new));
        cells.removeIf(cell -> cell.version().isNewerThan(head));
        long sum = cells.stream().mapToLong(Cell::charge).sum();
        Tree<Cell<T>> all = Tree.of(cells);
        Cell<T> state = Objects.requireNonNullElse(all.get(atHead.state().key()), atHead.state());
        sum -= state.present() ? state.charge() : 0;
        return new Contents<>(state, all.without(state.key()), atHead.undecodable(), sum);
    }

    /** Each omits the entries that have changed after its start, because only their last values are known. */
    private void completeLaterSnapshots(Contents<T> result) {
        List<Step.Paged<T>> all = asPages(result);
        Queue<Cell<T>> newest = new PriorityQueue<>(Comparator.comparing(Cell::version, Comparator.reverseOrder()));
        newest.addAll(changed.values());
        Contents<T> contents = result;
        for (var each : snapshots.entrySet()) {
            while (!newest.isEmpty() && newest.element().version().isNewerThan(each.getKey())) {
                contents = contents.with(
                        Cell.absent(decoder.format(), newest.remove().key(), Version.ABSENT));
            }
            var snapshot = new Step.Snapshot<>(contents, each.getKey(), List.of(), all, position);
            each.getValue().snapshot().complete(Optional.of(snapshot));
        }
    }

    static <T> List<Step.Paged<T>> asPages(Contents<T> contents) {
        return contents.cells(Range.ALL).stream()
                .map(cell -> new Step.Paged<>(cell, null))
                .toList();
    }
}
