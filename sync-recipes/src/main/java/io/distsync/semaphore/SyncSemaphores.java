package io.distsync.semaphore;

import io.distsync.SyncService;
import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import io.distsync.admin.ResourceKind;
import io.distsync.internal.collection.NamedObjects;
import io.distsync.internal.context.TopicPriority;
import io.distsync.internal.deployment.Disagreements;
import io.distsync.internal.message.Ranges;
import io.distsync.internal.recipe.RecipeBuilder;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.lease.LeaseKeeper;
import io.distsync.internal.recipe.queue.Contender;
import io.distsync.internal.recipe.queue.HoldOptions;
import io.distsync.internal.recipe.queue.LeaseQueues;
import io.distsync.lease.HoldMetrics;
import io.distsync.lease.HoldStatus;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * A factory for cluster-wide semaphores. This class is thread-safe.
 *
 * <pre>{@code
 * SyncSemaphore exports = semaphores.semaphore("exports", 4);
 * exports.withPermit(Duration.ofSeconds(10), permit -> export(order));
 * }</pre>
 *
 * <p>Any non-empty string is a valid name. The store drops a semaphore about a minute after its last use, unless it was resized.
 */
public final class SyncSemaphores implements AutoCloseable {

    /*
     * Threads. The map of semaphores is concurrent. LeaseQueues manages the requests and their threads.
     */

    private static final TopicOwner OWNER =
            TopicPriority.QUEUE.declareOwner("semaphore:", Trait.UNTRACED, Trait.SHARED_METERS);

    /**
     * The maximum number of permits of a semaphore. The limit exists because each request reads the entries of all
     * holders.
     */
    public static final int MAX_PERMITS = 500;

    private final LeaseQueues queues;
    private final UnusedSemaphores unused;
    private final Disagreements disagreements;
    private final String owner;
    private final HoldOptions holdOptions;
    private final TimeSource time;
    private final NamedObjects<Declaration, SyncSemaphore> semaphores = new NamedObjects<>();

    private record Declaration(String name, int permits) {}

    private SyncSemaphores(RecipeRuntime runtime, Builder builder) {
        disagreements = Disagreements.of(runtime.service().backend());
        queues = new LeaseQueues(runtime, "semaphore", null, builder.metrics);
        unused = new UnusedSemaphores(runtime, queues);
        owner = builder.owner;
        time = runtime.time();
        holdOptions = new HoldOptions(builder.lease, null);
    }

    /** Creates semaphores with default settings. The caller closes the semaphores first and then the service. */
    public static SyncSemaphores using(SyncService service) {
        return builder(service).build();
    }

    /** Returns a builder for semaphores on the given service. */
    public static Builder builder(SyncService service) {
        return new Builder(service);
    }

    /**
     * Returns the semaphore with the given name. This method does not contact the store.
     *
     * @param permits the number of permits, from 1 to {@link #MAX_PERMITS}. It applies to the requests of the returned semaphore, unless
     *     {@link SyncSemaphore#resize} has set another one
     * @throws IllegalArgumentException if the name is empty or the number is out of range
     */
    public SyncSemaphore semaphore(String name, int permits) {
        requirePermits(permits, 1);
        return semaphores.get(
                new Declaration(name, permits),
                () -> new SyncSemaphore(
                        queues, unused, queues.openMap(name), name, owner, permits, time, holdOptions, disagreements));
    }

    static void requirePermits(int permits, int min) {
        Ranges.check("permits", permits, min, MAX_PERMITS);
    }

    /**
     * Returns the current holders and waiters of this instance, sorted by semaphore name. This method does not contact
     * the store.
     */
    public List<HoldStatus> status() {
        return queues.status();
    }

    /**
     * Returns the kind {@code semaphores} for a {@link io.distsync.admin.SyncAdmin}. It lists the semaphores of the whole cluster that
     * have this prefix, and offers to release the permits of a holder. This method does not contact the store.
     */
    public ResourceKind inventory() {
        return new SemaphoreInventory(queues);
    }

    /**
     * Fails all waiting requests and waits up to five seconds for the store to remove their entries. Open permits stay
     * valid and are renewed until they are closed. If the service is closed first, they expire and their {@link
     * Permit#onLost} callbacks run.
     */
    @Override
    public void close() {
        unused.close();
        queues.close();
        semaphores.all().forEach(SyncSemaphore::close);
    }

    /** A builder for {@link SyncSemaphores}. */
    public static final class Builder extends RecipeBuilder<Builder> {

        private String owner = "";
        private Duration lease = Duration.ofSeconds(30);
        private HoldMetrics metrics = HoldMetrics.NONE;

        private Builder(SyncService service) {
            super(RecipeRuntime.builder(service, "semaphores").prefix(OWNER.prefix()));
        }

        /** Sets the prefix that turns a semaphore name into a topic name. The default is {@code semaphore:}. */
        public Builder prefix(String value) {
            runtime.prefix(value);
            return this;
        }

        /**
         * Sets the process name that is stored with each request, such as host and process id. The limit is 1,000
         * characters.
         */
        public Builder owner(String value) {
            owner = Contender.checkOwner(value);
            return this;
        }

        /**
         * Sets how long permits stay taken after their holder crashes or loses contact with the store. The default is
         * 30 seconds.
         *
         * @throws IllegalArgumentException if the lease is shorter than 100 ms or longer than a year
         */
        public Builder lease(Duration value) {
            lease = LeaseKeeper.checkLease("the lease", value);
            return this;
        }

        /** Sets the receiver of metrics. By default, no metrics are recorded. */
        public Builder metrics(HoldMetrics value) {
            metrics = Objects.requireNonNull(value, "metrics");
            return this;
        }

        /** Creates the semaphores, which the caller closes before the service. Does not access the store. */
        public SyncSemaphores build() {
            return new SyncSemaphores(runtime.build(), this);
        }
    }
}
