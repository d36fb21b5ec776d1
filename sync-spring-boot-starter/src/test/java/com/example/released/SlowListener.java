package com.example.released;

import static com.example.released.Transcript.await;
import static com.example.released.Transcript.measureHeap;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.run;

import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.SyncListenerCallbacks;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.version.Version;

/** Blocks two listeners during more changes than the log of the topic keeps. */
@Program(releases = {"0.3.0", "0.4.0", "0.5.0", "0.6.0"})
public class SlowListener {

    private static final Topic<Integer> TICKS = Topic.of("ticks", Integer.class);
    private static final int CHANGES = 1_500;
    private static final int BURST = 750;

    private final SyncService sync;

    SlowListener(SyncService sync) {
        this.sync = sync;
    }

    public static void main(String[] arguments) {
        run(SlowListener.class, SlowListener::tick);
    }

    private void tick() {
        DistributedSync<Integer> ticks = sync.sync(TICKS);
        ticks.onChange(Delivery.EVERY, new Counter("fast", () -> {}));
        ticks.onChange(Delivery.EVERY, new Counter("slow", SlowListener::block));
        ticks.onChange(Delivery.LATEST, new Counter("latest", SlowListener::block));
        sync.send(TICKS, 0);
        await("begins with 0", "fast", "slow", "latest");

        for (int tick = 1; tick <= CHANGES; tick++) {
            var unused = sync.sendAsync(TICKS, tick);
            if (tick % BURST == 0) {
                await("has " + tick, "fast");
            }
        }
        measureHeap();
        print("result", "writes have ended");
        await("has " + CHANGES, "slow", "latest");
    }

    private static void block() {
        await("writes have ended", "result");
    }

    private static final class Counter implements SyncListenerCallbacks<Integer> {

        private final String channel;
        private final Runnable firstCall;
        private int calls;
        private int resets;

        Counter(String channel, Runnable firstCall) {
            this.channel = channel;
            this.firstCall = firstCall;
        }

        @Override
        public void onChange(Versioned<Integer> tick) {
            if (calls++ == 0) {
                print(channel, "begins with " + tick.value());
                firstCall.run();
                return;
            }
            if (tick.value() == CHANGES) {
                print(channel, calls + " calls, " + resets + " resets");
            }
            if (tick.value() % BURST == 0) {
                print(channel, "has " + tick.value());
            }
        }

        @Override
        public void onReset(Version from, Version to, Versioned<Integer> current) {
            resets++;
            onChange(current);
        }
    }
}
