package io.distsync.backend;

import static java.util.Objects.requireNonNull;

import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A piece of a topic that a restore passes to {@link StoreAdmin#load}. The store applies the components in their order. Each
 * collection has at most {@link Limits#MAX_PAGE} elements, and all payloads together obey the payload limit of a commit.
 *
 * @param index the position among the parts of the topic, from 0
 * @param last whether this part completes the topic
 * @param options the options of the topic. Until the last part, the store neither trims the log nor drops the topic
 * @param position the position before {@code log}, which is the head if {@code log} is empty. Once a part has had changes,
 *     each later part must name the version of the last loaded change. A log from revision 0 is readable from the beginning
 * @param log whole commits that continue the log. They do not affect the entries
 * @param entries the entries to create or replace
 * @param removedKeys the keys whose entries an earlier part has loaded, but the topic does not have
 * @param fences the token of each fence, by name
 * @param leaseMillis the time to live of each entry that has a lease id, by key
 */
public record TopicPart(
        String topic,
        long index,
        boolean last,
        TopicOptions options,
        Version position,
        List<Change> log,
        List<Entry> entries,
        List<String> removedKeys,
        Map<String, Version> fences,
        Map<String, Long> leaseMillis) {

    public TopicPart {
        Limits.checkTopic(topic);
        requireNonNull(options, "options");
        requireNonNull(position, "position");
        log = List.copyOf(log);
        entries = List.copyOf(entries);
        removedKeys = List.copyOf(removedKeys);
        fences = Map.copyOf(fences);
        leaseMillis = Map.copyOf(leaseMillis);
        if (index < 0) {
            throw new IllegalArgumentException("index of a part must not be negative, but is " + index);
        }
        int largest = Math.max(Math.max(log.size(), entries.size()), Math.max(removedKeys.size(), fences.size()));
        if (largest > Limits.MAX_PAGE) {
            throw new IllegalArgumentException("a collection of a part may have at most " + Limits.MAX_PAGE
                    + " elements, but one for topic '" + topic + "' has " + largest);
        }
        if (!log.isEmpty()
                && (log.get(0).index() != 0 || !log.get(log.size() - 1).endsCommit())) {
            throw new IllegalArgumentException("the log of a part for topic '" + topic + "' splits a commit");
        }
        for (Entry entry : entries) {
            if (entry.leaseId() != null && lease(entry, leaseMillis) == null) {
                throw new IllegalArgumentException(
                        "a part for topic '" + topic + "' has a leased entry without a time to live");
            }
        }
    }

    /** Creates a part without leases. */
    public TopicPart(
            String topic,
            long index,
            boolean last,
            TopicOptions options,
            Version position,
            List<Change> log,
            List<Entry> entries,
            List<String> removedKeys,
            Map<String, Version> fences) {
        this(topic, index, last, options, position, log, entries, removedKeys, fences, Map.of());
    }

    /** Returns the lease of one of the entries, or {@code null} if it has none. */
    public LeaseRule.@Nullable Set leaseOf(Entry entry) {
        return lease(entry, leaseMillis);
    }

    private static LeaseRule.@Nullable Set lease(Entry entry, Map<String, Long> leaseMillis) {
        String id = entry.leaseId();
        Long millis = leaseMillis.get(entry.key());
        return id == null || millis == null ? null : new LeaseRule.Set(id, millis);
    }

    /** Returns the head of the topic after this part. */
    public Version head() {
        return log.isEmpty() ? position : log.get(log.size() - 1).version();
    }
}
