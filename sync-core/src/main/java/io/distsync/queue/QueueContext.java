package io.distsync.queue;

import io.distsync.internal.lease.LeaseKeeper;
import io.distsync.internal.recipe.Callbacks;
import io.distsync.log.Text;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;

/**
 * The clock, threads and lease keeper that all queues of one recipe share.
 *
 * @param kind {@code lock} or {@code semaphore}
 * @param callbacks the threads that run application code
 */
record QueueContext(String kind, TimeSource time, Scheduler scheduler, LeaseKeeper keeper, Callbacks callbacks) {

    static QueueContext create(LeaseQueues.Settings settings) {
        String threadName = "distsync-" + settings.kind() + "s";
        Scheduler scheduler = Scheduler.givenOrThreaded(settings.scheduler(), threadName);
        return new QueueContext(
                settings.kind(),
                settings.time(),
                scheduler,
                new LeaseKeeper(settings.time(), scheduler),
                new Callbacks(threadName + "-callback"));
    }

    /** Returns the name of a queue as it appears in messages. */
    String describe(String name) {
        return kind + " '" + Text.printable(name) + "'";
    }

    void close() {
        keeper.close();
        scheduler.close();
        callbacks.close();
    }
}
