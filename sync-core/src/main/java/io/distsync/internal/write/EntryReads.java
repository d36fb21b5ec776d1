package io.distsync.internal.write;

import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.internal.call.TopicClient;
import io.distsync.internal.concurrent.Futures;
import io.distsync.internal.context.Budget;
import io.distsync.internal.write.Write.Stage;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads the entries for which the slots have no guess, many in one request. Only steps use this class. */
final class EntryReads {

    private final TopicClient<?> client;
    private final Steps steps;
    private final Slots slots;
    private final Callers callers;
    private final Requests requests;
    private final Queue<WriteSlot<Write<?>>> wanted = new ArrayDeque<>(0);
    final SendGate gate;

    EntryReads(TopicClient<?> client, Steps steps, Slots slots, Callers callers, Requests requests) {
        this.client = client;
        this.steps = steps;
        this.slots = slots;
        this.callers = callers;
        this.requests = requests;
        this.gate = new SendGate(client, steps);
    }

    void read(WriteSlot<Write<?>> slot) {
        if (!slot.isBeingRead) {
            slot.isBeingRead = true;
            wanted.add(slot);
        }
    }

    /** Returns the next read, or {@code null}. */
    Steps.@Nullable Request next() {
        Write<?> first = nextReader();
        if (first == null
                || isAheadOfCommits()
                || !((slots.isStill() && gate.isIdle()) || slots.memory.hasRoomForEntry())
                || !gate.opens(first, wanted.size(), callers.isWaking() ? SendGate.HOLD_TICKS : 0)) {
            return null;
        }
        long entryBytes = slots.memory.entryBytes();
        long maxKeys = Math.min(client.maxCalls(), Math.max(1, Memory.REPLY_BYTES / Math.max(1, entryBytes)));
        List<WriteSlot<Write<?>>> read = new ArrayList<>();
        for (Write<?> reader = first; reader != null && read.size() < maxKeys; reader = nextReader()) {
            if (reader.stage == Stage.WAITING && reader.isLate(2, true)) {
                slots.withdraw(reader, Stage.GONE);
                steps.later(reader::shed);
            } else {
                reader.hasUsedStore = true;
                read.add(wanted.remove());
            }
        }
        return read.isEmpty() ? null : new Read(read, 2 * entryBytes * read.size());
    }

    /** Further entries would only grow old behind those that wait for a commit. */
    private boolean isAheadOfCommits() {
        Write<?> oldest = slots.newcomers.size() < Limits.MAX_MUTATIONS ? null : slots.peek(slots.newcomers);
        return oldest != null && oldest.hasUsedStore;
    }

    /** Returns the write that waits for the next entry. Skips the slots whose writes have left. */
    private @Nullable Write<?> nextReader() {
        for (WriteSlot<Write<?>> slot = wanted.peek(); slot != null; slot = wanted.peek()) {
            if (slot.first != null) {
                return slot.first.write;
            }
            endRead(wanted.remove());
        }
        return null;
    }

    private void endRead(WriteSlot<Write<?>> slot) {
        slot.isBeingRead = false;
        slots.touch(slot);
    }

    private final class Read implements Steps.Request {

        private final List<WriteSlot<Write<?>>> read;
        private final List<String> keys = new ArrayList<>();

        /** The guess of each slot at the start. A later one stems from a commit, and may be newer than the reply. */
        private final List<@Nullable Guess> before = new ArrayList<>();

        private final long grant = client.context().holders().lastGrant();
        private final Version knownHead = requests.head();
        private final long expectedBytes;

        Read(List<WriteSlot<Write<?>>> read, long expectedBytes) {
            this.read = read;
            this.expectedBytes = expectedBytes;
            for (WriteSlot<Write<?>> slot : read) {
                keys.add((String) slot.key);
                before.add(slot.stored);
            }
            slots.memory.add(expectedBytes);
            gate.onSend(read.size());
        }

        @Override
        public CompletableFuture<Runnable> send() {
            return CompletableFuture.completedFuture(Selection.keys(keys))
                    .thenCompose(client::read)
                    .handle((page, failure) -> () -> onEnd(page, failure));
        }

        private void onEnd(@Nullable Page page, @Nullable Throwable failure) {
            gate.onEnd(read.size());
            read.forEach(EntryReads.this::endRead);
            if (page != null) {
                onReply(page);
            } else {
                onFailure(Futures.unwrap(Objects.requireNonNull(failure)));
            }
            slots.memory.add(-expectedBytes);
        }

        private void onReply(Page page) {
            gate.onReply();
            requests.onReply(page.head(), knownHead);
            Map<String, Entry> found = new HashMap<>();
            long largest = 0;
            for (Entry entry : page.entries()) {
                found.put(entry.key(), entry);
                largest = Math.max(largest, Budget.sizeOf(entry.payload()));
            }
            slots.memory.onEntries(largest);
            for (int i = 0; i < read.size(); i++) {
                if (read.get(i).stored == before.get(i)) {
                    slots.learn(read.get(i), found.get(keys.get(i)), grant);
                }
            }
        }

        private void onFailure(Throwable failure) {
            boolean mayPass = CommitState.UNSENT.afterFailure(failure) == CommitState.UNSENT;
            if (mayPass) {
                gate.pauseAfter(failure);
            }
            for (WriteSlot<Write<?>> slot : read) {
                Write<?> reader = slot.first == null ? null : slot.first.write;
                if (reader != null && mayPass) {
                    reader.hasUsedStore = false;
                } else if (reader != null && reader.stage == Stage.WAITING) {
                    slots.withdraw(reader, Stage.GONE);
                    callers.fail(reader, failure);
                }
            }
        }
    }
}
