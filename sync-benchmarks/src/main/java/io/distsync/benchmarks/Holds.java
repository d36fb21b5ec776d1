package io.distsync.benchmarks;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The lock acquisitions of one round.
 *
 * @param end the {@link System#nanoTime} of the last release; all processes of a Linux host share this clock
 * @param waits per thread, the wait before each acquisition in nanoseconds
 */
record Holds(long end, List<long[]> waits) {

    static Holds parse(String line) {
        List<long[]> waits = new ArrayList<>();
        String[] threads = line.split(";", -1);
        for (String thread : List.of(threads).subList(1, threads.length)) {
            waits.add(
                    Stream.of(thread.split(" ", -1)).mapToLong(Long::parseLong).toArray());
        }
        return new Holds(Long.parseLong(threads[0]), waits);
    }

    /** Merges the acquisitions of two processes. */
    Holds and(Holds others) {
        List<long[]> all = new ArrayList<>(waits);
        all.addAll(others.waits);
        return new Holds(end - others.end > 0 ? end : others.end, all);
    }

    long count() {
        return waits.stream().mapToLong(each -> each.length).sum();
    }

    /** Returns the lowest number of acquisitions by one thread, divided by the mean of all threads. */
    double leastShare() {
        long least = waits.stream().mapToLong(each -> each.length).min().orElse(0);
        return (double) least * waits.size() / count();
    }

    /** Returns all waits in ascending order. */
    double[] sortedMicros() {
        return waits.stream()
                .flatMapToLong(Arrays::stream)
                .sorted()
                .mapToDouble(nanos -> nanos / 1e3)
                .toArray();
    }

    /** Returns the single line that {@link #parse} reads. */
    @Override
    public String toString() {
        return end
                + waits.stream()
                        .map(each ->
                                LongStream.of(each).mapToObj(Long::toString).collect(Collectors.joining(" ", ";", "")))
                        .collect(Collectors.joining());
    }
}
