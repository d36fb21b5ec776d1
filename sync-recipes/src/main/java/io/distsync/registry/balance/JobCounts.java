package io.distsync.registry.balance;

import io.distsync.counter.LeasedCounter;
import io.distsync.registry.ServiceInstance;
import java.util.function.IntSupplier;

/**
 * The number of jobs, that is active calls, at each instance of one service. Implementations must be thread-safe and
 * must not perform I/O, because strategies use them while a call waits.
 */
public interface JobCounts {

    /**
     * Returns a live view of the instance's job count that needs no lookup or allocation. Strategies keep the view
     * while the instance is a candidate. Jobs are counted by instance id.
     */
    IntSupplier of(ServiceInstance instance);

    /**
     * Returns the number of jobs at all instances. The number may include jobs that have just ended and jobs at former
     * candidates. Apart from concurrent updates, it includes every job that {@link #of} counts.
     */
    long total();

    /** Counts a job until it is closed. */
    Job begin(ServiceInstance instance);

    /** Creates counts for the jobs of this process. */
    static JobCounts inProcess() {
        return new InProcessJobCounts();
    }

    /**
     * Creates counts for the jobs of all processes. Local jobs are visible immediately, and remote jobs after the
     * counter's interval plus the feed's delay. The jobs of a crashed process count until its lease expires. After the
     * counter is closed, jobs are not counted. Beginning a job throws {@link IllegalArgumentException} if the instance
     * id has more than 987 characters.
     *
     * @param counter a counter for this service only; the caller closes it
     */
    static JobCounts shared(LeasedCounter counter) {
        return new SharedJobCounts(counter);
    }

    /** An active job. */
    @FunctionalInterface
    interface Job extends AutoCloseable {

        /** Ends the job. This method is idempotent and never throws. */
        @Override
        void close();
    }
}
