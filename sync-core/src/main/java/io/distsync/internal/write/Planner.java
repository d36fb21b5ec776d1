package io.distsync.internal.write;

import io.distsync.internal.write.Write.Stage;
import io.distsync.internal.write.WriteSlot.Link;
import io.distsync.version.Limits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Decides what each waiting write needs next: its turn, its entries, memory, or a thread that makes its plan. Only steps use this class. */
final class Planner {

    /** The plans of a slot that a conflict may invalidate: those of the commit in flight, and those of the next one. */
    private static final int MAX_PLANNED = 2 * Limits.MAX_MUTATIONS;

    private final Slots slots;
    private final SlotTurns turns;
    private final EntryReads reads;
    private final Callers callers;
    private final News news;

    /** The writes whose functions wait for memory, in their order. */
    private final Queue<Write<?>> lackingMemory = new ArrayDeque<>(0);

    Planner(Slots slots, SlotTurns turns, EntryReads reads, Callers callers, News news) {
        this.slots = slots;
        this.turns = turns;
        this.reads = reads;
        this.callers = callers;
        this.news = news;
    }

    /**
     * Starts the reads of a new write, even if it must wait for others. One outdated entry fails a write of several keys, so a read that is
     * needed anyway renews them all.
     */
    void onJoined(Write<?> write) {
        boolean needsRead = false;
        for (int i = 0; i < write.inputCount; i++) {
            WriteSlot<Write<?>> slot = write.slot(i);
            slot.isInput = true;
            if (write.links.get(i).previous == null && slot.stored == null && write.assumption == null) {
                if (write.grant == 0 && !write.dependsOnLease) { // The cache knows neither grants nor leases.
                    news.recall(slot, write.keys.get(i));
                }
                needsRead |= slot.stored == null;
            }
        }
        if (needsRead && !(write.isFirst() && turns.mustWait(write))) {
            for (int i = 0; i < write.inputCount; i++) {
                if (write.links.get(i).previous == null) {
                    reads.read(write.slot(i));
                }
            }
        }
    }

    /** Works off the agenda of a step. */
    void advanceAll() {
        do {
            for (WriteSlot<Write<?>> slot = slots.nextChanged(); slot != null; slot = slots.nextChanged()) {
                if (slot.turn != null) {
                    turns.review(slot.turn);
                }
                slots.revisit(slot);
            }
            Write<?> write = slots.nextToAdvance();
            if (write != null) {
                advance(write, false);
            }
        } while (slots.hasAgenda() || resumeWithMemory());
    }

    private void advance(Write<?> write, boolean hasMemory) {
        List<Guess> inputs = write.stage == Stage.WAITING && !write.isPaused && !write.lacksMemory && !write.isDone()
                ? inputsOf(write)
                : null;
        if (inputs == null) {
            return;
        }
        if (write.plan != null && write.plan.inputs().equals(inputs)) {
            slots.markReady(write);
        } else if (inputs.isEmpty()) {
            planAtOnce(write);
        } else {
            slots.dropPlan(write);
            write.inputs = inputs;
            offerOrWait(write, hasMemory);
        }
    }

    private <R> void planAtOnce(Write<R> write) {
        write.plan = write.makePlan(List.of());
        slots.markReady(write);
    }

    /** Returns the guesses from which the write must start, or {@code null} if it has to wait. */
    private @Nullable List<Guess> inputsOf(Write<?> write) {
        for (int i = 0; i < write.links.size(); i++) {
            Link<Write<?>> link = write.links.get(i);
            if ((link.previous != null && !link.previous.write.isPlanned()) || link.slot.planned >= MAX_PLANNED) {
                return null;
            }
        }
        if (turns.mustWait(write)) {
            return null;
        }
        int count = write.inputCount;
        if (count == 1) {
            Guess only = inputOf(write, 0);
            return only == null ? null : List.of(only);
        }
        List<Guess> inputs = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Guess input = inputOf(write, i);
            if (input != null) {
                inputs.add(input);
            }
        }
        return inputs.size() == count ? inputs : null;
    }

    /** Returns the result of the latest earlier write of the key, or else its stored entry. Asks for a read if only that can help. */
    private @Nullable Guess inputOf(Write<?> write, int key) {
        Link<Write<?>> link = write.links.get(key);
        for (Link<Write<?>> earlier = link.previous; earlier != null; earlier = earlier.previous) {
            Guess result = earlier.write.plan().output(earlier.index);
            if (result != null) {
                return suits(result, write) ? result : null;
            }
        }
        Guess stored = link.slot.stored == null ? write.assumption : link.slot.stored;
        if (stored == null || !suits(stored, write)) {
            reads.read(link.slot);
            return null;
        }
        return stored;
    }

    /** A comparison needs the true version, which its caller may already know from the feed. */
    private static boolean suits(Guess guess, Write<?> write) {
        return guess.grant >= write.grant
                && !guess.isUnknownSum()
                && !(guess.isPending() && write.isConditional && write.assumption == null)
                && (guess.isLeaseKnown() || !write.dependsOnLease);
    }

    // --- memory -----------------------------------------------------------------------------------------------------

    private void offerOrWait(Write<?> write, boolean hasMemory) {
        long bytes = expectedBytes(write);
        if (hasMemory || (lackingMemory.isEmpty() && mayTake(bytes))) {
            slots.hold(write, bytes);
            callers.offer(write);
        } else {
            write.inputs = List.of();
            write.lacksMemory = true;
            lackingMemory.add(write);
        }
    }

    /** A result exists as bytes and as an object, and is often as large as its inputs. */
    private long expectedBytes(Write<?> write) {
        long inputBytes = 0;
        for (int i = 0; i < write.inputs.size(); i++) {
            inputBytes += write.inputs.get(i).bytes();
        }
        return Math.max(inputBytes, 2 * Math.max(write.discardedBytes, slots.memory.resultBytes));
    }

    /** A topic may always take one more, so that a function can update another topic. */
    private boolean mayTake(long bytes) {
        return slots.isStill() || slots.memory.hasRoomForResult(bytes);
    }

    private boolean resumeWithMemory() {
        Write<?> write = lackingMemory.peek();
        if (write == null || (write.stage == Stage.WAITING && !mayTake(expectedBytes(write)))) {
            return false;
        }
        lackingMemory.remove().lacksMemory = false;
        advance(write, true);
        return true;
    }

    /** Takes the plan that a thread has made. It discards an unexpectedly large one for which the node has no memory. */
    <R> void onPlanned(Write<R> write, Plan<R> plan) {
        write.runner = null;
        if (write.stage != Stage.RUNNING) {
            return;
        }
        slots.setStage(write, Stage.WAITING);
        slots.advance(write);
        long bytes = write.hasFunction ? plan.payloadBytes : 0;
        slots.memory.onResult(bytes);
        if (2 * bytes > write.heldBytes + Memory.GRANULE_BYTES && !mayTake(2 * bytes)) {
            write.discardedBytes = bytes;
            slots.dropPlan(write);
        } else {
            write.plan = plan;
            slots.hold(write, 2 * bytes);
        }
    }
}
