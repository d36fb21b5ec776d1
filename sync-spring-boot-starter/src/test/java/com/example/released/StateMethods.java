package com.example.released;

import static com.example.released.Transcript.await;
import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.run;
import static com.example.released.Transcript.text;
import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.DistributedSync;
import io.distsync.FeedStatus;
import io.distsync.SyncService;
import io.distsync.SyncTopic;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.boot.ErrorHandling;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncListenerErrorHandler;
import io.distsync.boot.SyncListenerRegistry;
import io.distsync.error.UndecodableStateException;
import io.distsync.version.Version;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Bean;

/** Follows a state with listener methods that fail, stop and start again, and meets a value that it cannot decode. */
@Program(releases = {"0.3.0", "0.4.0", "0.5.0", "0.6.0"})
public class StateMethods {

    @SyncTopic("price")
    record Price(int cents) {}

    private final DistributedSync<Price> price;
    private final SyncListenerRegistry listeners;

    StateMethods(DistributedSync<Price> price, SyncListenerRegistry listeners) {
        this.price = price;
        this.listeners = listeners;
    }

    public static void main(String[] arguments) {
        onOtherNode(other -> other.send(Price.class, new Price(100)));
        run(StateMethods.class, program -> onOtherNode(program::changePrice));
        onOtherNode(other -> print("result", text(other.fetchLatest(Price.class).orElseThrow())));
    }

    @SyncListener
    void plain(Price price, Version version) {
        print("plain", price + " @" + version.revision());
    }

    @SyncListener
    void nullable(@Nullable Price price) {
        print("nullable", price);
    }

    @SyncListener(id = "manual", autoStartup = "false")
    void manual(Versioned<Price> price) {
        print("manual", text(price));
    }

    @SyncListener(errorHandler = "report")
    void strict(Price price) {
        if (price.cents() == 0) {
            throw new IllegalArgumentException("free");
        }
        print("strict", price);
    }

    @Bean
    static SyncListenerErrorHandler report() {
        return (listener, error) -> {
            print("strict", listener + " failed with " + error.getClass().getName());
            return ErrorHandling.LOG_AND_CONTINUE;
        };
    }

    private void changePrice(SyncService other) {
        print("result", price.get() + " " + new TreeSet<>(listeners.ids()));
        other.send(Price.class, new Price(0));
        other.delete(Price.class);
        other.send(Price.class, new Price(200));
        await("Price[cents=200]", "nullable", "strict");

        listeners.start("manual");
        await("Price[cents=200] @4", "manual");
        listeners.stop("manual");
        print("result", listeners.isRunning("manual"));

        onOtherNode(foreign -> foreign.send(Topic.of("price", String.class), "on request"));
        await("stateMethods.strict failed with " + UndecodableStateException.class.getName(), "strict");
        eventually().until(() -> price.status() instanceof FeedStatus.Stale);
        print("result", price.get());

        other.send(Price.class, new Price(300));
        await("Price[cents=300]", "nullable", "strict");
        listeners.start("manual");
        await("Price[cents=300] @6", "plain", "manual");
    }
}
