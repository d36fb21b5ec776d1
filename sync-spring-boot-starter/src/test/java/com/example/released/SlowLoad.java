package com.example.released;

import static com.example.released.Transcript.await;
import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.run;
import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.boot.SyncListener;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.event.EventListener;

/** Refuses traffic while a listener method is still working through the existing entries. */
@Program(releases = "0.4.0", waitsForLoads = false)
public class SlowLoad {

    /** The time for which the listener stays blocked if no event announces the load. */
    private static final Duration ANNOUNCEMENT = Duration.ofSeconds(10);

    private final CompletableFuture<Boolean> announced = new CompletableFuture<>();
    private final ApplicationAvailability availability;
    private volatile boolean loaded;

    SlowLoad(ApplicationAvailability availability) {
        this.availability = availability;
    }

    public static void main(String[] arguments) {
        onOtherNode(other -> {
            SyncMap<String> routes = other.map(Topic.of("routes", String.class));
            routes.put("/", "home");
            routes.put("/shop", "shop");
        });
        run(SlowLoad.class, SlowLoad::finishLoad);
    }

    @SyncListener(topic = "routes")
    void route(String path, String target) {
        await("continues", "load");
        print("listener", path + " " + target);
        loaded = path.equals("/shop");
    }

    @EventListener
    void changed(AvailabilityChangeEvent<ReadinessState> event) {
        if (event.getState() == ReadinessState.REFUSING_TRAFFIC) {
            announced.complete(true);
        } else if (loaded) {
            print("load", "is followed by " + event.getState());
        }
    }

    private void finishLoad() {
        announced
                .completeOnTimeout(false, ANNOUNCEMENT.toSeconds(), TimeUnit.SECONDS)
                .join();
        print("load", "continues");
        await("is followed by ACCEPTING_TRAFFIC", "load");
        eventually().until(() -> availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC);
    }
}
