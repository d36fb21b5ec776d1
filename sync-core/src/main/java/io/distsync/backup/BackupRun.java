package io.distsync.backup;

import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.codec.Codec;
import io.distsync.error.NotAppliedException;
import io.distsync.error.RejectedException;
import io.distsync.internal.admin.LossWatch;
import io.distsync.internal.admin.StoreAccess;
import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.log.LogEvent;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One backup. It copies the topics of each {@link BackupRule}, and then all others. */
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

    BackupRun(StoreRequests store, Codec codec, BackupOrigin origin, ProgressReporter progress, OutputStream out)
            throws IOException {
        this.store = store;
        this.codec = codec;
        this.progress = progress;
        losses.sample(store);
        requireNoUnfinishedRestore();
        writer = new BackupWriter(
                out,
                UUID.randomUUID(),
                store.backend().info().name(),
                origin,
                store.time().epochMillis());
    }

    BackupSummary run() throws IOException {
        report();
        Tally total = new Tally();
        rules.all().forEach(rule -> total.add(copyTopicsOf(rule)));
        total.add(copyAll("", topic -> rules.of(topic).isEmpty(), Optional::empty));
        requireNoUnfinishedRestore();
        // These two cover the tokens of topics that the store has dropped.
        total.includeEpoch(store.wallMillis());
        total.includeEpoch(store.call(store.admin()::readEpochFloor));
        losses.requireNone(store);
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

    private void requireNoUnfinishedRestore() {
        if (RestoreMarker.read(store).state() == RestoreState.UNFINISHED) {
            throw new RejectedException("the store has an unfinished restore, so a backup would be incomplete");
        }
        store.call(() -> LossWatch.check(store.backend(), store.admin())).ifPresent(loss -> {
            throw new RejectedException(loss.problem());
        });
    }

    private Tally copyTopicsOf(BackupRule rule) {
        return repeat(attempt -> {
            BackupRule.Inspection inspection = rule.inspect(new LiveSource());
            Tally tally = new Tally();
            rule.prefixes().forEach(prefix -> tally.add(copyAll(prefix, topic -> true, inspection)));
            inspection.finish().ifPresent(problem -> {
                throw new OvertakenException(problem);
            });
            return tally;
        });
    }

    private Tally copyAll(String prefix, Predicate<String> filter, BackupRule.Inspection inspection) {
        Tally tally = new Tally();
        NameSet listed = new NameSet();
        StoreRequests.Window window = store.new Window();
        store.forEachTopic(prefix, topic -> {
            if (filter.test(topic) && listed.add(topic)) {
                window.send(() -> Opening.read(store, topic), opening -> tally.add(copy(topic, opening, inspection)));
            }
        });
        window.drain();
        return tally;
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
