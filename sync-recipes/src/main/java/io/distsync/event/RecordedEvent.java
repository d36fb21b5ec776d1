package io.distsync.event;

import io.distsync.version.Version;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * A stored event.
 *
 * @param number the place in its stream, from 1
 * @param position the place in the event store. Positions increase in commit order and have gaps
 * @param type the type name under which the event was stored
 * @param time the time of the append, by the clock of the appending node
 * @param data the event, after upcasting
 * @param metadata the application's entries and the tracing headers of the append
 */
public record RecordedEvent<E>(
        String stream,
        long number,
        Version position,
        String id,
        String type,
        Instant time,
        E data,
        Map<String, String> metadata) {

    /** The metadata name for the user who caused the event. */
    public static final String USER = "user";

    /** The metadata name for the id that all events of one business process share. */
    public static final String CORRELATION_ID = "correlationId";

    /** The metadata name for the id of the command or event that caused the event. */
    public static final String CAUSATION_ID = "causationId";

    public RecordedEvent {
        metadata = Map.copyOf(metadata);
    }

    /** Returns the {@link #USER} entry. */
    public Optional<String> user() {
        return Optional.ofNullable(metadata.get(USER));
    }

    /** Returns the {@link #CORRELATION_ID} entry, or else the W3C trace id of the append. */
    public Optional<String> correlationId() {
        return Optional.ofNullable(metadata.get(CORRELATION_ID)).or(() -> traceParentField(1));
    }

    /** Returns the {@link #CAUSATION_ID} entry, or else the W3C span id of the append. */
    public Optional<String> causationId() {
        return Optional.ofNullable(metadata.get(CAUSATION_ID)).or(() -> traceParentField(2));
    }

    private Optional<String> traceParentField(int index) {
        String[] fields = metadata.getOrDefault("traceparent", "").split("-", -1);
        return fields.length < 4 ? Optional.empty() : Optional.of(fields[index]);
    }
}
