package io.distsync.backup;

import io.distsync.version.Limits;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;

/** The sums for the {@link Manifest}, over one topic or many. Not thread-safe. */
final class Tally {

    long topics;
    long entries;
    long fences;
    long changes;
    long omittedLeases;
    long omittedExpiring;
    long highestEpoch;
    long stateBytes;
    Manifest.Maximum largest = Manifest.Maximum.NONE;
    Manifest.Maximum longestLease = Manifest.Maximum.NONE;

    /** The topic with the most omitted entries that have a time to live. The file does not store it. */
    Manifest.Maximum mostExpiring = Manifest.Maximum.NONE;

    /** No store issues an epoch above the limit, so such a token is one that an application has made up. */
    void includeEpoch(long epoch) {
        if (epoch < Limits.MAX_INTEGER) {
            highestEpoch = Math.max(highestEpoch, epoch);
        }
    }

    void add(Tally other) {
        topics += other.topics;
        entries += other.entries;
        fences += other.fences;
        changes += other.changes;
        omittedLeases += other.omittedLeases;
        omittedExpiring += other.omittedExpiring;
        stateBytes += other.stateBytes;
        includeEpoch(other.highestEpoch);
        largest = largest.max(other.largest);
        longestLease = longestLease.max(other.longestLease);
        mostExpiring = mostExpiring.max(other.mostExpiring);
    }

    BackupSummary toSummary(UUID id, String mode, long startedMillis, long finishedMillis, long fileBytes) {
        return new BackupSummary(
                id,
                mode,
                Instant.ofEpochMilli(startedMillis),
                Instant.ofEpochMilli(finishedMillis),
                topics,
                entries,
                fences,
                changes,
                omittedLeases,
                omittedExpiring,
                highestEpoch,
                Duration.ofMillis(longestLease.value()),
                fileBytes);
    }
}
