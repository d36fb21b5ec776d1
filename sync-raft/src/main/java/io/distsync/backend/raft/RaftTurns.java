package io.distsync.backend.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distsync.backend.CommitResult;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.raft.internal.state.Command;
import io.distsync.backend.raft.internal.state.Command.Queue.Step;
import io.distsync.backend.raft.internal.state.Topics;
import io.distsync.backend.support.AbstractTurns;
import io.distsync.internal.backend.TurnQueues;
import io.distsync.time.Scheduler;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The turns of one member. Each member derives the queues from the entries that it applies, and keeps them outside of the
 * replicated state. The commit that ends a turn thus also announces the next one, whose entries the member already has.
 *
 * <p>A member that has loaded a snapshot lacks the earlier places. It ignores their renewals, and appends its own places again,
 * which moves them to the end on every member. All members therefore agree on the order of the places that they know, and
 * cannot wait for each other in a cycle. Places expire in log time, so a replay revives none.
 */
final class RaftTurns extends AbstractTurns implements AutoCloseable {

    /* Threads. Only the event loop changes the queues and the fields. Any thread may make a request. */

    /** See {@link Store#write}. */
    interface Log {
        <R> CompletionStage<R> write(Command<R> command);
    }

    private final Log log;
    private final Supplier<Optional<Topics>> state;
    private final TurnQueues queues;
    private long term;
    private volatile long logMillis;
    private volatile long highestIndex;

    /** @param state supplies the state of this member, unless its server is down */
    RaftTurns(Log log, Supplier<Optional<Topics>> state, Scheduler scheduler) {
        super(scheduler);
        this.log = log;
        this.state = state;
        this.queues = new TurnQueues(
                () -> TimeUnit.MILLISECONDS.toNanos(logMillis),
                place -> wake(place.id(), peek(place).orElse(null)));
    }

    @Override
    public boolean isContended(String topic, String key) {
        return queues.isContended(topic, key);
    }

    @Override
    protected CompletionStage<Optional<Page>> doRequest(Place place) {
        return send(queues.contains(place) ? Step.RENEW : Step.APPEND, place).thenCompose(applied -> {
            if (queues.hasTurn(place)) {
                return read(place);
            }
            if (!queues.contains(place)) {
                wake(place.id(), null);
            }
            return completedFuture(Optional.empty());
        });
    }

    @Override
    public void leave(Place place) {
        var unused = send(Step.LEAVE, place);
    }

    private CompletionStage<?> send(Step step, Place place) {
        return log.write(new Command.Queue(step, place));
    }

    private CompletionStage<Optional<Page>> read(Place place) {
        Optional<Page> local = peek(place);
        return local.isPresent()
                ? completedFuture(local)
                : log.write(new Command.Read(place.topic(), Selection.keys(place.keys())))
                        .thenApply(page -> Optional.of(Detached.page(page)));
    }

    /** The state falls behind while the member loads a snapshot or replays its log. */
    private Optional<Page> peek(Place place) {
        return state.get()
                .filter(topics -> topics.index() >= highestIndex)
                .flatMap(topics -> topics.peek(place.topic(), Selection.keys(place.keys()), logMillis))
                .map(Detached::page);
    }

    /** Must run before the commands of the entry complete. */
    void onApplied(long entryTerm, Topics.Effects effects) {
        if (entryTerm != term) {
            term = entryTerm;
            dropPlaces(); // The log time stood still, so the place of a dead leader would outlast the election.
        }
        highestIndex = Math.max(highestIndex, effects.index());
        logMillis = Math.max(logMillis, effects.logMillis());
        for (int i = 0; i < effects.commands().size(); i++) {
            Command<?> command = effects.commands().get(i);
            if (command instanceof Command.Queue queue) {
                apply(queue.step(), queue.place());
            } else if (command instanceof Command.Write write
                    && effects.results().get(i) instanceof CommitResult.Committed) {
                queues.onCommitted(write.commit());
            }
        }
    }

    private void apply(Step step, Place place) {
        if (step != Step.RENEW) {
            queues.leave(place);
        }
        if (step == Step.APPEND || queues.contains(place)) {
            queues.request(place);
        }
    }

    void onRestored() {
        logMillis = 0;
        dropPlaces();
    }

    private void dropPlaces() {
        queues.clear();
        wakeAll();
    }

    /** Frees the places that stopped members have left in topics without further commits. */
    void sweep() {
        queues.sweep();
    }

    @Override
    public void close() {
        wakeAll();
    }
}
