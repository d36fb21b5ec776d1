package io.distsync.benchmarks.postgres;

import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** A library that runs scheduled jobs once on several nodes. Each node has its own connections and threads. */
interface JobCluster {

    int NODES = 3;

    /**
     * Starts the nodes, and returns when each of them has scheduled all jobs.
     *
     * @param task the task of every job, which receives the due time
     * @return a function that asks the library how many jobs are scheduled
     */
    LongSupplier start(Database database, Timetable timetable, Consumer<Instant> task);
}
