package io.distsync.backup;

import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.RequestId;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.support.HashChain;
import io.distsync.error.RejectedException;
import io.distsync.version.Version;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the items of one topic, and omits the entries whose leases have a holder. It writes nothing if the topic has nothing to restore.
 *
 * <p>A consumer that resumes from a saved position must notice an omitted entry. A stored log therefore ends with an expiry for each
 * of them. Without a stored log, the head moves off the chain, which resets that consumer.
 */
final class TopicWriter {

    private static final long MAX_OMITTED_BYTES = 48 << 20;
    private static final int BYTES_PER_OMITTED_KEY = 160;

    private final BackupWriter writer;
    private final String topic;
    private final TopicDetails details;
    private final boolean hasHolders;
    private final Consumer<Item> observer;
    private final Item.Start start;
    private final Tally tally = new Tally();

    /** The omitted entries, if the log is stored. */
    private final Map<String, Version> omitted = new LinkedHashMap<>();

    private long omittedBytes;
    private long logBytes;
    private boolean hasOmitted;
    private boolean hasExpiring;

    TopicWriter(BackupWriter writer, String topic, Opening opening, boolean hasHolders, Consumer<Item> observer) {
        this.writer = writer;
        this.topic = topic;
        this.details = opening.details();
        this.hasHolders = hasHolders;
        this.observer = observer;
        start = new Item.Start(
                topic,
                opening.options(),
                Opening.keepsLog(details) ? details.oldest() : opening.page().head());
    }

    /** Adds entries whose keys are new. */
    void addAll(Reading reading) {
        reading.page().entries().forEach(entry -> add(entry, expiryOf(entry, reading)));
    }

    /** Adds the entries of a snapshot, in which an entry without a remaining time is overdue. */
    void addUnexpired(Reading reading) {
        for (Entry entry : reading.page().entries()) {
            Expiry expiry = expiryOf(entry, reading);
            if (expiry == null && expiresByTime(entry)) {
                hasExpiring = true;
                omit(entry);
            } else {
                add(entry, expiry);
            }
        }
    }

    /**
     * Returns the end of an entry that expires by time, or {@code null} for any other entry. The leases in a topic without holders
     * protect from duplicates, so neither a wrong clock nor the time until the restore may shorten them.
     */
    @Nullable
    Expiry expiryOf(Entry entry, Reading reading) {
        Long remaining = reading.remainingMillis().get(entry.key());
        if (remaining == null || !expiresByTime(entry)) {
            return null;
        }
        return new Expiry(remaining, hasHolders ? reading.wallMillis() + remaining : Long.MAX_VALUE);
    }

    private boolean expiresByTime(Entry entry) {
        String lease = entry.leaseId();
        return lease != null && (!hasHolders || new LeaseRule.Set(lease, 1).isFixed());
    }

    private void add(Entry entry, @Nullable Expiry expiry) {
        hasExpiring |= expiresByTime(entry);
        if (entry.leaseId() == null || expiry != null) {
            tally.entries++;
            tally.stateBytes += entry.payload().bytes().length;
            write(new Item.Put(entry, expiry));
            return;
        }
        if (expiresByTime(entry)) {
            tally.omittedExpiring++;
        } else {
            tally.omittedLeases++;
        }
        omit(entry);
    }

    /** Adds an entry whose key may have been added before. */
    void replace(Entry entry, @Nullable Expiry expiry) {
        hasExpiring |= expiresByTime(entry);
        if (entry.leaseId() == null || expiry != null) {
            forget(entry.key());
            write(new Item.Put(entry, expiry));
        } else {
            remove(entry.key());
            omit(entry);
        }
    }

    void remove(String key) {
        forget(key);
        if (tally.topics > 0) {
            write(new Item.Remove(key));
        }
    }

    private void omit(Entry entry) {
        hasOmitted = true;
        if (Opening.keepsLog(details)) {
            omitted.put(entry.key(), entry.version());
            omittedBytes += weight(entry.key());
        }
        if (omittedBytes > MAX_OMITTED_BYTES) {
            throw new RejectedException(
                    "topic '" + topic + "' retains its whole log and has more than " + omitted.size()
                            + " leased entries, whose keys exceed the " + (MAX_OMITTED_BYTES >> 20)
                            + " MiB that a backup holds in memory; limit its retention");
        }
    }

    private void forget(String key) {
        if (omitted.remove(key) != null) {
            omittedBytes -= weight(key);
        }
    }

    private static int weight(String key) {
        return BYTES_PER_OMITTED_KEY + key.length();
    }

    /** Returns whether the topic is known to use leases. */
    boolean hasLeases() {
        return hasOmitted || hasExpiring || details.longestLeaseMillis() > 0;
    }

    void fence(String name, Version token) {
        tally.fences++;
        tally.includeEpoch(token.epoch());
        write(new Item.Fence(name, token));
    }

    /** Returns whether the log is permanent. It is not if the topic is otherwise empty and the store will drop it. */
    boolean needsLog() {
        return Opening.keepsLog(details)
                && (tally.topics > 0 || details.options().idleMillis() == Long.MAX_VALUE);
    }

    void log(List<Change> commit) {
        Item item = new Item.Logged(commit);
        tally.changes += commit.size();
        logBytes += item.payloadBytes();
        write(item);
    }

    Tally finish(Version head) {
        if (tally.topics > 0) {
            write(new Item.End(Opening.keepsLog(details) ? logExpiries(head) : hasOmitted ? next(head) : head));
        }
        tally.includeEpoch(head.epoch());
        tally.mostExpiring = new Manifest.Maximum(tally.omittedExpiring, topic);
        tally.stateBytes =
                Math.max(tally.stateBytes, logBytes); // A store may share a value between its entry and its log.
        if (tally.omittedLeases > 0 && !hasExpiring) { // Otherwise the longest lease may be a time to live.
            tally.longestLease = new Manifest.Maximum(details.longestLeaseMillis(), topic);
        }
        return tally;
    }

    private Version logExpiries(Version head) {
        Version position = head;
        for (Map.Entry<String, Version> entry : omitted.entrySet()) {
            Version version = next(position);
            log(List.of(new Change(
                    version,
                    position.link(),
                    entry.getKey(),
                    entry.getValue(),
                    null,
                    Change.Cause.EXPIRED,
                    RequestId.NONE,
                    0,
                    1)));
            position = version;
        }
        return position;
    }

    /** The id of the backup separates this link from that of a real expiry, which may have removed another key. */
    private Version next(Version position) {
        RequestId salt =
                new RequestId(writer.id().getMostSignificantBits(), writer.id().getLeastSignificantBits());
        long revision = position.revision() + 1;
        return new Version(
                position.epoch(), revision, HashChain.next(position.link(), position.epoch(), revision, salt));
    }

    private void write(Item item) {
        if (tally.topics == 0) {
            tally.topics = 1;
            writer.write(start);
        }
        tally.largest = tally.largest.max(new Manifest.Maximum(item.payloadBytes(), topic));
        writer.write(item);
        observer.accept(item);
    }
}
