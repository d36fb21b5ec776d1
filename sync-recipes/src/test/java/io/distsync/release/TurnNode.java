package io.distsync.release;

import static io.distsync.backend.Answers.answer;

import io.distsync.SyncService;
import io.distsync.backend.Commit;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.Turns;
import io.distsync.backend.Turns.Place;
import io.distsync.backend.faults.ObservedTurns;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Executes the commands for turns. */
final class TurnNode implements TurnCommands {

    private static final String STATE_KEY = "";

    private final SyncBackend backend;
    private final Map<String, Place> places = new HashMap<>();
    private long requests;

    TurnNode(SyncBackend backend) {
        this.backend = backend;
    }

    @Override
    public @Nullable String requestTurn(String state) {
        return answer(turns().request(place(state)))
                .map(page -> new String(page.entries().get(0).payload().bytes(), StandardCharsets.UTF_8))
                .orElse(null);
    }

    @Override
    public boolean writeInTurn(String state, long value) {
        Version head = answer(backend.read(state, Selection.none())).head();
        Mutation put = Mutation.put(STATE_KEY, Payload.ofInteger(value));
        answer(backend.commit(Commit.of(state, nextRequest(), head, List.of(), List.of(put))));
        places.remove(state);
        return turns().isContended(state, STATE_KEY);
    }

    @Override
    public void leaveQueue(String state) {
        turns().leave(place(state));
        places.remove(state);
    }

    @Override
    public int incrementCountingTurns(String state, int times) {
        AtomicInteger taken = new AtomicInteger();
        try (SyncService service = SyncService.using(ObservedTurns.of(backend, topic -> taken.incrementAndGet()))) {
            for (int i = 0; i < times; i++) {
                service.optimisticUpdate(TopicNode.numbers(state), value -> value + 1);
            }
        }
        return taken.get();
    }

    private Turns turns() {
        return backend.turns().orElseThrow();
    }

    private Place place(String state) {
        return places.computeIfAbsent(state, topic -> new Place(topic, nextRequest(), List.of(STATE_KEY)));
    }

    /** The sender differs from that of {@link TopicNode#commit}. */
    private RequestId nextRequest() {
        return new RequestId(-ProcessHandle.current().pid(), ++requests);
    }
}
