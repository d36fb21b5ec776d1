package com.example.released;

import static com.example.released.Transcript.await;
import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.run;
import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.Topic;
import io.distsync.boot.SyncListener;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.event.EventListener;

/** Stops its workers for good when it refuses traffic, and has a listener whose first call outlasts the start. */
@Program(releases = "0.3.0", waitsForLoads = false)
public class DrainingWorkers {

    /** The time for which the listener stays blocked if no event stops the workers. */
    private static final Duration LOAD = Duration.ofSeconds(2);

    private final ExecutorService workers = Executors.newSingleThreadExecutor();
    private final AtomicInteger acceptances = new AtomicInteger();
    private final ApplicationAvailability availability;

    DrainingWorkers(ApplicationAvailability availability) {
        this.availability = availability;
    }

    public static void main(String[] arguments) {
        onOtherNode(other -> other.send(Topic.of("plan", String.class), "first"));
        run(DrainingWorkers.class, DrainingWorkers::work);
    }

    @SyncListener(topic = "plan")
    void plan(String plan) throws InterruptedException {
        await("has ended", "start");
        print("workers", workers.awaitTermination(LOAD.toSeconds(), TimeUnit.SECONDS) ? "have stopped" : "still run");
        print("listener", plan);
    }

    @EventListener
    void changed(AvailabilityChangeEvent<ReadinessState> event) {
        if (event.getState() == ReadinessState.REFUSING_TRAFFIC) {
            workers.shutdown();
        } else {
            acceptances.incrementAndGet();
        }
    }

    private void work() {
        int expected = availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC ? 1 : 2;
        print("start", "has ended");
        await("first", "listener");
        eventually().until(() -> acceptances.get() == expected);
        workers.execute(() -> print("task", "has run"));
        await("has run", "task");
    }
}
