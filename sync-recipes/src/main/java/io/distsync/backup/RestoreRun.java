package io.distsync.backup;

import io.distsync.backup.BackupProgress.Phase;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One node's part in a restore. */
final class RestoreRun {

    /*
     * The marker is written before the first part, and completed after the wait for the old leases and after the audit. A node that
     * sees a complete marker therefore has nothing left to wait for. The importer's lease only avoids duplicate work. Two importers
     * would do no harm, because they send the same parts and the store applies each part once.
     */

    private static final Logger log = LoggerFactory.getLogger(SyncBackups.class);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final long RENEWAL_NANOS = RestoreMarker.LEASE.toNanos() / 5;
    private static final int PASSES = 3;

    /** The default leases of a killed node end within this time. */
    private static final Duration HOLDER_WAIT = Duration.ofMinutes(1);

    private final StoreRequests store;
    private final BackupOrigin origin;
    private final RestoreOptions options;
    private final ProgressReporter progress;
    private final String leaseId = Randomness.uuid().toString();
    private boolean replacesBookkeeping;
    private boolean mayHaveWritten;
    private long renewedNanos;

    RestoreRun(StoreRequests store, BackupOrigin origin, RestoreOptions options, ProgressReporter progress) {
        this.store = store;
        this.origin = origin;
        this.options = options;
        this.progress = progress;
    }

    RestoreRun replacingBookkeeping() {
        replacesBookkeeping = true;
        return this;
    }

    RestoreOutcome run(Path path) throws IOException {
        RestoreMarker marker = RestoreMarker.read(store);
        if (marker.state() == RestoreState.COMPLETE) {
            idOf(path).ifPresent(id -> requireSameBackup(marker, id, path));
            return RestoreOutcome.ALREADY_COMPLETE;
        }
        try (BackupFile file = BackupFile.open(path)) {
            Manifest manifest = file.verify(progress);
            checkOrigin(manifest.origin(), path);
            return takePart(file, manifest);
        } catch (IOException | RuntimeException e) {
            if (mayHaveWritten) {
                throw new OutcomeUnknownException(
                        "the restore of " + path
                                + " may be unfinished, and the store must not be used until a node has completed it: "
                                + e.getMessage(),
                        e);
            }
            throw e;
        }
    }

    /** Another store is no error, because a restore often needs a new one. */
    private void checkOrigin(BackupOrigin found, Path path) {
        String difference = path + " is a backup of " + found + ", but this is " + origin;
        if (found.isOtherApplicationThan(origin)) {
            throw new RejectedException(
                    difference + "; use another file, or accept this one with sync.restore.application="
                            + Text.printable(found.application()));
        } else if (!found.equals(BackupOrigin.UNKNOWN) && !found.equals(origin)) {
            LogEvent.RESTORE_FOREIGN.on(log).log("{}. The restore continues", difference);
        }
    }

    private static Optional<UUID> idOf(Path path) throws IOException {
        try (BackupFile file = BackupFile.open(path)) {
            return Optional.of(file.id());
        } catch (NoSuchFileException e) {
            return Optional.empty(); // A complete restore does not need its file.
        }
    }

    private static void requireSameBackup(RestoreMarker marker, UUID id, Object file) {
        if (marker.backup() != null && !id.equals(marker.backup())) {
            throw new RejectedException(file + " holds backup " + id + ", but the store "
                    + (marker.state() == RestoreState.COMPLETE
                            ? "was restored from backup " + marker.backup() + "; stop naming the file"
                            : "has an unfinished restore of backup " + marker.backup() + "; restore that backup")
                    + ", or use an empty store");
        }
    }

    private RestoreOutcome takePart(BackupFile file, Manifest manifest) throws IOException {
        BackupSummary summary = manifest.summary();
        TargetCheck target = new TargetCheck(store, file, manifest);
        target.requireCapacity();
        boolean imported = false;
        boolean waited = false;
        while (true) {
            RestoreMarker marker = RestoreMarker.read(store);
            requireSameBackup(marker, summary.id(), file);
            if (marker.state() == RestoreState.COMPLETE) {
                LogEvent.RESTORE_COMPLETED
                        .on(log)
                        .log("The store is restored from backup {} of {}", summary.id(), summary.started());
                if (imported) {
                    BackupHistory.add(store, summary, manifest.origin());
                }
                return imported ? RestoreOutcome.IMPORTED : RestoreOutcome.AWAITED;
            } else if (leaseId.equals(marker.importer())) {
                imported = tryImport(file, manifest, marker);
            } else if (marker.importer() != null) {
                if (!waited) {
                    LogEvent.RESTORE_WAITING.on(log).log("Waiting for another node to restore backup {}", summary.id());
                    waited = true;
                }
                progress.report(new BackupProgress(Phase.WAITING_FOR_NODE, 0, 0, summary.fileBytes()));
                store.pause(POLL_INTERVAL);
            } else if (marker.state() == RestoreState.UNFINISHED || prepare(target, marker)) {
                // A store that cannot restore refuses this request before it has a marker.
                // A store in memory would also visit all topics for each higher epoch that it loads.
                raiseEpoch(summary);
                mayHaveWritten = true;
                marker.claim(store, summary.id(), leaseId);
            }
        }
    }

    /** Returns false if the topics that the check has found belong to a restore that has just started. */
    private boolean prepare(TargetCheck target, RestoreMarker marker) throws IOException {
        try {
            Set<String> bookkeeping = target.findBookkeeping();
            if (!bookkeeping.isEmpty() && !replacesBookkeeping) {
                throw target.notEmpty(
                        bookkeeping.iterator().next(),
                        ". The store has only the bookkeeping of idle nodes;"
                                + " to replace it, stop all nodes and set sync.restore.replace-bookkeeping=true");
            }
            if (replacesBookkeeping) {
                awaitStoppedNodes(target.manifest().summary().fileBytes());
                marker.planReplacement(store, target.findBookkeeping()); // A stopping node may have written more.
            }
            return true;
        } catch (RejectedException e) {
            if (RestoreMarker.read(store).state() == RestoreState.NONE) {
                throw e;
            }
            return false;
        }
    }

    private void awaitStoppedNodes(long fileBytes) {
        long endNanos = store.time().nanos() + HOLDER_WAIT.toNanos();
        for (List<String> held = Bookkeeping.lockedTopics(store);
                !held.isEmpty();
                held = Bookkeeping.lockedTopics(store)) {
            if (store.time().nanos() - endNanos >= 0
                    || RestoreMarker.read(store).state() != RestoreState.NONE) {
                throw new RejectedException("a node still holds a lease in topic '" + held.get(0)
                        + "'; stop all nodes, and wait until their leases have ended");
            }
            progress.report(new BackupProgress(Phase.WAITING_FOR_LEASES, 0, 0, fileBytes));
            store.pause(Duration.ofSeconds(1));
        }
    }

    /** Returns false if this node has lost the importer's lease. */
    private boolean tryImport(BackupFile file, Manifest manifest, RestoreMarker marker) throws IOException {
        BackupSummary summary = manifest.summary();
        Duration leaseWait = Objects.requireNonNullElse(options.leaseWait(), summary.longestLease());
        renewedNanos = store.time().nanos();
        long leasesEndNanos = renewedNanos + leaseWait.toNanos();
        LogEvent.RESTORE_STARTED
                .on(log)
                .log(
                        "Restoring backup {} from {}: {} topics, {} bytes. The restore takes at least {}, so that the old leases end{}",
                        summary.id(),
                        file,
                        summary.topics(),
                        summary.fileBytes(),
                        Text.of(leaseWait),
                        options.leaseWait() != null || leaseWait.isZero()
                                ? ""
                                : "; topic '" + manifest.longestLease().topic() + "' had the longest one");
        Set<String> replaced = RestoreMarker.readReplaced(store);
        // Release 0.2.0 copies the history like any other topic.
        PartLoader loader = new PartLoader(
                store,
                file,
                manifest,
                marker.partBytes(),
                topic -> !topic.equals(BackupHistory.TOPIC) && !replaced.contains(topic));
        for (int pass = 1; ; pass++) {
            try {
                loader.load(position -> step(Phase.LOADING, position, summary));
                awaitLeases(leasesEndNanos, summary);
                replace(replaced, file, manifest);
                loader.audit(position -> step(Phase.CONFIRMING, position, summary));
                raiseEpoch(summary);
                marker.complete(store);
                return true;
            } catch (OvertakenException lostLease) {
                return false;
            } catch (PartLoader.LostPartException | RejectedException e) {
                // A store that has lost a part rejects the next one. The audit also fails if the restore is complete
                // and in use.
                if (!RestoreMarker.renew(store, leaseId)) {
                    return false;
                }
                if (pass == PASSES) {
                    throw e;
                }
            }
        }
    }

    /** Unlike a part, a late commit would do harm. The importer therefore confirms its lease after each read. */
    private void replace(Set<String> topics, BackupFile file, Manifest manifest) throws IOException {
        if (!topics.isEmpty()) {
            SavedTopics saved = new SavedTopics(
                    file, manifest, topics, position -> step(Phase.LOADING, position, manifest.summary()));
            Bookkeeping.replace(topics, saved, new CheckedWrites(store, this::renew), PartLoader.partBytes(store));
        }
    }

    /**
     * If the epochs of the file are in the future, the wall clock does not exceed those that the old cluster has opened since the
     * backup. It has opened at most one for each millisecond, so the age of the backup is added.
     */
    private void raiseEpoch(BackupSummary summary) {
        long now = store.wallMillis();
        long age = Math.max(1, now - summary.finished().toEpochMilli());
        long epoch = Math.max(Math.max(summary.highestEpoch() + age, options.minimumEpoch()), now);
        store.call(() -> store.admin().raiseEpoch(epoch));
    }

    private void awaitLeases(long endNanos, BackupSummary summary) {
        for (long left = endNanos - store.time().nanos();
                left > 0;
                left = endNanos - store.time().nanos()) {
            step(Phase.WAITING_FOR_LEASES, new BackupFile.Position(summary.topics(), summary.fileBytes()), summary);
            store.pause(Duration.ofNanos(Math.min(left, RENEWAL_NANOS)));
        }
    }

    private void step(Phase phase, BackupFile.Position position, BackupSummary summary) {
        if (store.time().nanos() - renewedNanos >= RENEWAL_NANOS) {
            renew();
        }
        progress.report(new BackupProgress(phase, position.topics(), position.bytes(), summary.fileBytes()));
    }

    private void renew() {
        renewedNanos = store.time().nanos();
        if (!RestoreMarker.renew(store, leaseId)) {
            throw new OvertakenException("the lease of the importer has ended");
        }
    }
}
