package io.distsync.event;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import io.distsync.backend.TopicOptions;
import io.distsync.error.RejectedException;
import io.distsync.internal.message.Text;
import io.distsync.time.Scheduler;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** The projections of one event store: their shared records, and the open projections of this node. Thread-safe. */
final class ProjectionRegistry {

    private static final TopicOwner OWNER = TopicOwner.declare("projection:", Trait.UNTRACED, Trait.KEPT_ON_RESET);

    private final SyncMap<ProjectionRecord> records;
    private final Scheduler scheduler;
    private final Map<String, Projection> open = new ConcurrentHashMap<>();

    ProjectionRegistry(SyncService service, String store, Scheduler scheduler) {
        this.records = records(service, store);
        this.scheduler = scheduler;
    }

    static SyncMap<ProjectionRecord> records(SyncService service, String store) {
        return service.map(Topic.of(OWNER.topicName(store), ProjectionRecord.class)
                .withInitial(() -> ProjectionRecord.INITIAL)
                .withRetention(TopicOptions.Retention.changes(Limits.MAX_MUTATIONS)));
    }

    Projection define(ProjectionDefinition<?> definition) {
        Projection projection = new Projection(
                definition,
                new ProjectionControl(definition, records, scheduler),
                () -> open.remove(definition.name()));
        if (open.putIfAbsent(definition.name(), projection) != null) {
            throw new IllegalArgumentException("projection " + definition + " is already defined");
        }
        return projection;
    }

    List<Projection> all() {
        return List.copyOf(new TreeMap<>(open).values());
    }

    boolean remove(String name) {
        if (open.containsKey(name)) {
            throw new IllegalStateException(
                    "projection '" + Text.quote(name) + "' is open; close it on all nodes first");
        }
        return records.remove(name);
    }

    void requireProcessed(Version through) {
        Map<String, ProjectionRecord> all = new TreeMap<>();
        open.keySet().forEach(name -> all.put(name, ProjectionRecord.INITIAL));
        Futures.join(records.readAllAsync("")).entries().forEach(entry -> all.put(entry.key(), entry.value()));
        all.forEach((name, record) -> {
            if (record.needsEventsThrough(through)) {
                throw new RejectedException("projection '" + Text.quote(name) + "' still needs events up to position "
                        + through + "; it lags, rebuilds, has parked events or keeps its read model in memory");
            }
        });
    }

    /** Refuses to delete a stream whose last event, which typically removes its rows, a projection has yet to receive. */
    void requireReceived(StoredEvent last) {
        if (last.isTrimmed()) {
            return;
        }
        Map<String, ProjectionRecord> all = new TreeMap<>();
        Futures.join(records.readAllAsync("")).entries().forEach(entry -> all.put(entry.key(), entry.value()));
        open.forEach(
                (name, projection) -> all.merge(name, projection.knownRecord(), ProjectionRecord::withFurtherReport));
        all.forEach((name, record) -> {
            if (record.isBehind(last.position())) {
                throw new RejectedException("projection '" + Text.quote(name) + "' has not yet received " + last
                        + "; wait for its position with Projection.whenProcessed, and then delete the stream");
            }
        });
    }

    /** Closes the projections, without waiting for their handlers. */
    void close() {
        all().forEach(Projection::release);
        records.close();
    }
}
