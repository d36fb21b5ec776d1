package io.distsync.log;

import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;
import org.slf4j.spi.NOPLoggingEventBuilder;

/**
 * The events that the library logs. Each line carries the stable name of its event under {@value #KEY}, which
 * structured log formats write as a field. The table in docs/reference/log-events.md is generated from this enum.
 */
public enum LogEvent {
    DISPATCHER_FAILED("sync.dispatcher.failed", Level.ERROR, "a bug in the library"),
    LISTENERS_INTERRUPTED(
            "sync.listeners.interrupted",
            Level.WARN,
            "listeners were still running when the shutdown grace period ended"),
    TIMER_FAILED("sync.timer.failed", Level.ERROR, "a bug in the library"),
    CALLBACK_FAILED(
            "sync.callback.failed",
            Level.ERROR,
            "an application's callback for a lock, permit or other leased resource threw, or a step of a registration or counter failed"),
    CALLBACK_OUTLASTED_CLOSE(
            "sync.callback.outlasted_close",
            Level.WARN,
            "a listener of a configuration or an event store did not return within the shutdown grace"),
    LEASE_LOSS_CALLBACK_FAILED("sync.lease.loss_untold", Level.ERROR, "a callback for a lost lease threw"),
    PIPELINE_FORESIGHT_FAILED(
            "sync.pipeline.foresight_failed",
            Level.WARN,
            "only release 0.1.0 logs this event; the name stays reserved"),
    PIPELINE_FAILED("sync.pipeline.failed", Level.ERROR, "a bug in the library; the affected calls fail"),
    HANDLE_NOT_CLOSED("sync.handle.not_closed", Level.ERROR, "a handle failed to close during shutdown"),
    VIEW_RESET("sync.view.reset", Level.WARN, "history was lost, rewound or trimmed; listeners are reset"),
    VALUE_UNDECODABLE("sync.value.undecodable", Level.ERROR, "the codec cannot read a stored value"),
    TYPE_MUTABLE(
            "sync.type.mutable",
            Level.WARN,
            "a state type has setters; mutating the object does not write it to the store"),
    TYPE_NOT_STORABLE(
            "sync.type.not_storable",
            Level.WARN,
            "values of a type work in local mode, but could not be stored in Redis"),
    PROPERTY_AMBIGUOUS(
            "sync.type.ambiguous_property",
            Level.WARN,
            "a stored value lacks a property that is either new or was omitted by the mapper's default inclusion"),
    LISTENER_FAILED("sync.listener.failed", Level.ERROR, "a listener threw"),
    LISTENER_ERROR_CALLBACK_FAILED("sync.listener.error_callback_failed", Level.ERROR, "its `onError` threw, too"),
    LISTENER_OUTLASTED_CLOSE(
            "sync.listener.outlasted_close",
            Level.WARN,
            "a callback did not return in time when its subscription was closed"),
    FOLLOWER_FAILED(
            "sync.follower.failed",
            Level.ERROR,
            "a bug in the library; the subscription reads the missed changes again"),
    FOLLOWER_RESET(
            "sync.follower.reset",
            Level.INFO,
            "the log no longer contains the subscription's position: the node fell too far behind, or "
                    + "history was lost or deleted"),
    FOLLOWER_READ_FAILED(
            "sync.follower.read_failed", Level.WARN, "three reads in a row failed although the store is connected"),
    FOLLOWER_LISTENER_FAILED("sync.follower.listener_failed", Level.ERROR, "a listener of the SPI threw"),
    STORE_CONNECTED("sync.store.connected", Level.INFO, "the connection to Redis is ready"),
    STORE_REPLACED(
            "sync.store.replaced",
            Level.INFO,
            "Redis was restarted or replaced; the next commit to each topic opens a new epoch"),
    STORE_EVICTS("sync.store.evicts", Level.WARN, "the `maxmemory-policy` allows Redis to evict state"),
    STORE_UNREACHABLE("sync.store.unreachable", Level.WARN, "connecting failed; logged once per outage"),
    STORE_LOST("sync.store.lost", Level.WARN, "an established connection was lost"),
    STORE_DEMOTED("sync.store.demoted", Level.INFO, "another master has taken over the hash slots of this server"),
    STORE_SENTINEL(
            "sync.store.sentinel",
            Level.WARN,
            "a sentinel does not respond or denies a command, so the node may notice a failover late"),
    FEED_MESSAGE_FOREIGN("sync.feed.message_foreign", Level.WARN, "another client published on a distsync channel"),
    FEED_ENTRY_FOREIGN("sync.feed.entry_foreign", Level.WARN, "another client wrote to the log of a topic"),
    FEED_HEAD_FOREIGN("sync.feed.head_foreign", Level.WARN, "another client wrote to the state of a topic"),
    SWEEP_TOPIC_FOREIGN("sync.sweep.topic_foreign", Level.WARN, "another client wrote to this distsync key"),
    SWEEP_SLOT_FOREIGN("sync.sweep.slot_foreign", Level.WARN, "another client wrote to this distsync key"),
    SWEEP_FAILED("sync.sweep.failed", Level.WARN, "expiry in this topic is delayed"),
    OUTBOX_COMMIT_MISSING(
            "sync.outbox.commit_missing",
            Level.WARN,
            "the commit was trimmed from the log and cannot be broadcast, or it was never applied, "
                    + "which is harmless"),
    OUTBOX_UNREADABLE("sync.outbox.unreadable", Level.WARN, "the next sweep retries"),
    OUTBOX_OVERFLOWED("sync.outbox.overflowed", Level.WARN, "the oldest commits were dropped"),
    OUTBOX_ENTRY_FOREIGN("sync.outbox.entry_foreign", Level.ERROR, "another client wrote to this distsync key"),
    OUTBOX_COMMIT_FOREIGN("sync.outbox.commit_foreign", Level.ERROR, "the log entry of the commit is malformed"),
    OUTBOX_READ_FAILED("sync.outbox.read_failed", Level.WARN, "the read is retried"),
    BROADCAST_CONNECTED(
            "sync.broadcast.connected", Level.INFO, "a broker responded for the first time, or after an outage"),
    BROADCAST_UNREACHABLE("sync.broadcast.unreachable", Level.WARN, "no broker responds; logged once per outage"),
    BROADCAST_TOPIC_CREATED("sync.broadcast.topic_created", Level.INFO, "the Kafka topic was missing"),
    BROADCAST_TOPIC_CHANGED(
            "sync.broadcast.topic_changed",
            Level.INFO,
            "a setting of the Kafka topic would have rejected or lost records"),
    BROADCAST_TOPIC_UNUSABLE(
            "sync.broadcast.topic_unusable", Level.ERROR, "a Kafka topic cannot be used; the line gives the reason"),
    BROADCAST_HANDOVER_FAILED(
            "sync.broadcast.handover_failed", Level.ERROR, "a bug in the library; the commit stays in the outbox"),
    BROADCAST_FAILED("sync.broadcast.failed", Level.WARN, "the commit stays in the outbox"),
    BROADCAST_READ_FAILED("sync.broadcast.read_failed", Level.WARN, "changes are read from Redis meanwhile"),
    BROADCAST_READ_MOVED(
            "sync.broadcast.read_moved", Level.INFO, "records were deleted or truncated before they were read"),
    BROADCAST_READ_FORBIDDEN("sync.broadcast.read_forbidden", Level.WARN, "the Kafka user lacks a permission"),
    BROADCAST_RECORD_FOREIGN(
            "sync.broadcast.record_foreign", Level.WARN, "another producer wrote to a distsync Kafka topic"),
    BROADCAST_NOT_CLOSED("sync.broadcast.not_closed", Level.WARN, "a Kafka client failed to close during shutdown"),
    BROADCAST_UNRESOLVED("sync.broadcast.unresolved", Level.WARN, "none of the configured broker names resolves"),
    BROADCAST_CLIENTS_FAILED("sync.broadcast.clients_failed", Level.ERROR, "the Kafka clients reject their settings"),
    QUEUE_EVENT_FAILED("sync.queue.answer_lost", Level.ERROR, "a bug in the library"),
    REGISTRY_REGISTERED("sync.registry.registered", Level.INFO, "the instance is listed for the first time"),
    REGISTRY_HEALTH_TURNED("sync.registry.health_turned", Level.INFO, "`up` or `down`"),
    REGISTRY_ENTRY_LOST(
            "sync.registry.entry_lost",
            Level.WARN,
            "the process paused, the store was unreachable for too long, or the store lost its data"),
    REGISTRY_ENTRY_BACK("sync.registry.entry_back", Level.INFO, "a lost registration was restored"),
    REGISTRY_REFUSED("sync.registry.refused", Level.WARN, "the store rejected the write; the line gives the reason"),
    REGISTRY_REPLACED("sync.registry.replaced", Level.WARN, "two processes use the same instance id"),
    REGISTRY_CHECK_FAILED(
            "sync.registry.check_failed",
            Level.WARN,
            "a health check threw; further failures in a row are logged at `DEBUG`"),
    REGISTRY_LISTENER_FAILED("sync.registry.listener_failed", Level.ERROR, "a listener of a service threw"),
    REGISTRY_LISTENER_OUTLASTED_CLOSE(
            "sync.registry.listener_outlasted_close",
            Level.WARN,
            "a listener did not return in time when its subscription was closed"),
    ELECTION_WON("sync.election.won", Level.INFO, "this node is the leader"),
    ELECTION_TERM_ENDED(
            "sync.election.term_ended", Level.INFO, "this node is no longer the leader; the line gives the reason"),
    ELECTION_LISTENER_FAILED("sync.election.listener_failed", Level.ERROR, "`elected` or `revoked` threw"),
    ELECTION_LISTENER_NOT_CALLED(
            "sync.election.listener_not_called", Level.ERROR, "no thread was available for the listener"),
    ELECTION_HEALTH_TURNED("sync.election.health_turned", Level.INFO, "`healthy` or `not healthy`"),
    ELECTION_HEALTH_FAILED("sync.election.health_failed", Level.WARN, "the health check threw"),
    ELECTION_REFUSED("sync.election.refused", Level.WARN, "the store rejected the write; the line gives the reason"),
    ELECTION_FAILED("sync.election.failed", Level.ERROR, "a bug in the library"),
    ELECTION_NO_THREAD("sync.election.no_thread", Level.ERROR, "the process has reached its thread limit"),
    CIRCUIT_FAILED("sync.circuit.failed", Level.ERROR, "a consumer of circuit breaker events threw"),
    CIRCUIT_CLOSED("sync.circuit.closed", Level.INFO, "calls go to the store again"),
    CIRCUIT_OPEN(
            "sync.circuit.open",
            Level.WARN,
            "calls fail fast; the store did not respond, or the circuit was opened manually"),
    LISTENER_STOPPED("sync.listener.stopped", Level.ERROR, "a method with `STOP_LISTENER` threw"),
    LISTENER_ERROR_HANDLER_FAILED(
            "sync.listener.error_handler_failed", Level.ERROR, "a `SyncListenerErrorHandler` threw"),
    LOCK_LOST_IN_CALL(
            "sync.lock.lost_in_call", Level.WARN, "a `@SyncLocked` method lost its lock while it was running"),
    CONFIG_APPLIED("sync.config.applied", Level.INFO, "this node uses new versions of the configuration documents"),
    CONFIG_REJECTED(
            "sync.config.rejected", Level.WARN, "the stored configuration is invalid; the last valid one stays in use"),
    CONFIG_REWOUND("sync.config.rewound", Level.WARN, "the store has lost versions of a configuration document"),
    CONFIG_MISSING(
            "sync.config.missing", Level.WARN, "the store has no configuration, but `sync.config.cache-file` has one"),
    CONFIG_LISTENER_FAILED("sync.config.listener_failed", Level.ERROR, "a configuration listener threw"),
    STORE_SELECTED("sync.startup.store", Level.INFO, "the application uses this mode, store and prefix"),
    MODE_NOT_SET(
            "sync.startup.mode_not_set",
            Level.WARN,
            "a lock, semaphore, election, shard group, registration or `sync:` import is used without `sync.mode`, so no other instance sees it"),
    SETTINGS_IGNORED("sync.startup.settings_ignored", Level.WARN, "these `sync.*` settings have no effect"),
    JSON_LIBRARY_DISPLACED(
            "sync.startup.json_library_displaced",
            Level.WARN,
            "Spring's default HTTP converters prefer Jackson 3 to the application's JSON library"),
    ENDPOINT_WRITES_OPEN(
            "sync.startup.endpoint_writes_open",
            Level.WARN,
            "the default access of all endpoints opens the write operations of this endpoint"),
    CONFIG_IMPORT_SKIPPED(
            "sync.config.import_skipped",
            Level.WARN,
            "the application started although the import could not read the store"),
    CONFIG_READ_EARLY(
            "sync.config.read_early",
            Level.WARN,
            "a condition or a bean has read these keys before they were imported"),
    CONFIG_KEYS_IGNORED(
            "sync.config.keys_ignored", Level.WARN, "stored keys are reserved or outside `sync.config.prefixes`"),
    CONFIG_CACHE_FAILED("sync.config.cache_failed", Level.WARN, "the node could not write `sync.config.cache-file`"),
    CONFIG_IMPORTED("sync.config.imported", Level.INFO, "the application starts with these stored versions"),
    CONFIG_NOT_LIVE("sync.config.not_live", Level.WARN, "a `LiveProperties` cannot follow its bean"),
    PROJECTION_FAILED(
            "sync.projection.failed", Level.ERROR, "a projection stopped at an event, or its checkpoint is gone"),
    PROJECTION_EVENT_OMITTED(
            "sync.projection.event_omitted", Level.WARN, "a projection skipped or parked a failing event"),
    PROJECTION_RETRYING(
            "sync.projection.retrying",
            Level.WARN,
            "a projection retries after an outage, a failed event or a failed deletion of old rows"),
    PROJECTION_REBUILT(
            "sync.projection.rebuilt", Level.INFO, "a rebuilt read model has replaced the previous generation"),
    SNAPSHOT_FAILED(
            "sync.snapshot.failed",
            Level.WARN,
            "the snapshot of an event stream was not stored; the command succeeded. At most one line per minute and decider"),
    CACHE_DEGRADED("sync.cache.degraded", Level.WARN, "the caches lost their feed or their store"),
    CACHE_RECOVERED("sync.cache.recovered", Level.INFO, "the caches are in normal mode again"),
    CACHE_UNDECODABLE(
            "sync.cache.undecodable",
            Level.WARN,
            "a cached value cannot be decoded and counts as a miss; logged once per cache"),
    CACHE_INVALIDATIONS_LOST(
            "sync.cache.invalidations_lost",
            Level.ERROR,
            "a node closed before the store received its invalidations; clear the cache"),
    CACHE_EVICTION_POLICY(
            "sync.cache.eviction_policy", Level.WARN, "caches can fill the Redis that holds shared state"),
    CACHE_KEY_INEXACT(
            "sync.cache.key_inexact",
            Level.WARN,
            "the fields of a key do not determine its equality, which costs hits; logged once per cache"),
    CACHE_UNCOPYABLE(
            "sync.cache.uncopyable",
            Level.WARN,
            "a cache with `copy-values` cannot copy a value, so it does not cache it; logged once per cache"),
    CACHE_UNSHARED(
            "sync.cache.unshared",
            Level.WARN,
            "a value is too large or cannot be encoded, so it stays in the memory of one node; logged once per cache"),
    SHARDS_ASSIGNED("sync.shards.assigned", Level.INFO, "this node has written a new target assignment"),
    SHARDS_LEASE_LOST(
            "sync.shards.lease_lost", Level.WARN, "the member lost its lease; it stops its shards and joins again"),
    SHARDS_COUNT_DIFFERS(
            "sync.shards.count_differs",
            Level.WARN,
            "the group uses another number of shards, so this member owns none"),
    SHARDS_WRITE_REJECTED(
            "sync.shards.write_rejected",
            Level.ERROR,
            "the store rejected a write of a member, or an entry of the group cannot be decoded"),
    SHARDS_FENCE_FAILED(
            "sync.shards.fence_failed",
            Level.WARN,
            "a new owner could not raise its fences; the shards start after a back-off"),
    SHARDS_LISTENER_FAILED("sync.shards.listener_failed", Level.ERROR, "a shard listener threw"),
    SHARDS_STOP_TIMED_OUT(
            "sync.shards.stop_timed_out",
            Level.WARN,
            "the work on a shard outlasted the stop timeout; the shard moves unless its member is closing"),
    RAFT_CLUSTER_FORMED(
            "sync.raft.cluster_formed",
            Level.INFO,
            "a member with an empty directory formed or discovered its cluster"),
    RAFT_LEADER_CHANGED("sync.raft.leader_changed", Level.INFO, "the cluster has a new leader"),
    RAFT_MEMBERS_CHANGED("sync.raft.members_changed", Level.INFO, "the leader added, replaced or removed a member"),
    RAFT_MAJORITY_LOST(
            "sync.raft.majority_lost", Level.WARN, "the member reaches no majority; calls fail and views are stale"),
    RAFT_CAUGHT_UP("sync.raft.caught_up", Level.INFO, "the member reaches a majority and is up to date"),
    RAFT_WAITING(
            "sync.raft.waiting",
            Level.WARN,
            "the member cannot form or join its cluster yet, or a configured member belongs to another cluster"),
    RAFT_MEMBER_FAILED(
            "sync.raft.member_failed",
            Level.ERROR,
            "the Raft server stopped, for example on a full disk; the member restarts it"),
    RAFT_SNAPSHOT_FAILED(
            "sync.raft.snapshot_failed",
            Level.WARN,
            "a snapshot could not be written; the Raft log grows until one succeeds"),
    RAFT_SNAPSHOT_INSTALLED(
            "sync.raft.snapshot_installed", Level.INFO, "the member replaced its state with the leader's snapshot"),
    RAFT_SNAPSHOT_DAMAGED(
            "sync.raft.snapshot_damaged",
            Level.WARN,
            "the leader found its snapshot file damaged while sending it, and writes a new one"),
    RAFT_TRANSFER_FAILED(
            "sync.raft.transfer_failed", Level.WARN, "the transfer of a snapshot failed; the leader repeats it"),
    RAFT_REPLICATION_FAILED(
            "sync.raft.replication_failed",
            Level.WARN,
            "the leader could not send its log to a member; it steps down, and the next leader continues"),
    RAFT_DISK_STALLED(
            "sync.raft.disk_stalled",
            Level.ERROR,
            "a write to the Raft log does not finish; a leader hands its role over"),
    RAFT_DIRECTORY_DAMAGED(
            "sync.raft.directory_damaged",
            Level.WARN,
            "the member set its damaged files aside and rejoins with an empty directory"),
    RAFT_LOG_DISCARDED(
            "sync.raft.log_discarded",
            Level.WARN,
            "the member discarded a damaged end of its log, as the operator requested"),
    RAFT_OFFLINE_READ_INCOMPLETE(
            "sync.raft.offline_read_incomplete",
            Level.WARN,
            "an offline read stopped at a damaged log entry and lacks the later changes"),
    RAFT_HISTORY_TRIMMED(
            "sync.raft.history_trimmed",
            Level.WARN,
            "the leader trims histories below their retention to stay within the quota"),
    RAFT_STATE_LARGE("sync.raft.state_large", Level.WARN, "the state has reached 80 % of its quota"),
    RAFT_STATE_DIFFERS(
            "sync.raft.state_differs", Level.ERROR, "another member has a different state at the same log index"),
    RAFT_FORMAT_PENDING(
            "sync.raft.format_pending",
            Level.INFO,
            "a member is silent or runs an earlier release, so the log keeps its earlier format"),
    RAFT_FORMAT_UPGRADED(
            "sync.raft.format_upgraded",
            Level.INFO,
            "all members support the current format of the log, and the cluster now uses it"),
    RAFT_CALLER_REJECTED(
            "sync.raft.caller_rejected", Level.WARN, "a caller's certificate is trusted but names no member's host"),
    RAFT_COMMAND_FAILED(
            "sync.raft.command_failed",
            Level.ERROR,
            "a bug in the library; the outcome of the affected call is unknown");

    /** The key of the event name, as defined by the Elastic Common Schema. */
    public static final String KEY = "event.action";

    private final String id;
    private final Level level;
    private final String meaning;

    LogEvent(String id, Level level, String meaning) {
        this.id = id;
        this.level = level;
        this.meaning = meaning;
    }

    /** Returns whether the count is a power of two. Callers use this to rate-limit repeated warnings. */
    public static boolean shouldLogOccurrence(long count) {
        return Long.bitCount(count) == 1;
    }

    /**
     * Starts a log line for this event at its level. The arguments of the line are {@linkplain Text#printable escaped}.
     */
    public LoggingEventBuilder on(Logger log) {
        return log.isEnabledForLevel(level)
                ? new SingleLineEvent(log.atLevel(level)).addKeyValue(KEY, id)
                : NOPLoggingEventBuilder.singleton();
    }

    /** Returns the stable name of the event. */
    public String id() {
        return id;
    }

    public Level level() {
        return level;
    }

    /** Returns the explanation for the table in docs/reference/log-events.md. */
    public String meaning() {
        return meaning;
    }
}
