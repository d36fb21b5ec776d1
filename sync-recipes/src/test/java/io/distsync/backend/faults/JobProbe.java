package io.distsync.backend.faults;

import io.distsync.backend.faults.JobJournal.Event;
import io.distsync.backend.faults.JobJournal.Step;
import io.distsync.job.JobRun;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The instrument of the tasks in a {@link JobNodeProcess}. It writes their journal, and holds an attempt until a fault hits it. */
final class JobProbe {

    /* Threads. The main thread sets the hold, and the tasks read it. */

    private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(20);

    /** The places at which a task can be held. Only a task with a transaction passes the last three. */
    enum Point {
        WORKING,
        /** {@code finish} has found the attempt valid, and has not yet sent its statement. */
        BEFORE_FENCE,
        BEFORE_COMMIT,
        AFTER_COMMIT
    }

    record Hold(int id, String job, Point point) {}

    private final String node;
    private volatile @Nullable Hold hold;
    private volatile boolean shuttingDown;

    JobProbe(String node) {
        this.node = node;
    }

    void setHold(@Nullable Hold value) {
        hold = value;
    }

    void beginShutdown() {
        shuttingDown = true;
    }

    /** Performs the work of a task. */
    void work(JobRun run) {
        record(Step.STARTED, run, System.nanoTime());
        pass(Point.WORKING, run);
        record(Step.WORKED, run, System.nanoTime());
    }

    /** Waits while the test holds this point. The task ignores the loss of its lease, as a careless application does. */
    void pass(Point point, JobRun run) {
        sample(run);
        Hold current = hold;
        if (current == null || current.point() != point || !current.job().equals(run.job())) {
            return;
        }
        JobNodeProcess.report("HELD", current.id());
        boolean held = true;
        while (held) {
            LockSupport.parkNanos(this, SAMPLE_INTERVAL.toNanos());
            Thread.interrupted();
            held = current.equals(hold) && (!shuttingDown || run.isValid());
            sample(run);
        }
    }

    /** Reads the clock first, so that a pause between the two readings cannot extend the recorded validity. */
    private void sample(JobRun run) {
        long before = System.nanoTime();
        if (run.isValid()) {
            record(Step.VALID, run, before);
        }
    }

    private void record(Step step, JobRun run, long nanos) {
        JobNodeProcess.report(
                "EVENT", new Event(step, node, run.job(), run.due().toEpochMilli(), run.token(), nanos));
    }
}
