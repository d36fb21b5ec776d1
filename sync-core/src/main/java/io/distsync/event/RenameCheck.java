package io.distsync.event;

import io.distsync.MapEntry;
import io.distsync.SyncMap;
import io.distsync.admin.ResourceKind;
import io.distsync.backend.Subscription;
import io.distsync.error.SyncException;
import io.distsync.event.internal.append.Futures;
import io.distsync.internal.deployment.Disagreements;
import io.distsync.internal.message.Text;
import io.distsync.internal.service.RecipeMap;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a new event handler that seems to replace another one without continuing at its checkpoint. The other handler is older and
 * comes from the same package, but this node does not define it, and no node runs it.
 */
final class RenameCheck implements Subscription {

    /* Threads. The checks run one after another on threads of the event store. The monitor guards the timer. */

    private static final Logger log = LoggerFactory.getLogger(RenameCheck.class);

    /** Leaves the application time to define its other handlers. */
    private static final Duration FIRST_DELAY = Duration.ofSeconds(2);

    private static final Duration INTERVAL = Duration.ofSeconds(30);

    /** A rolling upgrade has an hour to stop the nodes of the former handler. */
    private static final int MAX_CHECKS = 120;

    private final ProjectionDefinition<?> definition;
    private final SyncMap<ProjectionRecord> records;
    private final Predicate<String> isDefined;
    private final Set<String> reported = new HashSet<>();
    private Scheduler.Cancellable timer = () -> {};
    private volatile boolean closed;

    /** @param isDefined tests whether this node defines the handler with a given key */
    RenameCheck(ProjectionDefinition<?> definition, SyncMap<ProjectionRecord> records, Predicate<String> isDefined) {
        this.definition = definition;
        this.records = records;
        this.isDefined = isDefined;
    }

    /** Starts the checks in the background. */
    void start(ProjectionRecord created, ResourceKind elections) {
        schedule(created, elections, 1);
    }

    private synchronized void schedule(ProjectionRecord created, ResourceKind elections, int number) {
        Runnable task = () -> {
            if (check(created, elections) && (number < MAX_CHECKS || !reported.isEmpty())) {
                schedule(created, elections, number + 1);
            }
        };
        if (!closed) {
            EventLog<?> events = definition.events();
            timer = events.topic()
                    .timer()
                    .schedule(() -> events.threads().execute(task), number == 1 ? FIRST_DELAY : INTERVAL);
        }
    }

    /** Compares the new handler with the stored ones, and returns whether a later check can have another result. */
    boolean check(ProjectionRecord created, ResourceKind elections) {
        Disagreements disagreements =
                Disagreements.of(definition.events().service().backend());
        String store = definition.events().name();
        Set<String> ended = new HashSet<>(reported);
        boolean hasCandidates = false;
        try {
            for (MapEntry<ProjectionRecord> other :
                    Futures.join(RecipeMap.of(records).readDecodable()).entries()) {
                if (isDefined.test(other.key()) || !mayReplace(created, other.value())) {
                    continue;
                }
                hasCandidates = true;
                Version start = Objects.requireNonNull(
                        Objects.requireNonNull(created.start()).position());
                Version checkpoint = other.value().report().active().position();
                if (!checkpoint.equals(start) && ProjectionInventory.ownerOf(elections, store, other.key()) == null) {
                    if (closed) {
                        return false; // the handlers of a stopping node look abandoned, including this one
                    }
                    String subject = other.key() + "@" + store;
                    ended.remove(subject);
                    reported.add(subject);
                    disagreements.report(Disagreements.Kind.HANDLER, subject, describe(other.key(), checkpoint, start));
                }
            }
        } catch (SyncException e) {
            log.debug("Failed to look for the predecessor of {}", definition, e);
            return true;
        }
        ended.forEach(subject -> disagreements.resolve(Disagreements.Kind.HANDLER, subject));
        reported.removeAll(ended);
        return hasCandidates;
    }

    private static boolean mayReplace(ProjectionRecord created, ProjectionRecord other) {
        HandlerStart start = other.start();
        return start != null
                && Objects.equals(other.declaredIn(), created.declaredIn())
                && start.epochMillis()
                        <= Objects.requireNonNull(created.start()).epochMillis();
    }

    private String describe(String formerKey, Version checkpoint, Version start) {
        String former = Text.quote(ProjectionDefinition.nameOf(formerKey));
        return "The new handler '" + Text.quote(definition.name()) + "' of event store '"
                + Text.quote(definition.events().name()) + "' has started after position " + start
                + ", and no node runs handler '" + former + "', which has stopped at " + checkpoint
                + ". If you have renamed it, the events between these positions are "
                + (start.isNewerThan(checkpoint) ? "skipped; read them with readAll, and handle them" : "handled twice")
                + ". To avoid this, keep the name, or start with EventHandlerOptions.after(checkpoint)."
                + " Call removeHandler(\"" + former + "\") to retire the former handler";
    }

    @Override
    public synchronized void close() {
        closed = true;
        timer.cancel();
    }
}
