package io.distsync.internal.recipe;

import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.SyncService;
import io.distsync.backend.Subscription;
import io.distsync.config.ConfigChange;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.LiveConfig;
import io.distsync.config.SyncConfig;
import io.distsync.election.Candidacy;
import io.distsync.election.ElectionView;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.event.MemoryReadModel;
import io.distsync.event.Projection;
import io.distsync.job.JobSchedule;
import io.distsync.job.SyncJobs;
import io.distsync.registry.Registration;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.ServiceView;
import io.distsync.registry.SyncRegistry;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.SyncShards;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The {@code close()} methods that end a listener of a recipe. A new recipe with listeners adds its methods here. */
enum ListeningRecipe {
    SERVICE_SUBSCRIPTION,
    REGISTRY,
    STATUS_SUBSCRIPTION,
    CONFIG_SUBSCRIPTION,
    LIVE_CONFIG,
    CONFIG,
    EVENT_SUBSCRIPTION,
    EVENT_STORE,
    PROJECTION,
    ELECTION_VIEW,
    CANDIDACY,
    ELECTIONS,
    SHARD_GROUP,
    SHARDS,
    JOBS;

    private static final ServiceInstance INSTANCE = ServiceInstance.of("orders", "127.0.0.1", 8080);

    /**
     * A recipe with one listener.
     *
     * @param close the method under test
     * @param change makes a second callback due
     * @param resources the objects that the test closes, last first
     */
    record Opened(Runnable close, Runnable change, List<AutoCloseable> resources) {}

    record Event(int number) {}

    /** Opens the recipe with a listener that runs the callback. The first call is due immediately. */
    Opened open(SyncService service, Runnable callback) {
        return switch (this) {
            case SERVICE_SUBSCRIPTION, REGISTRY -> serviceView(service, callback);
            case STATUS_SUBSCRIPTION -> registration(service, callback);
            case CONFIG_SUBSCRIPTION, LIVE_CONFIG, CONFIG -> config(service, callback);
            case EVENT_SUBSCRIPTION, EVENT_STORE -> eventSubscription(service, callback);
            case PROJECTION -> projection(service, callback);
            case ELECTION_VIEW -> electionView(service, callback);
            case CANDIDACY, ELECTIONS -> candidacy(service, callback);
            case SHARD_GROUP, SHARDS -> shardGroup(service, callback);
            case JOBS -> jobs(service, callback);
        };
    }

    private Opened serviceView(SyncService service, Runnable callback) {
        SyncRegistry others = SyncRegistry.using(service);
        Registration registration = others.register(INSTANCE);
        SyncRegistry registry = SyncRegistry.using(service);
        ServiceView view = registry.instances(INSTANCE.service());
        eventually().until(() -> !view.all().isEmpty());
        Subscription subscription = view.onChange((before, after) -> callback.run());
        Runnable change = () -> {
            registration.drain();
            eventually().until(() -> view.available().isEmpty());
        };
        return new Opened(this == REGISTRY ? registry::close : subscription::close, change, List.of(others, registry));
    }

    private static Opened registration(SyncService service, Runnable callback) {
        SyncRegistry registry = SyncRegistry.using(service);
        Registration registration = registry.register(INSTANCE);
        Subscription subscription = registration.onStatus(status -> callback.run());
        return new Opened(subscription::close, registration::close, List.of(registry));
    }

    private Opened config(SyncService service, Runnable callback) {
        SyncConfig config = SyncConfig.builder(service, "shop").build();
        LiveConfig<Map<String, String>> live = config.watch(ConfigSnapshot.empty(List.of()), ConfigSnapshot::values);
        Subscription subscription = live.onChange(values -> callback.run());
        Runnable change = () -> {
            config.write(ConfigChange.of("default", 0).set("limit", "1"));
            eventually().until(() -> !live.get().isEmpty());
        };
        Runnable close = switch (this) {
            case CONFIG -> config::close;
            case LIVE_CONFIG -> live::close;
            default -> subscription::close;
        };
        return new Opened(close, change, List.of(config));
    }

    private Opened eventSubscription(SyncService service, Runnable callback) {
        EventStore<Event> events = storeWithTwoEvents(service);
        Subscription subscription =
                events.subscribe(Version.ABSENT, event -> callback.run(), failure -> callback.run());
        return new Opened(this == EVENT_STORE ? events::close : subscription::close, () -> {}, List.of(events));
    }

    private static Opened projection(SyncService service, Runnable callback) {
        SyncElections elections = SyncElections.using(service);
        EventStore<Event> events = storeWithTwoEvents(service);
        MemoryReadModel<Event, Integer> model = MemoryReadModel.of(() -> 0, (count, event) -> {
            callback.run();
            return count + 1;
        });
        Projection projection = events.projection("count", model).start(elections);
        return new Opened(projection::close, () -> {}, List.of(elections, events));
    }

    private static EventStore<Event> storeWithTwoEvents(SyncService service) {
        EventStore<Event> events =
                EventStore.open(service, "events", EventTypes.of(Event.class).with("event", Event.class));
        events.append("stream", Expected.any(), List.of(new Event(1), new Event(2)));
        return events;
    }

    private static Opened electionView(SyncService service, Runnable callback) {
        SyncElections elections = SyncElections.using(service);
        ElectionView view = elections.observe("importer");
        Subscription subscription = view.onChange(leader -> callback.run());
        Runnable change = () -> {
            elections.join("importer", whenElected(() -> {}));
            eventually().until(() -> view.leader().isPresent());
        };
        return new Opened(subscription::close, change, List.of(elections));
    }

    private Opened candidacy(SyncService service, Runnable callback) {
        SyncElections elections = SyncElections.using(service);
        Candidacy candidacy = elections.join("importer", whenElected(callback));
        return new Opened(
                this == ELECTIONS ? elections::close : candidacy::close, candidacy::resign, List.of(elections));
    }

    private static LeadershipListener whenElected(Runnable callback) {
        return new LeadershipListener() {
            @Override
            public void elected(LeaderTerm term) {
                callback.run();
            }

            @Override
            public void revoked(LeaderTerm term, RevocationReason reason) {}
        };
    }

    /** For shards, the stop timeout takes the place of the shutdown grace. */
    private Opened shardGroup(SyncService service, Runnable callback) {
        SyncShards shards = SyncShards.using(service);
        ShardOptions options =
                ShardOptions.defaults().withSettleTime(Duration.ZERO).withStopTimeout(service.shutdownGrace());
        ShardGroup group = shards.join("tenants", 1, options, new ShardListener() {
            @Override
            public void started(Shard shard) {
                callback.run();
            }

            @Override
            public void run(Shard shard) {
                callback.run();
            }
        });
        return new Opened(this == SHARDS ? shards::close : group::close, () -> {}, List.of(shards));
    }

    /** For jobs, the stop timeout takes the place of the shutdown grace. */
    private static Opened jobs(SyncService service, Runnable callback) {
        SyncJobs jobs =
                SyncJobs.builder(service).stopTimeout(service.shutdownGrace()).build();
        jobs.schedule("report", JobSchedule.fixedRate(Duration.ofHours(1)), run -> callback.run());
        return new Opened(jobs::close, () -> jobs.trigger("report"), List.of(jobs));
    }
}
