package io.distsync.internal.write;

import io.distsync.backend.Entry;
import io.distsync.backend.Payload;
import io.distsync.internal.call.TopicClient;
import io.distsync.internal.write.Write.Stage;
import io.distsync.internal.write.WriteSlot.Link;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Moves the writes of one topic into their slots, through their {@linkplain Stage stages}, and out again. A write is ready or sent only if
 * all writes before it are. Only steps use this class.
 */
final class Slots {

    /** The key of the slot that the writes of a recipe's topic join, unless a blocked caller runs their function. */
    private static final Object ALL_WRITES = new Object();

    final SlotTable table;
    final Memory memory;
    private final Steps steps;
    private final boolean isOfApplication;

    private final Queue<WriteSlot<Write<?>>> changed = new ArrayDeque<>(2);
    private final Queue<Write<?>> toAdvance = new ArrayDeque<>(2);

    // The ready writes that are first in all their slots. Both queues may also hold writes that no longer are.
    final Deque<Write<?>> retries = new ArrayDeque<>(0);
    final Deque<Write<?>> newcomers = new ArrayDeque<>(2);

    private int pending;

    /** The number of writes whose plan is being made, is ready or is sent. They will free their memory without further room. */
    private int proceeding;

    /** The number of plans that will probably be ready in a moment. */
    private int awaited;

    Slots(TopicClient<?> client, Steps steps) {
        this.memory = new Memory(client, steps);
        this.table = new SlotTable(client, steps, memory);
        this.steps = steps;
        this.isOfApplication = client.isOfApplication();
    }

    // --- entering and leaving ---------------------------------------------------------------------------------------

    /** Counts a write until it is {@link Stage#GONE}. */
    void onSubmitted(Write<?> write) {
        write.isSubmitted = true;
        pending++;
    }

    /** Returns the writes that are in a slot. */
    Set<Write<?>> joined() {
        Set<Write<?>> writes = new LinkedHashSet<>();
        for (WriteSlot<Write<?>> slot : table.all()) {
            for (Link<Write<?>> link = slot.first; link != null; link = link.next) {
                writes.add(link.write);
            }
        }
        return writes;
    }

    int pendingCount() {
        return pending;
    }

    /** Appends the write to all its slots at once, so that writes cannot deadlock. */
    void join(Write<?> write, Thread thread) {
        int keys = write.keys.size();
        Object order = orderOf(write, thread);
        if (keys == 1 && order == null) {
            write.links = List.of(table.obtain(write.keys.get(0)).append(write, 0));
        } else {
            List<Link<Write<?>>> links = new ArrayList<>(keys + 1);
            for (int i = 0; i < (order == null ? keys : keys + 1); i++) {
                links.add(table.obtain(i < keys ? write.keys.get(i) : Objects.requireNonNull(order))
                        .append(write, i));
            }
            write.links = links;
        }
        setStage(write, Stage.WAITING);
        advance(write);
    }

    /**
     * Returns the further key that orders the write across keys (S33), or {@code null}. A blocking write only has to follow the asynchronous
     * ones of its thread.
     */
    private @Nullable Object orderOf(Write<?> write, Thread thread) {
        if (!isOfApplication) {
            return write.hasFunction && write.isBlocking() ? null : ALL_WRITES;
        }
        boolean isOrdered = !write.hasFunction && (!write.isBlocking() || table.find(thread) != null);
        return isOrdered || write.keys.isEmpty() ? thread : null;
    }

    /** Takes a write out of its slots that the store has not applied. The writes that have built on its result start again. */
    void withdraw(Write<?> write, Stage next) {
        for (int key = 0; write.isPlanned() && key < write.keys.size(); key++) {
            Link<Write<?>> link = write.links.get(key).next;
            while (link != null && link.write.isPlanned() && link.write.plan().output(link.index) == null) {
                link = link.next;
            }
            if (link != null && link.index < link.write.inputCount) {
                unplan(link.write);
            }
        }
        leave(write, next);
    }

    void leave(Write<?> write, Stage next) {
        for (int i = 0; i < write.links.size(); i++) {
            Link<Write<?>> link = write.links.get(i);
            link.slot.planned -= write.isPlanned() ? 1 : 0;
            link.slot.remove(link);
            touch(link.slot);
        }
        setStage(write, next);
        dropPlan(write);
        write.links = List.of();
    }

    // --- stages -----------------------------------------------------------------------------------------------------

    void setStage(Write<?> write, Stage next) {
        proceeding += (proceeds(next) ? 1 : 0) - (proceeds(write.stage) ? 1 : 0);
        if (next == Stage.GONE) {
            pending--;
            CompletableFuture<Boolean> gone = write.gone;
            if (gone != null) {
                steps.later(() -> gone.complete(true));
            }
        }
        write.stage = next;
        if (next != Stage.RUNNING) {
            setAwaited(write, next == Stage.OFFERED);
        }
    }

    private static boolean proceeds(Stage stage) {
        return stage != Stage.OUTSIDE && stage != Stage.WAITING && stage != Stage.GONE;
    }

    void setAwaited(Write<?> write, boolean isAwaited) {
        awaited += (isAwaited ? 1 : 0) - (write.isAwaited ? 1 : 0);
        write.isAwaited = isAwaited;
    }

    boolean awaitsPlans() {
        return awaited > 0;
    }

    /** Returns whether no write will free memory unless another one gets some. */
    boolean isStill() {
        return proceeding == 0;
    }

    void hold(Write<?> write, long bytes) {
        if (bytes != write.heldBytes) {
            memory.add(bytes - write.heldBytes);
            write.heldBytes = bytes;
        }
    }

    void dropPlan(Write<?> write) {
        write.plan = null;
        write.inputs = List.of();
        hold(write, 0);
    }

    void markReady(Write<?> write) {
        setStage(write, Stage.READY);
        for (int i = 0; i < write.links.size(); i++) {
            Link<Write<?>> link = write.links.get(i);
            link.slot.planned++;
            if (link.next != null) {
                advance(link.next.write);
            }
        }
        queueIfFirst(write);
    }

    private void queueIfFirst(Write<?> write) {
        if (!write.isQueued && write.stage == Stage.READY && write.isFirst()) {
            write.isQueued = true;
            (write.isRetry ? retries : newcomers).add(write);
        }
    }

    /** Returns the first write of the queue that can be sent, or {@code null}. */
    @Nullable
    Write<?> peek(Deque<Write<?>> queue) {
        Write<?> write = queue.peek();
        for (; write != null && !(write.stage == Stage.READY && write.isFirst()); write = queue.peek()) {
            queue.remove().isQueued = false;
        }
        return write;
    }

    /** Takes back a write and all behind it. They keep their places and plans, and run again only if an input differs. */
    void unplan(Write<?> from) {
        Queue<Write<?>> open = new ArrayDeque<>();
        for (Write<?> write = from; write != null; write = open.poll()) {
            boolean wasPlanned = write.isPlanned();
            if (wasPlanned || write.stage == Stage.OFFERED) {
                setStage(write, Stage.WAITING);
                if (!wasPlanned) {
                    dropPlan(write);
                }
                for (Link<Write<?>> link : write.links) {
                    touch(link.slot);
                    link.slot.planned -= wasPlanned ? 1 : 0;
                    if (wasPlanned && link.next != null) {
                        open.add(link.next.write);
                    }
                }
            }
        }
    }

    // --- entries ----------------------------------------------------------------------------------------------------

    /** Accepts what the store has shown after the grant. An unchanged entry stays the same guess, so that no function runs again. */
    void learn(WriteSlot<Write<?>> slot, @Nullable Entry entry, long grant) {
        Guess known = slot.stored;
        if (known != null && known.version().equals(entry == null ? Version.ABSENT : entry.version())) {
            known.confirm(entry, grant);
        } else {
            table.store(slot, Guess.of(entry, grant));
        }
        touch(slot);
    }

    /** Accepts an entry or a removal from a view, the log or a transaction, if it is newer than the guess of a slot without writes. */
    void learnIfNewer(WriteSlot<Write<?>> slot, Version version, @Nullable Payload payload) {
        Guess known = slot.stored;
        if (slot.first == null && (known == null || version.isNewerThan(known.version()))) {
            table.store(table.obtain(slot.key), payload == null ? null : Guess.ofView(version, payload, known));
        }
        touch(slot);
    }

    /** Drops all guesses. */
    void forgetEntries() {
        table.dropIdle();
        for (WriteSlot<Write<?>> slot : table.all()) {
            table.store(slot, null);
            touch(slot);
        }
    }

    // --- the agenda of a step ---------------------------------------------------------------------------------------

    /** Has the step look at the write again. */
    void advance(Write<?> write) {
        toAdvance.add(write);
    }

    /** Has the step look at the slot again. */
    void touch(WriteSlot<Write<?>> slot) {
        if (!slot.hasChanged) {
            slot.hasChanged = true;
            changed.add(slot);
        }
    }

    boolean hasAgenda() {
        return !changed.isEmpty() || !toAdvance.isEmpty();
    }

    @Nullable
    Write<?> nextToAdvance() {
        return toAdvance.poll();
    }

    @Nullable
    WriteSlot<Write<?>> nextChanged() {
        return changed.poll();
    }

    /** Finds the writes of a changed slot that may proceed, or releases the slot. */
    void revisit(WriteSlot<Write<?>> slot) {
        slot.hasChanged = false;
        if (slot.first != null) {
            queueIfFirst(slot.first.write);
            Write<?> next = firstUnplanned(slot);
            if (next != null) {
                advance(next);
            }
        } else if (slot.turn == null && !slot.isBeingRead) {
            table.release(slot);
        }
    }

    static @Nullable Write<?> firstUnplanned(WriteSlot<Write<?>> slot) {
        Link<Write<?>> link = slot.first;
        while (link != null && link.write.isPlanned()) {
            link = link.next;
        }
        return link == null ? null : link.write;
    }
}
