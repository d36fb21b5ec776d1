package io.distsync.backend.redis.internal;

import io.distsync.logging.DocumentedLogEvent;
import org.slf4j.event.Level;

/** The events that the Redis backend logs. */
public enum RedisLogEvent implements DocumentedLogEvent {
    STORE_CONNECTED("sync.store.connected", Level.INFO, "the connection to Redis is ready"),
    STORE_REPLACED(
            "sync.store.replaced",
            Level.INFO,
            "Redis was restarted or replaced; the next commit to each topic opens a new epoch"),
    STORE_EVICTS("sync.store.evicts", Level.WARN, "the `maxmemory-policy` allows Redis to evict state"),
    STORE_UNREACHABLE("sync.store.unreachable", Level.WARN, "connecting failed; logged once per outage"),
    STORE_LOST("sync.store.lost", Level.WARN, "an established connection was lost"),
    STORE_WRITES_REFUSED(
            "sync.store.writes_refused", Level.WARN, "Redis cannot write to its disk, or has too few replicas"),
    STORE_WRITES_ACCEPTED("sync.store.writes_accepted", Level.INFO, "Redis accepts writes again"),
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
            "a node in Redis mode trimmed the commit from the log, or the log was deleted"),
    OUTBOX_UNREADABLE("sync.outbox.unreadable", Level.WARN, "the next sweep retries"),
    OUTBOX_OVERFLOWED("sync.outbox.overflowed", Level.WARN, "the outbox is full, so consumers of Kafka miss commits"),
    OUTBOX_ENTRY_FOREIGN("sync.outbox.entry_foreign", Level.ERROR, "another client wrote to this distsync key"),
    OUTBOX_COMMIT_FOREIGN("sync.outbox.commit_foreign", Level.ERROR, "the log entry of the commit is malformed"),
    OUTBOX_READ_FAILED("sync.outbox.read_failed", Level.WARN, "the read is retried"),
    CACHE_EVICTION_POLICY(
            "sync.cache.eviction_policy", Level.WARN, "caches can fill the Redis that holds shared state");

    @SuppressWarnings("ImmutableEnumChecker") // The definition is immutable.
    private final Definition definition;

    RedisLogEvent(String id, Level level, String meaning) {
        this.definition = new Definition(id, level, meaning);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
