package io.distsync.event;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import io.distsync.backend.TopicOptions;
import io.distsync.error.RejectedException;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.internal.concurrent.Futures;
import io.distsync.internal.context.TopicPriority;
import io.distsync.internal.service.RecipeMap;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The projections and event handlers of one event store: their shared records, and the open projections of this node. Thread-safe. */
final class ProjectionRegistry {

    static final TopicOwner OWNER =
            TopicPriority.COORDINATION.declareOwner("projection:", Trait.UNTRACED, Trait.KEPT_ON_RESET);

    private final SyncMap<ProjectionRecord> records;
    private final Scheduler scheduler;
    private final Map<String, Projection> open = new ConcurrentHashMap<>();

    ProjectionRegistry(SyncService service, String store, Scheduler scheduler) {
        this.records = records(service, store);
        this.scheduler = scheduler;
    }

    static SyncMap<ProjectionRecord> records(SyncService service, String store) {
        return service.map(topic(OWNER.topicName(store)));
    }

    static Topic<ProjectionRecord> topic(String name) {
        return Topic.of(name, ProjectionRecord.class)
                .withFunctionsOnAnyThread()
                .withInitial(() -> ProjectionRecord.INITIAL)
                .withRetention(TopicOptions.Retention.changes(Limits.MAX_MUTATIONS));
    }

    synchronized Projection define(ProjectionDefinition<?> definition) {
        for (Projection other : open.values()) {
            if (other.name().equals(definition.name()) || other.key().equals(definition.key())) {
                throw new IllegalArgumentException("projection " + definition + " is already defined"
                        + (other.isHandler() == definition.isHandler()
                                ? ""
                                : "; a projection and an event handler need different names"));
            }
        }
        Projection projection = new Projection(
                definition, new ProjectionControl(definition, records, scheduler), () -> open.remove(definition.key()));
        open.put(definition.key(), projection);
        return projection;
    }

    <E> EventHandler defineHandler(
            EventLog<E> events,
            String name,
            EventHandlerOptions options,
            Function<HandlerStart, SideEffects<E>> model) {
        TimeSource time = events.topic().time();
        HandlerStart start =
                options.start() == null ? events.work().now() : new HandlerStart(options.start(), time.epochMillis());
        SideEffects<E> effects = model.apply(start);
        Projection delivery = define(new ProjectionDefinition<>(events, name, effects, options.processing()));
        if (start.position() != null) {
            delivery.tryStore(effects);
        }
        return delivery.asHandler();
    }

    /** Returns the projections, including those behind event handlers. */
    List<Projection> all() {
        return open.values().stream()
                .sorted(Comparator.comparing(Projection::name))
                .toList();
    }

    List<Projection> projections() {
        return all().stream().filter(each -> !each.isHandler()).toList();
    }

    List<EventHandler> handlers() {
        return all().stream()
                .filter(Projection::isHandler)
                .map(Projection::asHandler)
                .toList();
    }

    boolean remove(String key) {
        if (open.containsKey(key)) {
            throw new IllegalStateException(
                    ProjectionDefinition.describe(key) + " is open; close it on all nodes first");
        }
        return records.remove(key);
    }

    void requireProcessed(Version through) {
        Map<String, ProjectionRecord> all = new TreeMap<>();
        open.keySet().forEach(name -> all.put(name, ProjectionRecord.INITIAL));
        Futures.join(RecipeMap.of(records).readDecodable())
                .entries()
                .forEach(entry -> all.put(entry.key(), entry.value()));
        all.forEach((name, record) -> {
            if (record.needsEventsThrough(through)) {
                throw new RejectedException(ProjectionDefinition.describe(name) + " still needs events up to position "
                        + through + "; it lags, rebuilds, has parked events or keeps its read model in memory");
            }
        });
    }

    /**
     * Refuses to delete a stream if a projection has parked one of its events, or has yet to receive its last event, which
     * typically removes its rows.
     */
    void requireReceived(StoredEvent last) {
        if (last.isTrimmed()) {
            return;
        }
        Map<String, ProjectionRecord> all = new TreeMap<>();
        Futures.join(RecipeMap.of(records).readDecodable())
                .entries()
                .forEach(entry -> all.put(entry.key(), entry.value()));
        open.forEach(
                (name, projection) -> all.merge(name, projection.knownRecord(), ProjectionRecord::withFurtherReport));
        all.forEach((name, record) -> {
            if (record.isBehind(last.position())) {
                throw new RejectedException(ProjectionDefinition.describe(name) + " has not yet received " + last
                        + "; wait for its position with whenProcessed, and then delete the stream");
            }
            record.firstParkedOf(last.stream()).ifPresent(parked -> {
                throw new RejectedException(ProjectionDefinition.describe(name) + " has parked "
                        + Progress.name(parked) + "; call retryParked, and then delete the stream."
                        + " To give up the event, erase it before the retry");
            });
        });
    }

    /** Closes the projections, without waiting for their handlers. */
    void close() {
        all().forEach(Projection::release);
        records.close();
    }
}
