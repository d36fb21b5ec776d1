package com.example.released;

import static com.example.released.Transcript.await;
import static com.example.released.Transcript.measureHeap;
import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.patientBackend;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.run;
import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.SyncListenerCallbacks;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.version.Version;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.context.annotation.Bean;

/** Blocks a listener while a state changes whose heap is more than ten times its JSON. */
@Program(releases = "0.3.0", heap = 256, retainedHeap = 120, redisMemory = 14)
public class HeavyStates {

    record Online(int round, Set<String> ids) {}

    private static final Topic<Online> ONLINE = Topic.of("online", Online.class);
    private static final int ROUNDS = 3_500;

    private final SyncService sync;

    HeavyStates(SyncService sync) {
        this.sync = sync;
    }

    public static void main(String[] arguments) {
        run(HeavyStates.class, HeavyStates::listen);
    }

    @Bean
    static RedisSyncBackend syncBackend() {
        return patientBackend();
    }

    private void listen() {
        DistributedSync<Online> online = sync.sync(ONLINE);
        online.onChange(Delivery.EVERY, new Blocked());
        Set<String> ids = IntStream.range(0, 1_000).mapToObj(String::valueOf).collect(Collectors.toSet());
        onOtherNode(other -> {
            other.send(ONLINE, new Online(0, ids));
            await("blocks", "listener");
            IntStream.rangeClosed(1, ROUNDS).forEach(round -> other.send(ONLINE, new Online(round, ids)));
        });
        eventually().until(() -> online.get().round() == ROUNDS);
        measureHeap();
        print("result", "writes have ended");
        await("ends with 1000 ids", "listener");
    }

    private static final class Blocked implements SyncListenerCallbacks<Online> {
        @Override
        public void onChange(Versioned<Online> state) {
            if (state.value().round() == 0) {
                print("listener", "blocks");
                await("writes have ended", "result");
            } else if (state.value().round() == ROUNDS) {
                print("listener", "ends with " + state.value().ids().size() + " ids");
            }
        }

        @Override
        public void onReset(Version from, Version to, Versioned<Online> current) {
            onChange(current);
        }
    }
}
