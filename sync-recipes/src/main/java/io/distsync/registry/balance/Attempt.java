package io.distsync.registry.balance;

import io.distsync.registry.ServiceInstance;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One call to an instance. The call counts as a job until {@link #succeeded()}, {@link #failed()} or {@link #close()}
 * ends it. Only the first of these has an effect, and none of them throws. Any thread may end the attempt.
 */
public final class Attempt implements AutoCloseable {

    private final ServiceInstance instance;
    private final JobCounts.Job job;
    private final OutlierDetector outliers;
    private final AtomicBoolean ended = new AtomicBoolean();

    Attempt(ServiceInstance instance, JobCounts.Job job, OutlierDetector outliers) {
        this.instance = instance;
        this.job = job;
        this.outliers = outliers;
    }

    /** Returns the instance to call. */
    public ServiceInstance instance() {
        return instance;
    }

    /** Records that the instance responded. */
    public void succeeded() {
        if (end()) {
            outliers.succeeded(instance);
        }
    }

    /** Records that the instance did not respond or could not serve the call. */
    public void failed() {
        if (end()) {
            outliers.failed(instance);
        }
    }

    /** Ends the call without recording a success or a failure. */
    @Override
    public void close() {
        end();
    }

    private boolean end() {
        boolean first = ended.compareAndSet(false, true);
        if (first) {
            job.close();
        }
        return first;
    }
}
