package io.distsync.counter;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.TopicOwner.Trait;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.collection.NamedObjects;
import io.distsync.internal.context.TopicPriority;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.internal.recipe.RecipeBuilder;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.lease.LeaseKeeper;
import io.distsync.internal.text.TopicName;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Provides cluster-wide counters of past events ({@link SyncCounter}) and of current activity ({@link LeasedCounter}).
 * A name is any non-empty string.
 */
public final class SyncCounters implements AutoCloseable {

    /* Threads. Any thread may access the concurrent maps. The scheduler runs the timers of leased counters. */

    /** The part of a leased counter's topic name between the prefix and the counter name. */
    private static final String LEASED = "leased:";

    private static final String DEFAULT_PREFIX = "counter:";

    static {
        // Only leased counters write in the background. The application makes each write to a plain counter.
        TopicPriority.COORDINATION.declareOwner(DEFAULT_PREFIX + LEASED, Trait.UNTRACED);
    }

    private final RecipeRuntime runtime;
    private final LeasedCounter.Settings settings;
    private volatile boolean closed;
    private final NamedObjects<String, SyncCounter> counters = new NamedObjects<>();
    private final ConcurrentHashMap<String, LeasedCounter> leased = new ConcurrentHashMap<>();

    private SyncCounters(RecipeRuntime runtime, Builder builder) {
        this.runtime = runtime;
        settings = new LeasedCounter.Settings(builder.lease, builder.interval);
    }

    /** Creates counters with default settings. The caller closes the counters first and then the service. */
    public static SyncCounters using(SyncService service) {
        return builder(service).build();
    }

    /** Returns a builder for counters that use the service. */
    public static Builder builder(SyncService service) {
        return new Builder(service);
    }

    /**
     * Returns the counter with the given name. Does not access the store.
     *
     * @throws IllegalArgumentException if the name is empty
     */
    public SyncCounter counter(String name) {
        return counters.get(
                name, () -> new SyncCounter(name, runtime.service().map(Topic.of(topicOf(name), Long.class))));
    }

    /** Returns the topic name, with a digest if it would otherwise collide with the topic of a leased counter. */
    private String topicOf(String name) {
        String prefix = runtime.prefix();
        return name.startsWith(LEASED) ? TopicName.withDigest(prefix, name) : TopicName.of(prefix, name);
    }

    /**
     * Returns the leased counter with the given name and subscribes this node to it. It is independent of the {@link
     * #counter} with the same name. After its {@code close()}, this method opens a new one.
     *
     * @throws IllegalArgumentException if the name is empty
     * @throws ServiceClosedException if the counters are closed
     */
    public LeasedCounter leased(String name) {
        requireOpen(name);
        LeasedCounter counter = leased.computeIfAbsent(
                name,
                same -> new LeasedCounter(
                        name,
                        runtime.service().map(Topic.of(TopicName.of(runtime.prefix() + LEASED, name), Long.class)),
                        runtime,
                        settings,
                        finished -> leased.remove(name, finished)));
        if (closed) { // A concurrent close() may have missed the counter.
            counter.close();
            requireOpen(name);
        }
        return counter;
    }

    private void requireOpen(String name) {
        if (closed) {
            throw new ServiceClosedException("the counters are closed; '" + Text.printable(name) + "' was not opened");
        }
    }

    /** Removes this node's shares from all leased counters. Waits at most five seconds for the store. */
    @Override
    public void close() {
        closed = true;
        CloseAwaiter.await(CloseAwaiter.all(leased.values().stream().map(LeasedCounter::startClose)));
        leased.values().forEach(LeasedCounter::finishClose);
        counters.all().forEach(SyncCounter::close);
        runtime.close();
    }

    /** A builder for {@link SyncCounters}. */
    public static final class Builder extends RecipeBuilder<Builder> {

        private Duration lease = Duration.ofSeconds(15);
        private Duration interval = Duration.ofMillis(100);

        private Builder(SyncService service) {
            super(RecipeRuntime.builder(service, "counters").prefix(DEFAULT_PREFIX));
        }

        /** Sets the prefix of the topic names. The default is {@code counter:}. */
        public Builder prefix(String value) {
            runtime.prefix(value);
            return this;
        }

        /**
         * Sets how long the shares of a crashed process still count. The default is 15 seconds.
         *
         * @throws IllegalArgumentException if the lease is shorter than 100 ms or longer than a year
         */
        public Builder lease(Duration value) {
            lease = LeaseKeeper.checkLease("the lease", value);
            return this;
        }

        /**
         * Sets how long a leased counter collects changes before it writes them. The default is 100 milliseconds.
         * Changes that cancel out within the interval cause no write.
         *
         * @throws IllegalArgumentException if the interval is negative or longer than a minute
         */
        public Builder interval(Duration value) {
            if (value.isNegative() || value.compareTo(Duration.ofMinutes(1)) > 0) {
                throw new IllegalArgumentException("the interval must be from 0 to a minute, but is " + Text.of(value));
            }
            interval = value;
            return this;
        }

        /** Creates the counters, which the caller closes before the service. Does not access the store. */
        public SyncCounters build() {
            return new SyncCounters(runtime.build(), this);
        }
    }
}
