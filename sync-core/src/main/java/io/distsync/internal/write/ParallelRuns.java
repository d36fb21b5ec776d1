package io.distsync.internal.write;

import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The pause of a batch in which its {@linkplain FunctionChain chains} run side by side. Quick functions thus share one commit. Once another write
 * waits, the pause lasts only while chains keep ending. The batch then continues without the slow ones.
 */
final class ParallelRuns<T> implements FunctionChain.Pause<T> {

    /*
     * Threads. The lock belongs to the pause until one thread ends it: the caller that ends the last chain, or the timer. Any thread may call
     * limit() and onChainEnded().
     */

    private static final Duration PATIENCE = Duration.ofMillis(1);
    private static final Duration LOCAL_PATIENCE = PATIENCE.dividedBy(5);
    private static final int MAX_EXTENSIONS = 4;
    private static final Duration MAX_WAIT_FOR_OTHERS = Duration.ofMillis(10);

    private final TopicClient<T> client;
    private final KeyLines<T> lines;
    private final List<FunctionChain<T>> chains;
    private final Consumer<@Nullable Operation<T, ?>> resume;

    /** The number of running chains. It is negative once the timer has ended the pause. */
    private final AtomicInteger running;

    /** The number of chains that run beyond the pause. */
    private final AtomicInteger detached = new AtomicInteger();

    private volatile boolean isLimited;
    private volatile Scheduler.@Nullable Cancellable timeout;

    /** @param resume continues the attempt on the thread of the host */
    ParallelRuns(
            TopicClient<T> client,
            KeyLines<T> lines,
            List<List<WriteOperation<T, ?>>> groups,
            EntryCache cache,
            Consumer<@Nullable Operation<T, ?>> resume) {
        this.client = client;
        this.lines = lines;
        this.resume = resume;
        this.running = new AtomicInteger(groups.size());
        this.chains = new ArrayList<>(groups.size());
        for (int i = 0; i < groups.size(); i++) {
            chains.add(new FunctionChain<>(client, this, groups.get(i), cache));
        }
    }

    /** Starts the chains, that of the host last. Returns {@code true} if the pause has ended and the current thread holds the lock. */
    boolean start(@Nullable Operation<T, ?> host) {
        FunctionChain<T> own = null;
        boolean hasEnded = false;
        for (int i = 0; i < chains.size(); i++) {
            FunctionChain<T> chain = chains.get(i);
            if (host != null && host.isBlocking() && chain.writes().contains(host)) {
                own = chain;
            } else {
                hasEnded |= chain.proceed(null);
            }
        }
        return own == null ? hasEnded : own.proceed(host);
    }

    /** Returns whether one chain has all writes of a batch of this size. */
    boolean delaysNoOtherKey(int batchSize) {
        return chains.get(0).writes().size() == batchSize;
    }

    /** Records that another write waits. Two threads may both start a timer, which is harmless. */
    void limit() {
        int count = running.get();
        if (!isLimited && count > 0) {
            isLimited = true;
            check(count, 0);
        }
    }

    private void check(int runningBefore, int extensions) {
        Runnable onTimeout = () -> {
            int count = running.get();
            if (count > 0 && count < runningBefore && extensions < MAX_EXTENSIONS) {
                check(count, extensions + 1);
            } else if (count > 0 && running.getAndSet(-1) > 0) {
                client.context().dispatcher().execute(() -> resume.accept(null));
            }
        };
        timeout = client.context().timer().schedule(onTimeout, client.isRemote() ? PATIENCE : LOCAL_PATIENCE);
    }

    @Override
    public boolean onChainEnded() {
        if (running.decrementAndGet() != 0) {
            return false;
        }
        Scheduler.Cancellable pending = timeout;
        if (pending != null) {
            pending.cancel();
        }
        return true;
    }

    /** Functions that have started together often end together, so an early one waits for a quarter of a round trip. */
    @Override
    public void onDetachedChainEnded(FunctionChain<T> chain, WriteOperation<T, ?> last) {
        Throttle throttle = client.throttle();
        lines.noteEnd(chain);
        if (detached.decrementAndGet() > 0 && throttle != null) {
            Duration delay = Duration.ofNanos(Math.min(throttle.commitNanos() / 4, MAX_WAIT_FOR_OTHERS.toNanos()));
            client.context().timer().schedule(() -> lines.onChange(last), delay);
        } else {
            lines.onChange(last);
        }
    }

    @Override
    public void resume(@Nullable Operation<T, ?> host) {
        resume.accept(host);
    }

    /** Moves the chains that still run into the lines, and returns the batch without their writes. */
    List<WriteOperation<T, ?>> detachSlowChains(List<WriteOperation<T, ?>> batch) {
        if (running.get() == 0) {
            return batch;
        }
        Set<WriteOperation<T, ?>> rest = new LinkedHashSet<>(batch);
        for (FunctionChain<T> chain : chains) {
            if (chain.tryDetach()) {
                detached.incrementAndGet();
                lines.hold(chain);
                chain.writes().forEach(rest::remove);
            }
        }
        return List.copyOf(rest);
    }
}
