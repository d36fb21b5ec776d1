package com.example.released;

import static com.example.released.Transcript.await;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.run;
import static com.example.released.Transcript.text;

import io.distsync.DistributedSync;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.boot.SyncFlux;
import org.reactivestreams.Subscription;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;

/** Consumes a state and an entry as Reactor streams in local mode, with and without demand. */
@Program(
        releases = {"0.3.0", "0.4.0", "0.5.0", "0.6.0"},
        mode = "local")
public class Publishers {

    private static final Topic<Integer> SCORE = Topic.of("score", Integer.class).withInitial(() -> 0);

    private final SyncService sync;

    Publishers(SyncService sync) {
        this.sync = sync;
    }

    public static void main(String[] arguments) {
        run(Publishers.class, program -> {
            program.streamState();
            program.streamEntry();
        });
    }

    private void streamState() {
        DistributedSync<Integer> score = sync.sync(SCORE);
        subscribe("flux", SyncFlux.states(score));
        sync.send(SCORE, 1);
        await("1 @1", "flux");
        Viewer viewer = new Viewer();
        JdkFlowAdapter.flowPublisherToFlux(score.publisher()).subscribe(viewer);
        await("1 @1", "on demand");

        sync.optimisticUpdate(SCORE, points -> points + 1);
        sync.delete(SCORE);
        sync.optimisticUpdate(SCORE, points -> points + 5);
        await("5 @4", "flux");
        print("on demand", "requests more");
        viewer.requestUnbounded();
        await("5 @4", "on demand");
        score.close();
        await("complete", "flux", "on demand");
    }

    private void streamEntry() {
        SyncMap<String> players = sync.map(Topic.of("players", String.class));
        players.put("ada", "ready");
        subscribe("entry", SyncFlux.states(players.sync("ada")).take(3));
        await("ready @1", "entry");
        players.put("bob", "ready");
        players.put("ada", "playing");
        players.remove("ada");
        await("complete", "entry");
    }

    private static <T> void subscribe(String channel, Flux<Versioned<T>> states) {
        var unused = states.subscribe(
                state -> print(channel, text(state)),
                error -> print(channel, error.getClass()),
                () -> print(channel, "complete"));
    }

    private static final class Viewer extends BaseSubscriber<Versioned<Integer>> {

        @Override
        protected void hookOnSubscribe(Subscription subscription) {
            request(1);
        }

        @Override
        protected void hookOnNext(Versioned<Integer> state) {
            print("on demand", text(state));
        }

        @Override
        protected void hookOnComplete() {
            print("on demand", "complete");
        }
    }
}
