package com.example.memory;

import static com.example.memory.Measurement.onOtherNode;
import static com.example.memory.Measurement.run;
import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Blocks a listener while a state changes whose heap is more than ten times its JSON. */
@Measured
public class HeavyStates {

    record Online(int round, Set<String> ids) {}

    private static final Topic<Online> ONLINE = Topic.of("online", Online.class);
    private static final int ROUNDS = 3_500;

    private final CompletableFuture<Boolean> measured = new CompletableFuture<>();
    private final SyncService sync;
    private volatile int receivedRound = -1;

    HeavyStates(SyncService sync) {
        this.sync = sync;
    }

    public static void main(String[] arguments) {
        run(HeavyStates.class, HeavyStates::listen);
    }

    private void listen() {
        DistributedSync<Online> online = sync.sync(ONLINE);
        online.onChange(Delivery.EVERY, this::receive);
        Set<String> ids = IntStream.range(0, 1_000).mapToObj(String::valueOf).collect(Collectors.toSet());
        onOtherNode(other -> {
            other.send(ONLINE, new Online(0, ids));
            eventually().until(() -> receivedRound == 0);
            IntStream.rangeClosed(1, ROUNDS).forEach(round -> other.send(ONLINE, new Online(round, ids)));
        });
        eventually().until(() -> online.get().round() == ROUNDS);
        Measurement.measureHeap();
        measured.complete(true);
        eventually().until(() -> receivedRound == ROUNDS);
    }

    private void receive(Versioned<Online> state) {
        receivedRound = state.value().round();
        measured.join();
    }
}
