package io.distsync.internal.recipe;

import io.distsync.internal.concurrent.Mailbox;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * The delayed tasks of one {@link Mailbox}. Only tasks of that mailbox may schedule and cancel them. A cancelled task never
 * runs, even if its delay has already elapsed.
 */
public final class Timers {

    private final Mailbox mailbox;
    private final Scheduler scheduler;
    private final Set<Timer> pending = new HashSet<>();

    public Timers(Mailbox mailbox, Scheduler scheduler) {
        this.mailbox = mailbox;
        this.scheduler = scheduler;
    }

    /** Runs the task in the mailbox after the delay. */
    public Scheduler.Cancellable schedule(Duration delay, Runnable task) {
        Timer timer = new Timer(delay, task);
        pending.add(timer);
        return timer;
    }

    /** Cancels all pending tasks. */
    public void cancelAll() {
        Set.copyOf(pending).forEach(Timer::cancel);
    }

    private final class Timer implements Scheduler.Cancellable {

        private final Runnable task;
        private final Scheduler.Cancellable scheduled;

        Timer(Duration delay, Runnable task) {
            this.task = task;
            scheduled = scheduler.schedule(() -> mailbox.post(this::fire), delay);
        }

        private void fire() {
            if (pending.remove(this)) {
                task.run();
            }
        }

        @Override
        public void cancel() {
            if (pending.remove(this)) {
                scheduled.cancel();
            }
        }
    }
}
