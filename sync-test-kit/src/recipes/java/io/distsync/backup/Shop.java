package io.distsync.backup;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.config.SyncConfig;
import io.distsync.counter.SyncCounters;
import io.distsync.election.SyncElections;
import io.distsync.event.Accounts;
import io.distsync.event.Aggregates;
import io.distsync.event.EventHandler;
import io.distsync.event.EventHandlerOptions;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.MapReadModel;
import io.distsync.event.Projection;
import io.distsync.job.JobOptions;
import io.distsync.job.JobSchedule;
import io.distsync.job.JobTask;
import io.distsync.job.SyncJobs;
import io.distsync.lock.SyncLocks;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.SyncShards;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.function.Consumer;

/** One node of an application that uses the recipes whose state a backup holds. */
final class Shop implements AutoCloseable {

    static final Topic<String> STATE = Topic.of("state", String.class);
    static final Topic<String> PRICES = Topic.of("prices", String.class);

    private static final JobSchedule RARELY =
            JobSchedule.fixedDelay(Duration.ofDays(1)).withInitialDelay(Duration.ofDays(1));

    final SyncService service;
    final SyncLocks locks;
    final SyncCounters counters;
    final SyncElections elections;
    final SyncShards shards;
    final SyncJobs jobs;
    final SyncConfig config;
    final EventStore<Accounts.Event> events;
    final Aggregates<Long, Long, Accounts.Event> accounts;
    final MapReadModel<Accounts.Event, Long> sum;

    Shop(SyncService.Builder settings) {
        service = settings.timeout(Duration.ofSeconds(40)).build();
        locks = SyncLocks.using(service);
        counters = SyncCounters.using(service);
        elections = SyncElections.builder(service).build();
        shards = SyncShards.builder(service)
                .defaults(ShardOptions.defaults().withSettleTime(Duration.ZERO))
                .build();
        jobs = SyncJobs.using(service);
        config = SyncConfig.builder(service, "shop").build();
        events = EventStore.open(service, "accounts", Accounts.TYPES);
        accounts = events.aggregates(Accounts.BALANCE.withSnapshots(Long.class, "v1", 1_000));
        sum = Accounts.sum(service, "sum", Accounts.Event::amount);
    }

    Projection startProjection() {
        return events.projection("sum", sum).start(elections);
    }

    EventHandler startHandler(Consumer<Long> amounts) {
        return events.blockingHandler(
                        "mail",
                        EventHandlerOptions.fromBeginning(),
                        (event, run) -> amounts.accept(event.data().amount()))
                .start(elections);
    }

    void schedule(String job, JobTask task) {
        jobs.schedule(job, RARELY, JobOptions.defaults().withRetryDelay(Duration.ofMillis(10)), task);
    }

    Version book(String stream, long amount) {
        return events.append(stream, Expected.any(), Accounts.booked(amount)).position();
    }

    @Override
    public void close() {
        jobs.close();
        shards.close();
        events.close();
        elections.close();
        config.close();
        counters.close();
        locks.close();
        service.close();
    }
}
