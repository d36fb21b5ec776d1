package io.distsync.event;

import io.distsync.error.NotAppliedException;
import io.distsync.internal.message.Text;
import io.distsync.lease.FencingToken;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The data that a projection derives from events. A read model stores its checkpoint atomically with its contents, so
 * each event takes effect exactly once. A rebuild fills a new <em>generation</em> of the contents while readers use the
 * active generation. A read model belongs to one projection.
 */
public abstract sealed class ReadModel<E> permits MemoryReadModel, MapReadModel, SqlReadModel, SideEffects {

    ReadModel() {}

    /** Returns whether all nodes share the contents, so that only the elected owner may write. */
    abstract boolean isShared();

    /** Returns the kind and the name of shared contents, or else {@code null}. The text is stored, so it must not change. */
    @Nullable
    String identity() {
        return null;
    }

    /** Records the token, so that the writes of earlier owners fail. */
    abstract void takeOver(FencingToken token) throws SQLException;

    /** Returns the active generation, or 0 if there is none. */
    abstract long activeGeneration() throws SQLException;

    /** Returns the checkpoint of a generation, and creates the generation if necessary. */
    abstract Checkpoint open(FencingToken token, long generation) throws SQLException;

    /**
     * Applies the events if the generation is at {@code from}, and moves it to {@code to}. After a failure, the stored
     * checkpoint shows which events were applied.
     *
     * @param guard runs before each event, and throws if the work must end
     */
    abstract void apply(
            FencingToken token,
            long generation,
            List<RecordedEvent<E>> events,
            Checkpoint from,
            Checkpoint to,
            Runnable guard)
            throws SQLException;

    /** Directs readers to an open generation. */
    abstract void activate(FencingToken token, long generation) throws SQLException;

    /** Returns whether a failure to apply an event is retried without a limit, instead of counting against that event. */
    boolean isOutage(Throwable failure) {
        return Outages.isOutage(failure);
    }

    /** Returns why the contents of a generation may be wrong and cannot be built again, if that is so. */
    Optional<String> damage(long generation) {
        return Optional.empty();
    }

    /** Returns a view for writing the generation of an {@link Upgrade}. It has its own fence, so the owner continues. */
    ReadModel<E> forUpgrade() {
        throw new UnsupportedOperationException("only a shared read model has versions");
    }

    /** Atomically excludes the writers of {@link #forUpgrade}, and directs readers to their generation. */
    void promote(FencingToken token, long generation) throws SQLException {
        throw new UnsupportedOperationException("only a shared read model has versions");
    }

    /** Deletes the generations before the active generation. It runs beside the other methods, and calls the guard before each step. */
    abstract void deleteBefore(FencingToken token, long generation, Runnable guard) throws SQLException;

    static NotAppliedException superseded(String name) {
        return new SupersededException(name);
    }

    /** Describes a failure for the status. The message of any other exception may contain the application's data. */
    static String problemOf(Throwable failure) {
        return failure instanceof SupersededException
                ? String.valueOf(failure.getMessage())
                : failure.getClass().getName();
    }

    private static final class SupersededException extends NotAppliedException {

        private static final long serialVersionUID = 1L;

        SupersededException(String name) {
            super("read model '" + Text.quote(name) + "' has a newer owner or another checkpoint; if this persists,"
                    + " another projection writes it, and each projection needs its own read model");
        }
    }
}
