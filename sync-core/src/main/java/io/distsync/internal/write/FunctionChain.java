package io.distsync.internal.write;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The blocking writes of a batch that share a key. Their functions run outside the pipeline's lock, each on its caller's thread and on the
 * result of the write before it. The draft of the batch later finds these runs.
 */
final class FunctionChain<T> {

    /*
     * Threads. The combiner creates the chain, which then passes from caller to caller. Any thread may call onFollower(), hasEnded() and
     * tryDetach().
     */

    private enum State {
        IN_BATCH,
        DETACHED,
        ENDED
    }

    /** The pause of the batch in which the chain starts. */
    interface Pause<T> {

        /** Returns {@code true} if the current thread has ended the pause, and holds the lock. */
        boolean onChainEnded();

        void onDetachedChainEnded(FunctionChain<T> chain, WriteOperation<T, ?> last);

        /** Continues the batch on the thread of the host. */
        void resume(@Nullable Operation<T, ?> host);
    }

    private final Pause<T> pause;
    private final List<WriteOperation<T, ?>> writes;
    private final AtomicReference<State> state = new AtomicReference<>(State.IN_BATCH);

    /** Is {@code null} for a single function, which needs no draft. */
    private final @Nullable Drafting<T> drafting;

    /** The writes apart from the functions whose callers have left. */
    private List<WriteOperation<T, ?>> remaining;

    private volatile @Nullable Invitation invitation;
    private volatile boolean isAwaited;

    FunctionChain(TopicClient<T> client, Pause<T> pause, List<WriteOperation<T, ?>> writes, EntryCache cache) {
        this.pause = pause;
        this.writes = writes;
        this.remaining = writes;
        this.drafting = writes.size() == 1 ? null : Drafting.ofChain(client, cache.copyFor(writes), writes.size());
    }

    List<WriteOperation<T, ?>> writes() {
        return writes;
    }

    /**
     * Runs the function of the host if it is next, and passes the chain on. Returns {@code true} if the current thread has thereby ended the
     * pause of the batch, and holds the lock.
     */
    boolean proceed(@Nullable Operation<T, ?> host) {
        for (FunctionOperation<T, ?> next = runUntilOtherThread(host); next != null; next = runUntilOtherThread(host)) {
            FunctionOperation<T, ?> function = next;
            if (!function.isDone() && tryPassTo(function)) {
                return false;
            }
            remaining = remaining.stream().filter(write -> write != function).toList();
        }
        return end(host);
    }

    private @Nullable FunctionOperation<T, ?> runUntilOtherThread(@Nullable Operation<T, ?> host) {
        if (drafting != null) {
            return drafting.proceed(remaining, host);
        }
        FunctionOperation<T, ?> only = remaining.isEmpty() ? null : (FunctionOperation<T, ?>) remaining.get(0);
        if (only != null && only == host && !only.isDone()) {
            only.runOnCarriedEntries();
            return null;
        }
        return only;
    }

    private boolean tryPassTo(FunctionOperation<T, ?> function) {
        if (!function.mayStarve()) {
            return function.tryRunOnCaller(() -> proceedInTask(function.hostOfTask()));
        }
        Invitation sent = new Invitation(function, () -> proceedInTask(function), () -> endWithout(function));
        invitation = sent;
        sent.send();
        if (isAwaited || writes.size() > 1 || function.holdsMemory()) {
            sent.limit();
        }
        return true;
    }

    private void proceedInTask(@Nullable Operation<T, ?> host) {
        if (proceed(host)) {
            pause.resume(host);
        }
    }

    private void endWithout(FunctionOperation<T, ?> function) {
        function.markAbsent(writes);
        if (end(null)) {
            pause.resume(null);
        }
    }

    private boolean end(@Nullable Operation<T, ?> host) {
        WriteOperation<T, ?> last = writes.get(0);
        for (int i = 0; i < writes.size(); i++) {
            if (writes.get(i) instanceof FunctionOperation<T, ?> function) {
                function.reserveMemoryForResult();
                last = function == host ? function : last;
            }
        }
        if (state.getAndSet(State.ENDED) == State.IN_BATCH) {
            return pause.onChainEnded();
        }
        pause.onDetachedChainEnded(this, last);
        return false;
    }

    /** Records that another write waits for the chain, which must therefore not wait for a carrier. */
    void onFollower() {
        isAwaited = true;
        Invitation sent = invitation;
        if (sent != null) {
            sent.limit();
        }
    }

    /** Returns {@code false} if the chain has ended, so that its writes stay in the batch. */
    boolean tryDetach() {
        return state.compareAndSet(State.IN_BATCH, State.DETACHED);
    }

    boolean hasEnded() {
        return state.get() == State.ENDED;
    }
}
