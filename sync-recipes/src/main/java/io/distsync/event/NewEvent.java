package io.distsync.event;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * An event with an id that the application has chosen. The id makes an append safe to repeat.
 *
 * @param id 1 to 400 characters that identify the event within its stream
 * @param metadata at most 8,192 characters; takes precedence over the metadata that the event store adds
 */
public record NewEvent<E>(String id, E data, Map<String, String> metadata) {

    public NewEvent {
        ArgumentChecks.name("event id", id);
        Objects.requireNonNull(data, "data");
        metadata = ArgumentChecks.metadata(metadata);
    }

    /** Returns an event without metadata. */
    public static <E> NewEvent<E> of(String id, E data) {
        return new NewEvent<>(id, data, Map.of());
    }

    /** Returns a copy with an additional metadata entry. */
    public NewEvent<E> with(String name, String value) {
        Map<String, String> extended = new HashMap<>(metadata);
        extended.put(name, value);
        return new NewEvent<>(id, data, extended);
    }

    /** Returns a copy that names the given event as its cause and shares its correlation id. */
    public NewEvent<E> causedBy(RecordedEvent<?> cause) {
        return with(RecordedEvent.CAUSATION_ID, cause.id())
                .with(RecordedEvent.CORRELATION_ID, cause.correlationId().orElse(cause.id()));
    }
}
