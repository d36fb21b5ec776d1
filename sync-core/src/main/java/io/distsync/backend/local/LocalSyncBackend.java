package io.distsync.backend.local;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.support.Follower;
import io.distsync.backend.support.TopicStore;
import io.distsync.error.ServiceClosedException;
import io.distsync.error.SyncException;
import io.distsync.log.Text;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A backend that keeps all topics in the memory of this process, so its data ends with the process. It never serialises
 * payloads, and every stage that it returns is already complete.
 *
 * <p>Several services may share one backend. They then behave like nodes on one store.
 */
public final class LocalSyncBackend implements SyncBackend {

    /*
     * Threads. Each operation runs on the calling thread, under the monitor of its LocalTopic. The scheduler sweeps
     * `timedTopics`, the topics with leases, a retention age or an idle time, as long as any exist. No thread holds two
     * topic monitors at once.
     */

    private final TimeSource time;
    private final Scheduler scheduler;
    private final Duration sweepInterval;
    private final BackendInfo info;
    private final ConcurrentHashMap<String, LocalTopic> topics = new ConcurrentHashMap<>();
    private final Map<String, LocalTopic> timedTopics = new ConcurrentHashMap<>();
    private final Set<Follower> followers = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean sweeping = new AtomicBoolean();

    /** The highest epoch of any dropped topic, or 0. A recreated topic needs a higher epoch. */
    private final AtomicLong droppedEpoch = new AtomicLong();

    private volatile boolean closed;

    private LocalSyncBackend(Builder builder) {
        time = builder.time;
        scheduler = Scheduler.givenOrThreaded(builder.scheduler, "distsync-local-sweeper");
        sweepInterval = builder.sweepInterval;
        info = new BackendInfo(
                "local", false, builder.maxPayloadBytes, null, Map.of("durability", "none: memory of this process"));
    }

    /** Creates a backend with the default settings. */
    public static LocalSyncBackend create() {
        return builder().build();
    }

    public static Builder builder() {
        return new Builder();
    }

    @Override
    public CompletionStage<Page> read(String topic, Selection selection) {
        return callIfOpen(() -> existing(topic, new Page(Version.ABSENT, List.of(), false), it -> it.read(selection)));
    }

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        checkPayloadSize(commit);
        if (closed) {
            return closed();
        }
        try {
            return CompletableFuture.completedFuture(apply(commit));
        } catch (SyncException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    @Deprecated
    @SuppressWarnings({"deprecation", "InlineMeSuggester"}) // implements a deprecated SPI method
    public Version foresee(Version head, Commit commit, int mutation) {
        return TopicStore.foresee(head, commit, mutation);
    }

    @Override
    public CompletionStage<History> history(String topic, Version after, int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("limit of a history page must be positive, but is " + limit);
        }
        return callIfOpen(() -> existing(topic, historyOfAbsentTopic(after), it -> it.history(after, limit)));
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        if (closed) {
            throw new ServiceClosedException("the backend is closed; topic '" + topic + "' cannot be followed");
        }
        Follower follower = new Follower(
                topic,
                after,
                scope,
                listener,
                selection -> read(topic, selection),
                (position, limit) -> history(topic, position, limit),
                scheduler);
        inTopic(topic, it -> {
            it.add(follower, scope);
            return it;
        });
        followers.add(follower);
        if (closed) {
            follower.close(); // a concurrent close() may have missed this follower
        }
        follower.start();
        follower.connected();
        return () -> {
            followers.remove(follower);
            existing(topic, false, it -> {
                it.remove(follower, scope);
                return it.dropIfUnused() && topics.remove(topic, it);
            });
            follower.close();
        };
    }

    @Override
    public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
        return callIfOpen(() -> {
            List<Lease> gone = new ArrayList<>();
            for (Lease lease : leases) {
                if (!existing(lease.topic(), false, it -> it.keepAlive(lease.key(), lease.id()))) {
                    gone.add(lease);
                }
            }
            return gone;
        });
    }

    /**
     * Deletes all entries and fences of the topics whose names match the filter. Subscriptions receive the deletions,
     * and versions keep increasing. Tests can use this method to empty the store without creating a new service.
     */
    public void clear(Predicate<String> names) {
        topics.forEach((name, topic) -> {
            if (names.test(name)) {
                synchronized (topic) {
                    topic.clear();
                }
            }
        });
    }

    @Override
    public BackendInfo info() {
        return info;
    }

    @Override
    public void close() {
        closed = true;
        scheduler.close();
        followers.forEach(Follower::close);
        followers.clear();
    }

    // --- topics -----------------------------------------------------------------------------------------------------

    private CommitResult apply(Commit commit) {
        while (true) {
            LocalTopic topic = topic(commit.topic());
            boolean needsSweeps;
            CommitResult result;
            synchronized (topic) {
                if (topic.isDropped()) {
                    continue;
                }
                result = topic.commit(commit);
                needsSweeps = topic.dependsOnTime() && topic.setRegisteredForSweeps(true);
            }
            if (needsSweeps) {
                startSweeping(commit.topic(), topic);
            }
            return result;
        }
    }

    /** Applies the function under the topic's monitor. Creates the topic if necessary. */
    private <R> R inTopic(String name, Function<LocalTopic, R> work) {
        while (true) {
            LocalTopic topic = topic(name);
            synchronized (topic) {
                if (!topic.isDropped()) {
                    return work.apply(topic);
                }
            }
        }
    }

    /** Applies the function under the topic's monitor, or returns the fallback if the topic does not exist. */
    private <R> R existing(String name, R fallback, Function<LocalTopic, R> work) {
        LocalTopic topic = topics.get(name);
        if (topic == null) {
            Limits.checkTopic(name);
            return fallback;
        }
        synchronized (topic) {
            return topic.isDropped() ? fallback : work.apply(topic);
        }
    }

    private LocalTopic topic(String name) {
        LocalTopic existing = topics.get(name);
        if (existing != null) {
            return existing;
        }
        Limits.checkTopic(name);
        return topics.computeIfAbsent(name, absent -> {
            long dropped = droppedEpoch.get();
            long epoch = Math.max(time.epochMillis(), dropped + 1);
            return new LocalTopic(absent, epoch, dropped == 0 ? Version.ABSENT : new Version(epoch, 0, 0), time);
        });
    }

    private static History historyOfAbsentTopic(Version after) {
        return after.isAbsent()
                ? new History.Changes(List.of(), Version.ABSENT)
                : new History.Gone(Version.ABSENT, Version.ABSENT);
    }

    private void checkPayloadSize(Commit commit) {
        List<Mutation> mutations = commit.mutations();
        long knownBytes = 0;
        for (int i = 0; i < mutations.size(); i++) {
            Payload payload = mutations.get(i).payload();
            knownBytes += payload == null ? 0 : Math.max(0, payload.knownSize());
        }
        if (knownBytes > info.maxPayloadBytes()) {
            throw new IllegalArgumentException("payloads of a commit may have at most " + info.maxPayloadBytes()
                    + " bytes, but this one for topic '" + commit.topic() + "' has " + knownBytes);
        }
    }

    private <R> CompletionStage<R> callIfOpen(Supplier<R> work) {
        if (closed) {
            return closed();
        }
        try {
            return CompletableFuture.completedFuture(work.get());
        } catch (SyncException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static <R> CompletionStage<R> closed() {
        return CompletableFuture.failedFuture(new ServiceClosedException("the backend is closed"));
    }

    // --- sweeping ---------------------------------------------------------------------------------------------------

    private void startSweeping(String name, LocalTopic topic) {
        timedTopics.put(name, topic);
        scheduleSweep();
    }

    private void scheduleSweep() {
        if (!closed && !timedTopics.isEmpty() && sweeping.compareAndSet(false, true)) {
            scheduler.schedule(this::sweep, sweepInterval);
        }
    }

    private void sweep() {
        timedTopics.forEach(this::sweep);
        sweeping.set(false);
        scheduleSweep();
    }

    /** Sweeps a topic in bounded steps and releases the monitor between them, so that other operations can proceed. */
    private void sweep(String name, LocalTopic topic) {
        boolean more = true;
        while (more && !closed) {
            synchronized (topic) {
                more = topic.sweep();
            }
        }
        synchronized (topic) {
            if (topic.dropIfIdle()) {
                droppedEpoch.accumulateAndGet(topic.head().epoch(), Math::max);
                topics.remove(name, topic);
            }
            if (topic.isDropped() || !topic.dependsOnTime()) {
                topic.setRegisteredForSweeps(false);
                timedTopics.remove(name, topic);
            }
        }
    }

    /** A builder for a {@link LocalSyncBackend}. */
    public static final class Builder {

        private TimeSource time = TimeSource.system();
        private @Nullable Scheduler scheduler;
        private Duration sweepInterval = Duration.ofMillis(500);
        private int maxPayloadBytes = Limits.DEFAULT_MAX_PAYLOAD_BYTES;

        private Builder() {}

        /** Sets the clock of the store. The default is the system clock. */
        public Builder time(TimeSource value) {
            time = Objects.requireNonNull(value, "time");
            return this;
        }

        /** Sets the scheduler for sweeps, which the caller must close. By default, the backend uses its own thread. */
        public Builder scheduler(Scheduler value) {
            scheduler = Objects.requireNonNull(value, "scheduler");
            return this;
        }

        /**
         * Sets the interval between sweeps, from 1 ms to 1 hour. The default is 500 ms. An entry expires at most two
         * intervals after its deadline.
         */
        public Builder sweep(Duration interval) {
            if (interval.compareTo(Duration.ofMillis(1)) < 0 || interval.compareTo(Duration.ofHours(1)) > 0) {
                throw new IllegalArgumentException("sweep must be from 1 ms to 1 hour, but is " + Text.of(interval));
            }
            sweepInterval = interval;
            return this;
        }

        /** Sets the maximum total size of the payloads in one commit. Only payloads that are already bytes count. */
        public Builder maxPayloadBytes(int value) {
            if (value < 1) {
                throw new IllegalArgumentException("maxPayloadBytes must be positive, but is " + value);
            }
            maxPayloadBytes = value;
            return this;
        }

        public LocalSyncBackend build() {
            return new LocalSyncBackend(this);
        }
    }
}
