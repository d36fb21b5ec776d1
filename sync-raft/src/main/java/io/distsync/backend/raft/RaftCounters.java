package io.distsync.backend.raft;

import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/** The totals behind {@link RaftStatistics}. They outlive restarts of the server. Thread-safe. */
final class RaftCounters {

    final LongAdder fsyncs = new LongAdder();
    final LongAdder fsyncNanos = new LongAdder();
    final LongAdder snapshotsSent = new LongAdder();
    final LongAdder snapshotsReceived = new LongAdder();
    final LongAdder failedTransfers = new LongAdder();

    RaftStatistics toStatistics(long stateBytes, long quotaBytes) {
        return new RaftStatistics(
                stateBytes,
                quotaBytes,
                fsyncs.sum(),
                Duration.ofNanos(fsyncNanos.sum()),
                snapshotsSent.sum(),
                snapshotsReceived.sum(),
                failedTransfers.sum());
    }
}
