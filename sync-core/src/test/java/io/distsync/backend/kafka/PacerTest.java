package io.distsync.backend.kafka;

import static io.distsync.backend.kafka.Pacer.FREQUENT;
import static io.distsync.backend.kafka.Pacer.WINDOW;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class PacerTest {

    private final VirtualTime time = new VirtualTime();
    private final Pacer pacer = new Pacer(time, this::inFlight);
    private final List<Integer> sent = new CopyOnWriteArrayList<>();
    private int submitted;
    private int acknowledged;

    @Test
    void sendsRunAtOnceAtAnyRateWhileTheBrokersKeepUp() {
        for (int i = 0; i < 100; i++) {
            submit(FREQUENT - 1);

            assertThat(sent).hasSize(submitted);
            assertThat(time.pendingTasks()).isZero();
            acknowledged = submitted;
        }
    }

    @Test
    void loneSendRunsAtOnceBehindAnyBacklog() {
        for (int window = 0; window < 10; window++) {
            submit(1);

            assertThat(sent).hasSize(submitted);
            time.advance(WINDOW);
        }
    }

    @Test
    void frequentSendsRunTogetherEveryFiveMilliseconds() {
        submit(FREQUENT);
        for (int window = 1; window < 10; window++) {
            submit(FREQUENT);

            time.advance(Duration.ofMillis(5).minusNanos(1));
            assertThat(sent).hasSize(window * FREQUENT);
            time.advance(Duration.ofNanos(1));
            assertThat(sent).hasSize(submitted).isSorted();
        }
    }

    @Test
    void quietWindowEndsThePacing() {
        submit(2 * FREQUENT - 1);
        time.advance(WINDOW);
        acknowledged = submitted;

        submit(1);

        assertThat(sent).hasSize(submitted);
        assertThat(time.pendingTasks()).isZero();
    }

    @Test
    void sendDuringTheLastFlushKeepsItsPlace() {
        submit(FREQUENT);
        pacer.execute(() -> submit(1));
        submit(1);
        time.advance(WINDOW);

        submit(1);
        time.advance(WINDOW);

        assertThat(sent).hasSize(FREQUENT + 3).isSorted();
    }

    @Test
    void flushWaitsForAFlushInProgress() {
        Thread closing = new Thread(() -> {
            submit(1);
            pacer.flush();
        });
        submit(FREQUENT);
        pacer.execute(() -> {
            closing.start();
            eventually().until(() -> closing.getState() == Thread.State.BLOCKED || !closing.isAlive());
        });
        submit(1);

        time.advance(WINDOW);

        eventually().until(() -> !closing.isAlive());
        assertThat(sent).hasSize(FREQUENT + 2).isSorted();
    }

    private void submit(int count) {
        for (int i = 0; i < count; i++) {
            int number = submitted++;
            pacer.execute(() -> sent.add(number));
        }
    }

    private int inFlight() {
        return submitted - acknowledged;
    }
}
