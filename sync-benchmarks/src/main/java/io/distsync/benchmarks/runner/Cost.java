package io.distsync.benchmarks.runner;

import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.IntStream;

/**
 * The cost of the operations of one or more runs.
 *
 * @param operations the number of completed operations
 * @param calls the number of calls to the store
 * @param bytes the bytes in both directions
 * @param connections the peak of open connections
 * @param failures the number of operations that failed, or that exceeded the default timeout
 * @param slowestNanos the longest time of an operation
 * @param shares for each observed node, the number of its operations
 */
public record Cost(
        double operations,
        long calls,
        long bytes,
        int connections,
        long failures,
        long slowestNanos,
        List<Long> shares) {

    Cost plus(Cost other) {
        return new Cost(
                operations + other.operations,
                calls + other.calls,
                bytes + other.bytes,
                Math.max(connections, other.connections),
                failures + other.failures,
                Math.max(slowestNanos, other.slowestNanos),
                IntStream.range(0, shares.size())
                        .mapToObj(node -> shares.get(node) + other.shares.get(node))
                        .toList());
    }

    /** Returns the last cells of a row below {@link Figures#COST_HEADER}. A cell that does not apply is empty. */
    String cells() {
        LongSummaryStatistics byNode =
                shares.stream().mapToLong(Long::longValue).summaryStatistics();
        return String.join(
                " | ",
                calls == 0 && bytes > 0 ? "" : Spread.format(calls / operations),
                Spread.format(bytes / operations),
                String.valueOf(connections),
                String.valueOf(failures),
                shares.isEmpty() ? "" : Spread.format(slowestNanos / 1e6) + " ms",
                shares.size() < 2 ? "" : Math.round(100 * byNode.getMin() / byNode.getAverage()) + " %");
    }
}
