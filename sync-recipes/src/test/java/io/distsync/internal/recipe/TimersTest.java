package io.distsync.internal.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.internal.concurrent.Mailbox;
import io.distsync.time.Scheduler;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimersTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final VirtualTime time = new VirtualTime();
    private final List<String> ran = new ArrayList<>();
    private final Mailbox mailbox = Mailbox.direct(error -> ran.add(error.toString()));
    private final Timers timers = new Timers(mailbox, time);

    @Test
    void taskRunsAfterItsDelay() {
        mailbox.post(() -> timers.schedule(SECOND, () -> ran.add("later")));
        assertThat(ran).isEmpty();

        time.advance(SECOND);

        assertThat(ran).containsExactly("later");
    }

    @Test
    void cancelledTaskDoesNotRunEvenIfAlreadyQueued() {
        mailbox.post(() -> {
            Scheduler.Cancellable timer = timers.schedule(SECOND, () -> ran.add("never"));
            time.advance(SECOND); // queues the timer behind this task
            timer.cancel();
        });

        assertThat(ran).isEmpty();
    }

    @Test
    void cancelAllLeavesNothingInTheScheduler() {
        mailbox.post(() -> {
            timers.schedule(SECOND, () -> ran.add("never"));
            timers.schedule(SECOND, () -> ran.add("never"));
            timers.cancelAll();
        });

        assertThat(time.pendingTasks()).isZero();
        time.advance(SECOND);
        assertThat(ran).isEmpty();
    }
}
