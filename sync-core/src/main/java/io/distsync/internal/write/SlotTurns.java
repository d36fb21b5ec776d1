package io.distsync.internal.write;

import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.RequestId;
import io.distsync.backend.Turns;
import io.distsync.internal.call.TopicClient;
import io.distsync.internal.write.Write.Stage;
import io.distsync.time.Scheduler;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which writes of one topic wait for a {@link Turn}, and keeps their places in the store (ADR 0048). Only steps use this class.
 *
 * <p>A write asks only when it is first in all its slots, and for all its keys at once. No node therefore waits while it holds a turn. The
 * writes behind it share its commit, and a successor with the same keys inherits an unused place.
 */
final class SlotTurns {

    /** Further contended writes proceed without a turn, because so many places cost more than their conflicts. */
    private static final int MAX_PLACES = 16;

    /** A node gives way after this time, even if it keeps losing to writers that take no turns. */
    private static final long MAX_LENGTH_NANOS = Duration.ofSeconds(2).toNanos();

    private static final long RENEW_AFTER_NANOS = Duration.ofMillis(100).toNanos();

    private final TopicClient<?> client;
    private final Steps steps;
    private final Slots slots;
    private final Requests requests;
    private final TimeSlice slice = new TimeSlice();
    private final List<Turn> turns = new ArrayList<>(0);

    /** The contended keys that a conditional write of this node has changed out of turn since its last turn. */
    private final Set<String> overtaken = new HashSet<>(0);

    private @Nullable Turns store;

    SlotTurns(TopicClient<?> client, Steps steps, Slots slots, Requests requests) {
        this.client = client;
        this.steps = steps;
        this.slots = slots;
        this.requests = requests;
    }

    // --- before a commit --------------------------------------------------------------------------------------------

    /** Returns whether the write must wait for a turn, and requests that as soon as it may. */
    boolean mustWait(Write<?> write) {
        boolean lacksPlace = false;
        boolean lacksTurn = false;
        for (int i = 0; write.takesTurns && i < Math.min(write.keys.size(), Limits.MAX_MUTATIONS); i++) {
            WriteSlot<Write<?>> slot = write.slot(i);
            if (slot.turn == null) {
                lacksPlace = lacksPlace || (turns.size() < MAX_PLACES && wantsTurn(write, write.keys.get(i)));
            } else {
                lacksTurn |= !slot.turn.hasStarted || Objects.requireNonNull(slot.first).write.stage == Stage.SENT;
            }
        }
        if (lacksPlace && write.isFirst()) {
            takePlace(write);
        }
        return lacksTurn || (lacksPlace && (write.inputCount > 0 || write.isFirst()));
    }

    /** The version that a conditional write expects would be outdated after a wait. It may therefore overtake a queue once. */
    private boolean wantsTurn(Write<?> write, String key) {
        return write.needsTurn()
                ? client.turns() != null
                : (!write.isConditional || overtaken.contains(key)) && isContended(key);
    }

    private boolean isContended(String key) {
        Turns present = client.turns();
        return present != null && present.isContended(client.format().topic().name(), key);
    }

    private static List<String> placeKeys(Write<?> write) {
        return write.keys.subList(0, Math.min(write.keys.size(), Limits.MAX_MUTATIONS));
    }

    private void takePlace(Write<?> write) {
        Turns present = client.turns();
        store = present == null ? store : present;
        Turn turn = new Turn(new Turns.Place(client.format().topic().name(), requests.nextId(false), placeKeys(write)));
        for (int i = 0; i < turn.place.keys().size(); i++) {
            Turn earlier = write.slot(i).turn;
            if (earlier != null) {
                leave(earlier);
            }
            write.slot(i).turn = turn;
        }
        turns.add(turn);
        write.hasUsedStore = true;
        slice.onQueued(now());
        client.setContended(true);
        await(turn);
    }

    /** Requests the turn until it starts. If the store fails or stays silent, the writes proceed, and their commit reveals what is wrong. */
    private void await(Turn turn) {
        long grant = client.context().holders().lastGrant();
        turn.requestedNanos = now();
        steps.later(() -> {
            Scheduler.Cancellable silence =
                    client.context().timer().schedule(() -> steps.step(() -> start(turn)), Turns.PLACE_LIFETIME);
            request(turn, (entries, failure) -> {
                silence.cancel();
                if (turn.hasStarted) {
                    return;
                }
                if (failure != null) {
                    start(turn);
                } else if (entries.isPresent()) {
                    onGranted(turn, entries.get(), grant);
                } else {
                    await(turn);
                }
            });
        });
    }

    /** Calls the store outside a step, and passes the reply to a step. */
    private void request(Turn turn, BiConsumer<Optional<Page>, @Nullable Throwable> onReply) {
        var unused = CompletableFuture.completedFuture(turn.place)
                .thenCompose(place -> Objects.requireNonNull(store).request(place))
                .whenComplete((entries, failure) -> steps.step(() -> {
                    if (turn.hasEnded) {
                        tellStore(turn); // The request may have arrived after the end, and created the place again.
                    } else {
                        onReply.accept(entries, failure);
                    }
                }));
    }

    private void onGranted(Turn turn, Page page, long grant) {
        Map<String, Entry> found = new HashMap<>();
        page.entries().forEach(entry -> found.put(entry.key(), entry));
        turn.place.keys().forEach(key -> slots.learn(slotOf(key), found.get(key), grant));
        requests.onPosition(page.head());
        turn.isGranted = true;
        start(turn);
    }

    private void start(Turn turn) {
        if (!turn.hasStarted && !turn.hasEnded) {
            turn.hasStarted = true;
            turn.startedNanos = now();
            turn.place.keys().forEach(overtaken::remove);
            turn.place.keys().forEach(key -> slots.touch(slotOf(key)));
        }
    }

    /** Returns the started turn of one of the write's keys, or {@code null}. */
    @Nullable
    Turn turnOf(Write<?> write) {
        for (int i = 0; !turns.isEmpty() && i < write.keys.size(); i++) {
            Turn turn = write.slot(i).turn;
            if (turn != null && turn.hasStarted) {
                return turn;
            }
        }
        return null;
    }

    /** Returns whether the commit would end a turn. It must then not skip the part that has waited for it. */
    boolean isUsedBy(Flight flight) {
        return !turns.isEmpty() && flight.members.stream().anyMatch(member -> turnOf(member.write()) != null);
    }

    /** Returns whether the commit that this write leads keeps its turn for a further one. */
    boolean keepsTurn(Write<?> first) {
        return turns.size() == 1 && turnOf(first) != null && slice.onPlanning(now());
    }

    // --- after a commit ---------------------------------------------------------------------------------------------

    /** Keeps the turn of a write for another commit, or ends it if its time is over. */
    void onConflict(Write<?> write) {
        Turn turn = turnOf(write);
        if (write.needsTurn()) {
            client.setContended(true);
        }
        if (turn == null) {
            return;
        }
        long now = now();
        if (now - turn.requestedNanos > Turns.PLACE_LIFETIME.toNanos() || now - turn.startedNanos > MAX_LENGTH_NANOS) {
            leave(turn);
        } else if (now - turn.requestedNanos > RENEW_AFTER_NANOS) {
            turn.requestedNanos = now;
            steps.later(() -> request(turn, (entries, failure) -> {}));
        }
    }

    /** Ends or keeps the turns that a commit has used, before its writes leave their slots. */
    void onApplied(Flight flight) {
        if (turns.isEmpty()) {
            client.setContended(false);
        }
        List<Turn> used = List.of();
        for (int i = 0; i < flight.members.size(); i++) {
            Write<?> write = flight.members.get(i).write();
            for (int key = 0; key < write.keys.size(); key++) {
                Turn turn = write.slot(key).turn;
                if (turn != null && turn.hasStarted && !used.contains(turn)) {
                    used = used.isEmpty() ? new ArrayList<>() : used;
                    used.add(turn);
                } else if (turn == null) {
                    onAppliedOutOfTurn(write, key);
                }
            }
        }
        if (!used.isEmpty()) {
            slice.onCommitted(now());
            used.forEach(turn -> onUsed(turn, flight.commit().request()));
        }
    }

    /** The reply has told whether other nodes wait for the key. The ready writes behind the commit must then wait too. */
    private void onAppliedOutOfTurn(Write<?> write, int key) {
        WriteSlot.Link<Write<?>> next = write.links.get(key).next;
        boolean isFollowed = next != null && next.write.stage == Stage.READY;
        boolean overtakes = write.isConditional && write.plan().lastMutation(key) >= 0;
        if ((isFollowed || overtakes) && isContended(write.keys.get(key))) {
            if (overtakes) {
                if (overtaken.size() > Limits.MAX_MUTATIONS) {
                    overtaken.clear();
                }
                overtaken.add(write.keys.get(key));
            }
            if (next != null && isFollowed) {
                slots.unplan(next.write);
            }
        }
    }

    /** The store has removed the place, unless it had never granted the turn, or the commit has kept it. */
    private void onUsed(Turn turn, RequestId request) {
        if (!turn.isGranted) {
            leave(turn);
        } else if (request.sender() == turn.place.id().sender()) {
            end(turn);
        } else {
            turn.pauses++;
            steps.after(TimeSlice.MAX_PAUSE, () -> {
                turn.pauses--;
                review(turn);
            });
        }
    }

    // --- ending -----------------------------------------------------------------------------------------------------

    /** Gives up a place for which no write waits. */
    void review(Turn turn) {
        if (!turn.hasEnded && turn.pauses == 0) {
            WriteSlot.Link<Write<?>> first = slotOf(turn.place.keys().get(0)).first;
            if (first == null
                    || !first.write.isFirst()
                    || !placeKeys(first.write).equals(turn.place.keys())) {
                leave(turn);
            }
        }
    }

    void leaveAll() {
        List.copyOf(turns).forEach(this::leave);
    }

    private void leave(Turn turn) {
        end(turn);
        tellStore(turn);
    }

    private void tellStore(Turn turn) {
        steps.later(() -> Objects.requireNonNull(store).leave(turn.place));
    }

    private void end(Turn turn) {
        turn.hasEnded = true;
        turns.remove(turn);
        for (String key : turn.place.keys()) {
            slotOf(key).turn = null;
            slots.touch(slotOf(key));
        }
    }

    /** A slot with a turn stays in use. */
    private WriteSlot<Write<?>> slotOf(String key) {
        return Objects.requireNonNull(slots.table.find(key));
    }

    private long now() {
        return client.context().time().nanos();
    }
}
