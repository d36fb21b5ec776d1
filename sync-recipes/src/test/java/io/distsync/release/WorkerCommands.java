package io.distsync.release;

import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;

/** The commands for jobs, event handlers, the audit trail and backups, which release 0.2.0 added. */
interface WorkerCommands {

    /** The behaviour of a job. */
    enum Task {
        SUCCEEDS,
        FAILS,
        HANGS
    }

    /** An item in the history of a job. The details describe all its other fields. */
    record Run(String node, long dueMillis, int attempt, String outcome, String details) {}

    /** Schedules a job without retries, whose lease lasts two seconds. Its first run is due immediately. */
    void schedule(String job, Duration period, Task task);

    void unschedule(String job);

    void pauseJob(String job);

    /** Returns the stored schedule, state and number of failures. */
    String jobStatus(String job);

    List<Run> jobHistory(String job);

    /** Returns the due times for which this node has started a first attempt. */
    List<Long> startedHere(String job);

    /** Starts a handler at the beginning of an event store, unless it has a checkpoint. It parks poisoned events. */
    void startHandler(String store);

    EventCommands.Progress handlerProgress(String store);

    /** Returns the positions of the events for which this node has called the handler. */
    List<Version> handledHere(String store);

    /** Records an action on a resource in the audit trail. */
    void audit(String resource);

    List<String> auditTrail(String resource);

    void backUp(String file);

    void restore(String file);
}
