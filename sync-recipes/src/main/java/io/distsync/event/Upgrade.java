package io.distsync.event;

import io.distsync.event.ProjectionRecord.Commands;
import io.distsync.event.ProjectionRecord.Report;
import io.distsync.lease.FencingToken;
import io.distsync.version.Version;

/**
 * The stored state of the rebuild for a higher version of a projection. It is apart from the commands, so the owner of
 * the active generation never takes it for a request.
 *
 * @param requested the generation in the commands when the upgrade began. A later rebuild command starts it again,
 *     because the operator may have erased events that it has applied
 * @param ready whether it has caught up, so that the nodes of its version may displace the owner
 * @param report its only generation. The token consists of the generation and the number of claims, so it also orders
 *     the writers that come from different elections
 */
record Upgrade(int version, long requested, boolean acceptsLoss, boolean ready, boolean cancelled, Report report) {

    /** Leaves room for the rebuilds of the older version, which must not reach or delete the new generation. */
    private static final long GENERATION_GAP = 1_000_000;

    static Upgrade after(long highestGeneration, int version, Commands commands, boolean acceptsLoss) {
        long generation = highestGeneration + GENERATION_GAP;
        Report start = new Report(new Version(generation, 0, 0), Progress.start(generation), null, 0, null);
        return new Upgrade(version, commands.generation(), acceptsLoss, false, false, start);
    }

    /** Returns the token that excludes all writers of an upgrade, and none of a later upgrade. */
    static FencingToken finalToken(long generation) {
        return new FencingToken(generation + 1, 0);
    }

    long generation() {
        return report.active().generation();
    }

    /** Returns whether a node of the version can continue this upgrade. */
    boolean suits(int nodeVersion, Commands commands, long activeGeneration) {
        return version == nodeVersion
                && !cancelled
                && requested == commands.generation()
                && generation() > activeGeneration;
    }

    Upgrade claimed() {
        return with(report.withToken(new Version(generation(), report.token().revision() + 1, 0)));
    }

    Upgrade with(Report next) {
        return new Upgrade(version, requested, acceptsLoss, ready, cancelled, next);
    }

    Upgrade asReady() {
        return new Upgrade(version, requested, acceptsLoss, true, cancelled, report);
    }

    Upgrade asBuilding() {
        return new Upgrade(version, requested, acceptsLoss, false, cancelled, report);
    }

    Upgrade asCancelled() {
        return new Upgrade(version, requested, acceptsLoss, false, true, report);
    }
}
