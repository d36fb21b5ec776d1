package io.distsync.event;

import io.distsync.Versioned;
import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backup.BackupRule;
import io.distsync.error.RejectedException;
import io.distsync.error.UndecodableStateException;
import io.distsync.event.internal.format.Deletion;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.TrimMark;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the projections and handlers in a backup can continue. Their records are copied first, so these changes between the
 * copies strand them:
 *
 * <ul>
 *   <li>A trim removes events that the copied checkpoint still needs.
 *   <li>A deletion erases the last event of a stream, which would have removed the stream's rows.
 *   <li>A projection parks an event. The read model has then passed an event that the copied record does not list.
 *   <li>A projection or handler is defined. It would start again after the restore, and a handler would skip the events in between.
 * </ul>
 *
 * An erasure of a single event strands nothing, because it does not wait for projections in a running store either.
 */
final class CheckpointInspection implements BackupRule.Inspection {

    private final BackupRule.Source source;

    /** The head of each event store before the first record was copied. Earlier trims and deletions have respected the records. */
    private final Map<String, Version> heads = new HashMap<>();

    /** The copied records, by topic and key. */
    private final Map<String, Map<String, Entry>> copied = new HashMap<>();

    private @Nullable String problem;

    CheckpointInspection(BackupRule.Source source) {
        this.source = source;
        source.forEachTopic(
                EventLog.OWNER.prefix(),
                topic -> heads.put(topic, source.read(topic, Selection.none()).head()));
    }

    @Override
    public void onEntry(String topic, Entry entry) {
        if (topic.startsWith(ProjectionRegistry.OWNER.prefix())) {
            copied.computeIfAbsent(topic, absent -> new TreeMap<>()).put(entry.key(), entry);
        } else if (topic.startsWith(EventLog.OWNER.prefix())
                && entry.version().isNewerThan(heads.getOrDefault(topic, Version.ABSENT))) {
            onNewEntry(topic, entry);
        }
    }

    private void onNewEntry(String topic, Entry entry) {
        if (entry.key().equals(Keys.TRIMMED)) {
            Version through = TrimMark.of(stored(entry)).position();
            check(topic, "a trim has overtaken", record -> record.needsEventsThrough(through));
        } else if (entry.key().startsWith(Keys.DELETIONS)) {
            Version last = Deletion.of(entry.key(), stored(entry)).position();
            String stream = entry.key().substring(Keys.DELETIONS.length());
            check(
                    topic,
                    "the deletion of a stream has overtaken",
                    record -> record.isBehind(last)
                            || record.firstParkedOf(stream).isPresent());
        }
    }

    private void check(String events, String cause, Predicate<ProjectionRecord> isStranded) {
        copied.forEach((topic, records) -> {
            if (belongsTo(topic, events)) {
                records.forEach((key, entry) -> {
                    if (isStranded.test(decode(topic, entry))) {
                        problem = cause + " the copy of " + describe(topic, key);
                    }
                });
            }
        });
    }

    /** An unusual name ends with its digest, and is cut off at a length that depends on the prefix. */
    private static boolean belongsTo(String records, String events) {
        String name = events.substring(EventLog.OWNER.prefix().length());
        int digest = name.lastIndexOf("sha256:");
        return digest >= 0
                ? records.endsWith(name.substring(digest))
                : !name.isEmpty() && records.equals(ProjectionRegistry.OWNER.topicName(name));
    }

    @Override
    public Optional<String> finish() {
        source.forEachTopic(ProjectionRegistry.OWNER.prefix(), topic -> {
            String after = null;
            Page page;
            do {
                page = source.read(topic, new Selection.Range("", after, Limits.MAX_PAGE, Selection.Order.ASCENDING));
                for (Entry current : page.entries()) {
                    compare(topic, current);
                    after = current.key();
                }
            } while (page.more());
        });
        return Optional.ofNullable(problem);
    }

    private void compare(String topic, Entry current) {
        Entry copy = copied.getOrDefault(topic, Map.of()).get(current.key());
        if (copy == null) {
            problem = describe(topic, current.key()) + " was defined during the backup";
        } else if (!copy.version().equals(current.version())
                && !ProjectionDefinition.isHandlerKey(current.key())
                && !Parking.of(decode(topic, copy)).equals(Parking.of(decode(topic, current)))) {
            problem = describe(topic, current.key()) + " has parked or retried events during the backup";
        }
    }

    private ProjectionRecord decode(String topic, Entry entry) {
        try {
            return entry.payload().value(source.codec().<ProjectionRecord>format(ProjectionRecord.class));
        } catch (UndecodableStateException e) {
            throw new RejectedException(
                    "the backup cannot check " + describe(topic, entry.key())
                            + "; give it the codec of the application",
                    e);
        }
    }

    private static String describe(String topic, String key) {
        return ProjectionDefinition.describe(key) + " in topic '" + topic + "'";
    }

    private static Versioned<byte[]> stored(Entry entry) {
        return new Versioned<>(entry.payload().bytes(), entry.version(), true);
    }

    /** The number of requested retries also reveals an event that was parked and retried in between. */
    private record Parking(Set<Version> positions, long requestedRetries) {

        static Parking of(ProjectionRecord record) {
            return new Parking(
                    record.generations()
                            .flatMap(generation -> generation.parked().stream())
                            .map(ProjectionStatus.FailedEvent::position)
                            .collect(Collectors.toSet()),
                    record.commands().parkedRetries());
        }
    }
}
