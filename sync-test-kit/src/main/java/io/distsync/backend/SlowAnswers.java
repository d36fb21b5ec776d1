package io.distsync.backend;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** A backend that executes each request immediately and delays the reply. */
public final class SlowAnswers extends ForwardingSyncBackend {

    private volatile Duration delay = Duration.ZERO;

    public SlowAnswers(SyncBackend backend) {
        super(backend);
    }

    /** Sets the delay of all later replies. */
    public void delay(Duration value) {
        delay = value;
    }

    @Override
    public CompletionStage<Page> read(String topic, Selection selection) {
        return delayed(super.read(topic, selection));
    }

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        return delayed(super.commit(commit));
    }

    @Override
    public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
        return delayed(super.keepAlive(leases));
    }

    @Override
    public CompletionStage<Optional<Instant>> readClock() {
        return delayed(super.readClock());
    }

    private <A> CompletionStage<A> delayed(CompletionStage<A> reply) {
        Duration currentDelay = delay;
        return currentDelay.isZero()
                ? reply
                : reply.whenCompleteAsync(
                        (value, failure) -> {},
                        CompletableFuture.delayedExecutor(currentDelay.toNanos(), TimeUnit.NANOSECONDS));
    }
}
