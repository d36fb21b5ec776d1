package io.distsync.internal.write;

import io.distsync.internal.concurrent.CombiningLock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps the writes that must not hold up the pipeline, and the later writes of their keys (S33, ADR 0073). */
final class KeyLines<T> {

    /*
     * A write stands in the line of each of its keys while its function runs, while its entry is read, while it lacks memory, or because an
     * earlier write stands there. It returns to the front of the queue when it is first in all its lines. No call may overtake an asynchronous
     * write, so that write also stands in the line of ALL_KEYS.
     *
     * Threads. Any thread may call use(), onChange(), noteEnd(), count() and close(). Only the combiner calls the other methods.
     */

    private static final Object ALL_KEYS = new Object();
    private static final CompletableFuture<?> NOTHING = CompletableFuture.completedFuture(null);
    private static final Comparator<WriteOperation<?, ?>> BY_POSITION =
            Comparator.comparingLong(WriteOperation::position);

    /**
     * @param chain the chain that uses the write, even after the call has ended
     * @param awaited what the write needs apart from its position
     */
    private record Member(Collection<?> keys, @Nullable FunctionChain<?> chain, CompletableFuture<?> awaited) {}

    private final TopicClient<T> client;
    private final CombiningLock<WriteOperation<T, ?>> lock;
    private final Consumer<WriteOperation<T, ?>> signal;

    private final Map<Object, TreeSet<WriteOperation<T, ?>>> lines = new HashMap<>();
    private final Map<WriteOperation<T, ?>, Member> members = new ConcurrentHashMap<>();
    private final Queue<WriteOperation<T, ?>> changed = new ConcurrentLinkedQueue<>();
    private long lastPosition;
    private volatile boolean isUsed;

    /** @param signal has a combiner call {@link #requeueReady}, preferably on the thread of the given write */
    KeyLines(TopicClient<T> client, CombiningLock<WriteOperation<T, ?>> lock, Consumer<WriteOperation<T, ?>> signal) {
        this.client = client;
        this.lock = lock;
        this.signal = signal;
    }

    // --- entering ---------------------------------------------------------------------------------------------------

    /** Precedes the first function that may leave its batch. */
    void use() {
        if (!isUsed) {
            isUsed = true;
        }
    }

    /** Returns {@code false} if the batches can skip all steps for such functions, as those of a single state do. */
    boolean isUsed() {
        return isUsed;
    }

    /** Returns the batch without the writes that must wait. */
    List<WriteOperation<T, ?>> admit(List<WriteOperation<T, ?>> batch, EntryCache cache) {
        List<WriteOperation<T, ?>> admitted = null;
        for (int i = 0; i < batch.size(); i++) {
            WriteOperation<T, ?> write = batch.get(i);
            if (write.position() == 0) {
                write.setPosition(++lastPosition);
            }
            if (tryHold(write, cache, batch, i)) {
                admitted = admitted == null ? new ArrayList<>(batch.subList(0, i)) : admitted;
            } else if (admitted != null) {
                admitted.add(write);
            }
        }
        return admitted == null ? batch : List.copyOf(admitted);
    }

    private boolean tryHold(WriteOperation<T, ?> write, EntryCache cache, List<WriteOperation<T, ?>> batch, int index) {
        if (!lines.isEmpty() && tryHoldBehindOthers(write)) {
            return true;
        }
        if (!(write instanceof FunctionOperation<T, ?> function) || !function.mayLeaveBatch() || function.isAbsent()) {
            return false;
        }
        CompletableFuture<?> awaited = client.functionMemory().request(function);
        CompletableFuture<?> earlyRead = function.awaitedEarlyRead(cache);
        if (awaited == null && earlyRead != null && isFirstOfItsKeys(batch, index)) {
            awaited = earlyRead;
        }
        if (awaited != null) {
            add(write, new Member(write.keys(), null, awaited));
            var unused = awaited.whenComplete((result, failure) -> onChange(write));
        }
        return awaited != null;
    }

    private static <T> boolean isFirstOfItsKeys(List<WriteOperation<T, ?>> batch, int index) {
        Collection<String> keys = batch.get(index).keys();
        return batch.subList(0, index).stream().allMatch(earlier -> Collections.disjoint(keys, earlier.keys()));
    }

    private boolean tryHoldBehindOthers(WriteOperation<T, ?> write) {
        List<Object> keys = new ArrayList<>();
        if (isBehind(ALL_KEYS, write)) {
            keys.add(ALL_KEYS);
        } else if (write.keys().stream().anyMatch(key -> isBehind(key, write))) {
            keys.addAll(write.keys());
            if (!write.isBlocking()) {
                keys.add(ALL_KEYS);
            }
        } else {
            return false;
        }
        if (write instanceof FunctionOperation<T, ?> function) {
            function.releaseMemory(); // An earlier write may wait for it.
        }
        add(write, new Member(keys, null, NOTHING));
        return true;
    }

    private boolean isBehind(Object key, WriteOperation<T, ?> write) {
        TreeSet<WriteOperation<T, ?>> line = lines.get(key);
        return line != null && line.first().position() < write.position();
    }

    /** Reserves the keys of a chain that its batch has left behind. */
    void hold(FunctionChain<T> chain) {
        chain.writes().forEach(write -> add(write, new Member(write.keys(), chain, NOTHING)));
    }

    private void add(WriteOperation<T, ?> write, Member member) {
        write.endConfinement();
        members.put(write, member);
        for (Object key : member.keys) {
            TreeSet<WriteOperation<T, ?>> line = lines.computeIfAbsent(key, absent -> new TreeSet<>(BY_POSITION));
            line.add(write);
            FunctionChain<?> ahead = memberOf(line.first()).chain;
            if (ahead != null && line.size() > 1) {
                ahead.onFollower();
            }
        }
        write.setLines(this::onChange);
        if (client.isAborted()) {
            write.abort(); // The closing thread may have missed the write.
        }
        if (write.isDone()) {
            onChange(write);
        }
    }

    private Member memberOf(WriteOperation<T, ?> write) {
        return Objects.requireNonNull(members.get(write));
    }

    // --- leaving ----------------------------------------------------------------------------------------------------

    /** Reports that a member has ended, or has what it has waited for. */
    void onChange(WriteOperation<T, ?> write) {
        changed.add(write);
        signal.accept(write);
    }

    /** Lets the next {@link #onChange} also release the writes of a chain that has ended. */
    void noteEnd(FunctionChain<T> chain) {
        changed.addAll(chain.writes());
    }

    /** Puts the writes that no longer wait back at the front of the queue, in their order. */
    void requeueReady() {
        List<WriteOperation<T, ?>> ready = new ArrayList<>();
        for (WriteOperation<T, ?> write = changed.poll(); write != null; write = changed.poll()) {
            if (mayLeave(write)) {
                remove(write);
                ready.add(write);
            }
        }
        long last = ready.stream().mapToLong(WriteOperation::position).max().orElse(0);
        lock.pollRequeuedWhile(earlier -> earlier.position() != 0 && earlier.position() < last, ready);
        ready.sort(BY_POSITION);
        lock.requeue(ready);
    }

    private boolean mayLeave(WriteOperation<T, ?> write) {
        Member member = members.get(write);
        if (member == null || (member.chain != null && !member.chain.hasEnded())) {
            return false;
        }
        return write.isDone()
                || (member.awaited.isDone() && member.keys.stream().noneMatch(key -> isBehind(key, write)));
    }

    private void remove(WriteOperation<T, ?> write) {
        write.setLines(null);
        for (Object key : Objects.requireNonNull(members.remove(write)).keys) {
            lines.computeIfPresent(key, (same, line) -> {
                line.remove(write);
                if (line.isEmpty()) {
                    return null;
                }
                changed.add(line.first());
                return line;
            });
        }
    }

    // --- status and closing -----------------------------------------------------------------------------------------

    /** Returns the number of writes in the lines. */
    int count() {
        return members.size();
    }

    /** Fails these writes. */
    void close() {
        members.keySet().forEach(Operation::abort);
    }
}
