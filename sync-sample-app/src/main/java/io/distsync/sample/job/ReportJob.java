package io.distsync.sample.job;

import io.distsync.boot.SyncJob;
import io.distsync.job.JobRun;
import io.distsync.lease.FencingToken;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/** A job that only waits. Each attempt takes long enough for a visitor to kill its node or to make it fail. */
@Component
class ReportJob {

    static final String NAME = "report";

    private record Attempt(FencingToken token, CountDownLatch failure) {}

    private final Duration duration;
    private volatile @Nullable Attempt current;

    ReportJob(@Value("${sample.report.duration}") Duration duration) {
        this.duration = duration;
    }

    /** Uses a short lease, so that the other nodes soon notice a killed node. */
    @SyncJob(name = NAME, fixedRateString = "${sample.report.period}", lease = "10s", retries = 2, retryDelay = "1s")
    void write(JobRun run) throws InterruptedException {
        CountDownLatch failure = new CountDownLatch(1);
        current = new Attempt(run.token(), failure);
        try {
            if (failure.await(duration.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException("a visitor has asked this attempt to fail");
            }
        } finally {
            current = null;
        }
    }

    /** Returns whether this node runs the attempt with the token. */
    boolean runs(FencingToken token) {
        Attempt attempt = current;
        return attempt != null && attempt.token().equals(token);
    }

    /** Makes the attempt on this node throw an exception, and returns whether there is one. */
    boolean fail() {
        Attempt attempt = current;
        if (attempt != null) {
            attempt.failure().countDown();
        }
        return attempt != null;
    }
}
