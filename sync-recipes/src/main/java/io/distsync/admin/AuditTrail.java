package io.distsync.admin;

import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.TopicOwner;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.error.SyncException;
import io.distsync.internal.context.TopicPriority;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.internal.service.RecipeMap;
import io.distsync.version.Limits;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The latest actions of the cluster. The key of a record is its number, and each new record deletes the oldest one. */
final class AuditTrail implements ResourceKind {

    static final int CAPACITY = 1_000;

    private static final Logger log = LoggerFactory.getLogger(AuditTrail.class);
    private static final TopicOwner OWNER =
            TopicPriority.COORDINATION.declareOwner("sync.audit:", TopicOwner.Trait.UNTRACED);
    private static final Topic<AuditRecord> TOPIC = Topic.of(OWNER.topicName("actions"), AuditRecord.class)
            .withRetention(TopicOptions.Retention.changes(Limits.MAX_MUTATIONS));

    private final SyncService service;
    private final StoreAccess access;
    private final String node;

    AuditTrail(SyncService service, String node) {
        this.service = service;
        this.access = new StoreAccess(service);
        this.node = node;
    }

    /** Runs the work between the two writes of its record. */
    void record(Action action, @Nullable String owner, String actor, String reason, Runnable work) {
        long now = RecipeMap.of(records()).time().epochMillis();
        AuditRecord started = AuditRecord.started(now, node, action, owner, actor, reason);
        String key = store(null, started);
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            end(key, started.failed(e));
            throw e;
        }
        end(key, started.applied());
    }

    private void end(@Nullable String key, AuditRecord ended) {
        LogEvent.ADMIN_ACTION.on(log).log("Action {}", ended.describe());
        if (key != null || ended.problem() == null) { // An action that succeeded may have repaired the store.
            store(key, ended);
        }
    }

    /** Replaces the record with the key, or appends one. Returns its key, or {@code null} if the write failed. */
    private @Nullable String store(@Nullable String key, AuditRecord record) {
        try {
            access.requireRoom(TOPIC.name());
            if (key == null) {
                return append(record);
            }
            records().commit(commit -> commit.expectExists(key).put(key, record));
            return key;
        } catch (SyncException e) {
            LogEvent.ADMIN_AUDIT_FAILED
                    .on(log)
                    .log("Could not audit the action {}: {}", record.describe(), e.toString());
            return null;
        }
    }

    /** Each repetition follows the append of another operator, so the loop ends. */
    private String append(AuditRecord record) {
        while (true) {
            List<MapEntry<AuditRecord>> last =
                    records().read(Selection.last("", 1)).entries();
            long number = last.isEmpty() ? 1 : Long.parseLong(last.get(0).key()) + 1;
            String key = key(number);
            if (records()
                    .commit(commit -> commit.expectAbsent(key).put(key, record).delete(key(number - CAPACITY)))
                    .isCommitted()) {
                return key;
            }
        }
    }

    private static String key(long number) {
        return String.format(Locale.ROOT, "%012d", number);
    }

    @Override
    public String name() {
        return "audit";
    }

    @Override
    public ResourcePage list(ResourceQuery query) {
        MapPage<AuditRecord> page =
                records().read(new Selection.Range("", query.cursor(), query.limit(), Selection.Order.DESCENDING));
        List<MapEntry<AuditRecord>> entries = page.entries();
        return new ResourcePage(
                entries.stream()
                        .filter(entry -> entry.value().mentions(query.filter()))
                        .map(entry -> entry.value().toResource(entry.key(), query.showValues()))
                        .toList(),
                page.more() ? entries.get(entries.size() - 1).key() : null);
    }

    @Override
    public Optional<Resource> find(String id, ResourceQuery query) {
        return records().get(id).map(record -> record.value().toResource(id, query.showValues()));
    }

    private SyncMap<AuditRecord> records() {
        return service.map(TOPIC);
    }
}
