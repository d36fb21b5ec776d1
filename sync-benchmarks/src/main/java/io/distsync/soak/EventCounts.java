package io.distsync.soak;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts events by kind and result. */
final class EventCounts {

    /* Threads. The map and the adders are thread-safe. */

    /** The result of an action. */
    enum Result {
        DONE,
        NOT_APPLIED,
        UNKNOWN
    }

    private record ResultCounts(LongAdder done, LongAdder notApplied, LongAdder unknown) {

        LongAdder of(Result result) {
            return switch (result) {
                case DONE -> done;
                case NOT_APPLIED -> notApplied;
                case UNKNOWN -> unknown;
            };
        }
    }

    private final Map<String, ResultCounts> kinds = new ConcurrentHashMap<>();

    void add(String kind, Result result) {
        kinds.computeIfAbsent(kind, same -> new ResultCounts(new LongAdder(), new LongAdder(), new LongAdder()))
                .of(result)
                .increment();
    }

    /** Counts an event that cannot fail. */
    void add(String kind) {
        add(kind, Result.DONE);
    }

    long of(String kind, Result result) {
        ResultCounts results = kinds.get(kind);
        return results == null ? 0 : results.of(result).sum();
    }

    long total(Result result) {
        return kinds.values().stream()
                .mapToLong(results -> results.of(result).sum())
                .sum();
    }

    long total() {
        long total = 0;
        for (Result result : Result.values()) {
            total += total(result);
        }
        return total;
    }

    /** Returns the counts (done, not applied, unknown), sorted by kind. */
    Map<String, long[]> all() {
        Map<String, long[]> all = new TreeMap<>();
        kinds.forEach((kind, results) ->
                all.put(kind, new long[] {results.done.sum(), results.notApplied.sum(), results.unknown.sum()}));
        return all;
    }
}
