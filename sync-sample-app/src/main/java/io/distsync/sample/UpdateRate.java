package io.distsync.sample;

import io.distsync.DistributedSync;
import io.distsync.boot.SyncFlux;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/** Counts the updates of the shared state, from all nodes, in windows of one second. */
@RestController
final class UpdateRate implements AutoCloseable {

    private static final Duration WINDOW = Duration.ofSeconds(1);
    private static final int WINDOWS = 60;

    private final Disposable subscription;
    private volatile List<Long> counts = Collections.nCopies(WINDOWS, 0L);

    UpdateRate(DistributedSync<AppState> state) {
        this.subscription = Flux.defer(() -> laterChanges(state))
                .subscribeOn(Schedulers.boundedElastic()) // The first read waits for the store.
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, WINDOW)) // A reset ends the stream with an error.
                .window(WINDOW)
                .flatMapSequential(Flux::count)
                .scan(
                        counts,
                        (earlier, count) -> Stream.concat(earlier.stream().skip(1), Stream.of(count))
                                .toList())
                .subscribe(latest -> counts = latest);
    }

    /** Omits the current state, with which every subscription starts. */
    private static Flux<?> laterChanges(DistributedSync<AppState> state) {
        Version start = state.versioned().version();
        return SyncFlux.states(state).filter(change -> change.version().isNewerThan(start));
    }

    /** Returns the number of updates in each second of the last minute, oldest first. */
    @GetMapping("/api/rate")
    List<Long> counts() {
        return counts;
    }

    @Override
    public void close() {
        subscription.dispose();
    }
}
