package io.distsync.internal.recipe;

import io.distsync.LeaseOptions;
import io.distsync.MapEntry;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import io.distsync.backend.Lease;
import io.distsync.error.SyncException;
import io.distsync.internal.concurrent.Futures;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.context.TopicPriority;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leased entry with which a node tells other applications which jobs of the default namespace it schedules. */
public final class JobClaims implements AutoCloseable {

    /* Threads. Any thread may call. The monitor guards all state, and is held while a thread waits for the store. */

    private static final Logger log = LoggerFactory.getLogger(JobClaims.class);

    private static final TopicOwner OWNER =
            TopicPriority.COORDINATION.declareOwner("sync.job-claims:", Trait.UNTRACED, Trait.KEPT_ON_RESET);

    private static final Topic<Claim> TOPIC = Topic.of(OWNER.topicName("default"), Claim.class);

    record Claim(String application, List<String> jobs) {}

    private final SyncService service;
    private final String application;
    private final Duration lease;
    private final Supplier<Set<String>> scheduledJobs;
    private final String id = Randomness.uuid().toString();
    private final Scheduler scheduler = Scheduler.threaded("distsync-job-claims");
    private volatile @Nullable SyncMap<Claim> map;
    private volatile boolean closed;
    private Set<String> claimed = Set.of();

    /** @param scheduledJobs returns the jobs of this node, without I/O */
    public JobClaims(SyncService service, String application, Duration lease, Supplier<Set<String>> scheduledJobs) {
        this.service = service;
        this.application = application;
        this.lease = lease;
        this.scheduledJobs = scheduledJobs;
    }

    /**
     * Stores the claim if the jobs have changed, and describes an older claim of another application to one of the added jobs. Returns
     * nothing if the store fails.
     */
    public synchronized Optional<String> claim() {
        Set<String> jobs = scheduledJobs.get();
        if (closed || jobs.equals(claimed) || service.status().backend().unreachableSince() != null) {
            return Optional.empty();
        }
        try {
            Version own = map().put(id, new Claim(application, List.copyOf(jobs)), LeaseOptions.lease(id, lease))
                    .version();
            List<MapEntry<Claim>> all = Futures.join(map().readAllAsync("")).entries();
            Set<String> known = claimed;
            claimed = jobs;
            return all.stream()
                    .filter(entry -> own.isNewerThan(entry.versioned().version()))
                    .map(MapEntry::value)
                    .filter(other -> !other.application().equals(application))
                    .flatMap(other -> other.jobs().stream()
                            .filter(job -> jobs.contains(job) && !known.contains(job))
                            .map(job -> "application '" + Text.quote(other.application()) + "' schedules job '"
                                    + Text.quote(job) + "' too"))
                    .findFirst();
        } catch (SyncException e) {
            log.debug("Failed to claim the jobs", e);
            return Optional.empty();
        }
    }

    /** Keeps the claim alive and current from now on. A node that runs its jobs only reports a conflict. */
    public void renewPeriodically() {
        scheduler.schedule(
                () -> {
                    renewPeriodically();
                    renew();
                },
                lease.dividedBy(3));
    }

    private synchronized void renew() {
        try {
            if (!closed
                    && !claimed.isEmpty()
                    && !map().keepAlive(List.of(new Lease(TOPIC.name(), id, id)))
                            .isEmpty()) {
                claimed = Set.of();
            }
        } catch (SyncException e) {
            log.debug("Failed to renew the claim of the jobs", e);
        }
        claim().ifPresent(conflict -> LogEvent.JOBS_SHARED
                .on(log)
                .log("Each due time runs in only one application, because {}. Set sync.jobs.namespace", conflict));
    }

    private SyncMap<Claim> map() {
        SyncMap<Claim> open = map == null ? service.map(TOPIC) : map;
        map = open;
        return open;
    }

    /** Removes the claim, so that a renamed application can start at once. */
    @Override
    public void close() {
        closed = true;
        scheduler.close();
        SyncMap<Claim> open = map;
        if (open != null && !service.isClosed()) {
            CompletableFuture<?> removed = open.removeAsync(id);
            if (service.status().backend().unreachableSince() == null) {
                CloseAwaiter.await(removed.exceptionally(failure -> null));
            }
            open.close();
        }
    }
}
