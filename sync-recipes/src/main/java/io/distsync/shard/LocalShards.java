package io.distsync.shard;

import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.Timers;
import io.distsync.internal.recipe.lease.LeasedEntry;
import io.distsync.shard.OwnershipRule.Ownership;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shards of one member, each from its confirmed acquisition until its work has ended or its hand-over has timed
 * out. A shard is revoked before it leaves this set, and only then does {@link OwnershipRule} release it.
 */
final class LocalShards {

    /* Threads. The group's mailbox makes all changes. Any thread may call get(), active() and isEmpty(). */

    private static final Logger log = LoggerFactory.getLogger(LocalShards.class);
    private static final Backoff RESTART_BACKOFF = new Backoff(Duration.ofMillis(200), Duration.ofMinutes(1));
    private static final Duration FAILURE_MEMORY = RESTART_BACKOFF.max().multipliedBy(2);

    private final LocalShard.Host host;
    private final Mailbox mailbox;
    private final Timers timers;
    private final Duration stopTimeout;
    private final Runnable onChange;

    private final Map<Integer, LocalShard> shards = new ConcurrentHashMap<>();
    private final Map<LocalShard, Scheduler.Cancellable> deadlines = new HashMap<>();
    private final Map<Integer, Failure> lastFailures = new HashMap<>();
    private final Set<Integer> backingOff = new HashSet<>();

    private boolean closing;

    private record Failure(int retry, long atNanos) {}

    private volatile boolean leaving;

    LocalShards(RecipeRuntime runtime, GroupView view, GroupSettings settings, Runnable onChange) {
        this.mailbox = view.mailbox();
        this.timers = new Timers(mailbox, runtime.scheduler());
        this.stopTimeout = settings.options().stopTimeout();
        this.onChange = onChange;
        this.host = new LocalShard.Host(
                runtime,
                view.name(),
                settings.member().count(),
                settings.fences(),
                settings.listener(),
                () -> leaving,
                shard -> mailbox.post(() -> fail(shard)),
                shard -> mailbox.post(() -> remove(shard)));
    }

    /** Keeps a shard that is starting from running. Any thread may call this method. */
    void markLeaving() {
        leaving = true;
    }

    @Nullable
    LocalShard get(int index) {
        return shards.get(index);
    }

    List<LocalShard> active() {
        return shards.values().stream()
                .filter(Shard::isActive)
                .sorted(Comparator.comparingInt(Shard::index))
                .toList();
    }

    boolean isEmpty() {
        return shards.isEmpty();
    }

    Map<Integer, Ownership> ownerships() {
        return shards.values().stream().collect(Collectors.toMap(Shard::index, LocalShard::ownership));
    }

    Set<Integer> backingOff() {
        return Collections.unmodifiableSet(backingOff);
    }

    /** Raises the fences of newly acquired shards, and then starts the shards. */
    void start(Map<Integer, Ownership> ownerships, LeasedEntry<StoredGroupEntry> lease) {
        List<LocalShard> batch = ownerships.entrySet().stream()
                .map(owned -> new LocalShard(host, owned.getKey(), owned.getValue(), lease))
                .toList();
        batch.forEach(shard -> shards.put(shard.index(), shard));
        var unused = host.fences()
                .raise(batch)
                .whenComplete((done, failure) -> mailbox.post(() -> onFenced(batch, failure)));
    }

    private void onFenced(List<LocalShard> batch, @Nullable Throwable failure) {
        if (failure == null) {
            batch.forEach(LocalShard::start);
        } else if (batch.stream().anyMatch(Shard::isValid)) {
            LogEvent.SHARDS_FENCE_FAILED
                    .on(log)
                    .setCause(failure)
                    .log(
                            "Shard group '{}': cannot raise the fences of {} shards; retrying",
                            host.group(),
                            batch.size());
            batch.forEach(this::fail);
        }
    }

    void stopAll(StopReason reason) {
        shards.values().forEach(shard -> beginStop(shard, reason));
    }

    void stop(int index, StopReason reason) {
        beginStop(Objects.requireNonNull(shards.get(index)), reason);
    }

    /** From now on, a shard stays until its work has ended. The stop timeout only revokes it. */
    void beginClose() {
        closing = true;
    }

    /** Revokes all shards without waiting for their work. */
    void abandon() {
        stopAll(StopReason.LOST);
        timers.cancelAll();
    }

    private boolean beginStop(LocalShard shard, StopReason reason) {
        if (reason == StopReason.LOST) {
            shard.revoke();
        }
        boolean begun = shard.stop(reason, stopTimeout);
        if (begun) {
            deadlines.put(shard, timers.schedule(stopTimeout, () -> onStopTimeout(shard)));
        }
        return begun;
    }

    private void fail(LocalShard shard) {
        if (beginStop(shard, StopReason.FAILED)) {
            backingOff.add(shard.index());
            timers.schedule(RESTART_BACKOFF.delay(nextRetry(shard.index())), () -> {
                backingOff.remove(shard.index());
                onChange.run();
            });
        }
    }

    private int nextRetry(int index) {
        long now = host.runtime().time().nanos();
        Failure last = lastFailures.get(index);
        int retry = last == null || now - last.atNanos() > FAILURE_MEMORY.toNanos() ? 0 : last.retry() + 1;
        lastFailures.put(index, new Failure(retry, now));
        return retry;
    }

    private void onStopTimeout(LocalShard shard) {
        LogEvent.SHARDS_STOP_TIMED_OUT
                .on(log)
                .log(
                        "Shard group '{}': shard {} did not stop within {}; {}",
                        host.group(),
                        shard.index(),
                        Text.of(stopTimeout),
                        closing ? "keeping it until its work ends" : "releasing it");
        if (closing) {
            shard.revoke();
        } else {
            remove(shard);
        }
    }

    private void remove(LocalShard shard) {
        Scheduler.Cancellable deadline = deadlines.remove(shard);
        if (deadline != null) {
            deadline.cancel();
            shard.revoke();
            shards.remove(shard.index());
            onChange.run();
        }
    }
}
