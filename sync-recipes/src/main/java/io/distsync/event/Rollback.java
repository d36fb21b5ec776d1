package io.distsync.event;

import io.distsync.event.ProjectionRecord.Commands;
import io.distsync.event.internal.format.Keys;
import io.distsync.internal.log.LogEvent;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests a rebuild for an owner that cannot continue the generation of a higher version. The highest version wins the
 * election, so such an owner shows that no newer node remains. It first waits for the stall time, in which a restarted node
 * can return. Not thread-safe.
 */
final class Rollback {

    private static final Logger log = LoggerFactory.getLogger(Rollback.class);

    private final ProjectionDefinition<?> definition;
    private final ProjectionControl control;
    private @Nullable Future<?> grace;

    Rollback(WriterTerm<?> writerTerm) {
        this.definition = writerTerm.definition();
        this.control = writerTerm.control();
    }

    /** Returns whether the commands have changed. */
    boolean requestIfDue(Commands commands, GenerationWriter<?> active, @Nullable GenerationWriter<?> rebuild) {
        long generation = active.progress().generation();
        boolean stranded = active.isOfHigherVersion() && (rebuild == null || rebuild.isOfHigherVersion());
        // A generation that the commands do not know may belong to another projection, which would replace it again.
        if (!stranded || commands.stopped() || commands.generation() < generation) {
            return false;
        }
        if (grace == null) {
            grace = control.wakeAfter(definition.options().stallTime());
        }
        if (!grace.isDone()) {
            return false;
        }
        grace = null;
        if (definition.events().map().get(Keys.TRIMMED).isPresent()) {
            return false;
        }
        control.command(stored -> stored.equals(commands) ? stored.rebuildAfter(generation, false) : stored);
        LogEvent.PROJECTION_ROLLING_BACK
                .on(log)
                .log(
                        "Projection {} is rebuilt with version {}, because no node of a higher version remains",
                        definition,
                        definition.version());
        return true;
    }
}
