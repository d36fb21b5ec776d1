package io.distsync.cache;

import io.distsync.backend.CacheStore;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A store with the stripes of Redis. It accepts each write at one position, and the test supplies reads and the feed. */
final class ManualStore implements CacheStore {

    static final long POSITION = 10;

    final List<CompletableFuture<Reply>> reads = new CopyOnWriteArrayList<>();
    volatile Supplier<CompletableFuture<Reply>> nextRead =
            () -> CompletableFuture.completedFuture(new Reply(POSITION, true, 1, false, Duration.ZERO, null));
    volatile byte @Nullable [] lastValue;
    private volatile @Nullable Listener listener;

    Listener feed() {
        return Objects.requireNonNull(listener);
    }

    IntStream allStripes() {
        return IntStream.range(0, stripes());
    }

    void enter(State state) {
        allStripes().forEach(stripe -> feed().onState(stripe, state, Duration.ZERO));
    }

    @Override
    public int stripes() {
        return 256;
    }

    @Override
    public boolean holdsValues() {
        return true;
    }

    @Override
    public void start(Listener started) {
        listener = started;
        enter(State.CONNECTED);
    }

    @Override
    public CompletionStage<Reply> read(Address key, @Nullable Claim claim) {
        CompletableFuture<Reply> reply = nextRead.get();
        reads.add(reply);
        return reply;
    }

    @Override
    public CompletionStage<Reply> hold(Address key, long token, Duration time) {
        return accepted();
    }

    @Override
    public CompletionStage<Reply> fill(Address key, Fill fill) {
        return accepted();
    }

    @Override
    public CompletionStage<Reply> put(Address key, byte[] value, Duration timeToLive) {
        lastValue = value;
        return accepted();
    }

    @Override
    public CompletionStage<Reply> evict(List<Address> keys, Duration settlingTime) {
        return accepted();
    }

    @Override
    public CompletionStage<Reply> clear(String cache, int stripe, Duration settlingTime) {
        return accepted();
    }

    private static CompletionStage<Reply> accepted() {
        return CompletableFuture.completedFuture(new Reply(POSITION, true));
    }

    @Override
    public void close() {}
}
