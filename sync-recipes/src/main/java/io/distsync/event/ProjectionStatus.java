package io.distsync.event;

import io.distsync.version.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last known status of a projection or an event handler.
 *
 * @param owner the name of the owning process, or {@code null} if there is none or the read model is in memory
 * @param problem the reason for the states {@code FAILED} and {@code RETRYING}, and for {@code WAITING}
 *     if this node has not started the projection or events have waited too long
 * @param active the generation that readers use
 * @param rebuild the generation that will replace it, or {@code null} without a rebuild. During an upgrade, it is the
 *     generation of the higher version
 */
public record ProjectionStatus(
        String store,
        String name,
        State state,
        @Nullable String owner,
        @Nullable String problem,
        Generation active,
        @Nullable Generation rebuild) {

    /** The activity of a projection. */
    public enum State {
        /** The projection has not started, has no owner, or has {@linkplain ProjectionOptions#withStallTime stalled}. */
        WAITING,
        /** The projection processes events or waits for them. */
        RUNNING,
        /** The projection retries after an outage, a failed event or a failed deletion of replaced generations. */
        RETRYING,
        /** An operator has stopped the projection. */
        STOPPED,
        /** An event has failed, a checkpoint is gone, or the projection has built another read model than that of this node. */
        FAILED
    }

    /**
     * The progress of one generation of a read model.
     *
     * @param checkpoint the position of the last processed event
     * @param lag the revisions of the event store's topic up to its last event, or 0 if no event is waiting
     * @param failed the event that this generation retries, or before which it has stopped
     */
    public record Generation(
            long number,
            Version checkpoint,
            long lag,
            @Nullable FailedEvent failed,
            List<FailedEvent> parked,
            long skipped) {

        public Generation {
            parked = List.copyOf(parked);
        }
    }

    /**
     * An event that a projection could not apply.
     *
     * @param exception the class of the exception. Its message may quote the event, so only the log and the inventory contain it
     */
    public record FailedEvent(String stream, long number, Version position, String exception) {}
}
