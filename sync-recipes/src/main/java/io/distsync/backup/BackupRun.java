package io.distsync.backup;

import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.StaleSnapshot;
import io.distsync.backend.StoreSnapshot;
import io.distsync.codec.Codec;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.RejectedException;
import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.recipe.inventory.LossWatch;
import io.distsync.internal.recipe.inventory.StoreAccess;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One backup. It copies a snapshot, or else the topics of each {@link BackupRule} and then those of each {@link CopyPass}. */
final class BackupRun {

    private static final Logger log = LoggerFactory.getLogger(SyncBackups.class);

    private static final int ATTEMPTS = 5;
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(2));

    private final StoreRequests store;
    private final Codec codec;
    private final ProgressReporter progress;
    private final Rules rules = Rules.load();
    private final LossCheck losses = new LossCheck();
    private final BackupWriter writer;
    private final @Nullable StaleSnapshot stale;

    /** @param stale the snapshot of a read-only server, which answers no other request. The caller closes it */
    BackupRun(
            StoreRequests store,
            @Nullable StaleSnapshot stale,
            Codec codec,
            BackupOrigin origin,
            ProgressReporter progress,
            OutputStream out)
            throws IOException {
        this.store = store;
        this.codec = codec;
        this.progress = progress;
        this.stale = stale;
        if (stale == null) {
            losses.sample(store);
            requireNoUnfinishedRestore();
        } else {
            requireFinished(RestoreMarker.read(stale));
            LossWatch.problemOf(store.backend(), stale).ifPresent(problem -> {
                throw new RejectedException(problem);
            });
        }
        writer = new BackupWriter(
                out,
                Randomness.uuid(),
                store.backend().info().name(),
                origin,
                store.time().epochMillis());
    }

    BackupSummary run() throws IOException {
        report();
        Tally total = stale == null ? copyLiveStore() : copyReadOnlyServer(stale);
        BackupSummary summary = writer.finish(total, store.time().epochMillis());

        if (summary.omittedExpiring() > 0) {
            LogEvent.BACKUP_OMITTED
                    .on(log)
                    .log(
                            "Backup {} omits {} entries with a time to live, {} of them in topic '{}'; a restore does not bring them back",
                            summary.id(),
                            summary.omittedExpiring(),
                            total.mostExpiring.value(),
                            total.mostExpiring.topic());
        }
        return summary;
    }

    private Tally copyLiveStore() {
        Tally total =
                repeat(attempt -> store.openSnapshot().map(this::copySnapshot).orElseGet(this::copyTopicByTopic));
        requireNoUnfinishedRestore();
        // These two cover the tokens of topics that the store has dropped.
        total.includeEpoch(store.wallMillis());
        total.includeEpoch(store.call(store.admin()::readEpochFloor));

        losses.requireNone(store);
        return total;
    }

    private Tally copyReadOnlyServer(StaleSnapshot snapshot) {
        Tally total = copyTopicsIn(snapshot);
        total.includeEpoch(Math.max(store.time().epochMillis(), snapshot.readEpochFloor()));
        return total;
    }

    private static void requireFinished(RestoreMarker marker) {
        if (marker.state() == RestoreState.UNFINISHED) {
            throw new RejectedException("the store has an unfinished restore, so a backup would be incomplete");
        }
    }

    private void requireNoUnfinishedRestore() {
        requireFinished(RestoreMarker.read(store));
        store.call(() -> LossWatch.check(store.backend(), store.admin())).ifPresent(loss -> {
            throw new RejectedException(loss.problem());
        });
    }

    private Tally copySnapshot(StoreSnapshot snapshot) {
        try (snapshot) {
            return copyTopicsIn(snapshot);
        } catch (BackendUnavailableException e) {
            throw new OvertakenException(String.valueOf(e.getMessage()));
        }
    }

    private Tally copyTopicsIn(StoreSnapshot snapshot) {
        int maxPayloadBytes = store.backend().info().maxPayloadBytes();
        return new SnapshotCopy(snapshot, store.time().epochMillis(), maxPayloadBytes, rules, writer, this::report)
                .run();
    }

    private Tally copyTopicByTopic() {
        Tally total = new Tally();
        rules.all().forEach(rule -> total.add(copyTopicsOf(rule)));
        NameSet done = new NameSet();
        NameSet deferred = new NameSet();
        for (CopyPass pass : CopyPass.values()) {
            // Each pass lists again, because a copied topic may have a number of a new counter.
            forEachOpening(
                    pass.prefix(),
                    topic -> pass.admits(topic) && rules.of(topic).isEmpty() && !done.contains(topic),
                    (topic, opening) -> {
                        CopyPass own =
                                opening.map(found -> CopyPass.of(topic, found)).orElse(CopyPass.OTHER);
                        if (own.compareTo(pass) > 0) {
                            deferred.add(topic);
                        } else if (own == pass || deferred.contains(topic)) { // Any other topic is newer than its pass.
                            done.add(topic);
                            total.add(copy(topic, opening, Optional::empty));
                        } else {
                            opening.ifPresent(found ->
                                    total.includeEpoch(found.page().head().epoch()));
                        }
                    });
        }
        return total;
    }

    private Tally copyTopicsOf(BackupRule rule) {
        return repeat(attempt -> {
            BackupRule.Inspection inspection = rule.inspect(new LiveSource());
            Tally tally = new Tally();
            rule.prefixes()
                    .forEach(prefix -> forEachOpening(
                            prefix, topic -> true, (topic, opening) -> tally.add(copy(topic, opening, inspection))));
            inspection.finish().ifPresent(problem -> {
                throw new OvertakenException(problem);
            });
            return tally;
        });
    }

    private void forEachOpening(String prefix, Predicate<String> filter, BiConsumer<String, Optional<Opening>> action) {
        NameSet listed = new NameSet();
        StoreRequests.Window window = store.new Window();
        store.forEachTopic(prefix, topic -> {
            if (filter.test(topic) && listed.add(topic)) {
                window.send(() -> Opening.read(store, topic), opening -> action.accept(topic, opening));
            }
        });
        window.drain();
    }

    private Tally copy(String topic, Optional<Opening> first, BackupRule.Inspection inspection) {
        first.ifPresent(opening -> losses.remember(topic, opening.details()));
        return repeat(attempt -> {
            Optional<Opening> opening = attempt == 0 ? first : store.call(() -> Opening.read(store, topic));
            if (opening.isEmpty() || rules.isTransient(topic)) {
                Tally omitted = new Tally();
                opening.ifPresent(
                        found -> omitted.includeEpoch(found.page().head().epoch()));
                return omitted;
            }
            TopicWriter out = new TopicWriter(writer, topic, opening.get(), rules.hasHolders(topic), item -> {
                if (item instanceof Item.Put put) {
                    inspection.onEntry(topic, put.entry());
                }
                report();
            });
            return new TopicCopy(store, topic, opening.get(), out).run();
        });
    }

    /** Repeats a copy that concurrent changes have overtaken, and discards what the earlier attempts have written. */
    private Tally repeat(IntFunction<Tally> copy) {
        for (int attempt = 0; ; attempt++) {
            long first = writer.nextTopic();
            try {
                return copy.apply(attempt);
            } catch (OvertakenException e) {
                if (attempt == ATTEMPTS - 1) {
                    throw NotAppliedException.transientFailure(
                            "the backup failed after " + ATTEMPTS + " attempts, because " + e.getMessage()
                                    + "; repeat it while the store is less busy",
                            null);
                }
                log.debug("The backup reads again, because {}", e.getMessage());
                writer.discardFrom(first);
                store.pause(BACKOFF.delay(attempt));
            }
        }
    }

    private void report() {
        StoreRequests.requireUninterrupted();
        progress.report(new BackupProgress(BackupProgress.Phase.COPYING, writer.keptTopics(), writer.bytes(), -1));
    }

    private final class LiveSource implements BackupRule.Source {

        @Override
        public void forEachTopic(String prefix, Consumer<String> action) {
            store.forEachTopic(prefix, action);
        }

        @Override
        public Page read(String topic, Selection selection) {
            return store.peek(topic, selection, StoreAccess.PAGE_BYTES);
        }

        @Override
        public Codec codec() {
            return codec;
        }
    }
}
