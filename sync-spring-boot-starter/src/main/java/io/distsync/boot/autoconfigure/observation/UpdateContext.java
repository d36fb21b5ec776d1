package io.distsync.boot.autoconfigure.observation;

import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The observation context of a call that may change a topic. The carrier's entries are sent as headers of the changes.
 */
public final class UpdateContext extends SenderContext<Map<String, String>> {

    private final String topic;
    private final String operation;
    private @Nullable String outcome;

    UpdateContext(String topic, String operation) {
        super(
                (carrier, name, value) -> {
                    if (carrier != null) {
                        carrier.put(name, value);
                    }
                },
                Kind.PRODUCER);
        this.topic = topic;
        this.operation = operation;
        setCarrier(new LinkedHashMap<>()); // Keep the order: propagators write the most important headers first.
    }

    /** Returns the name of the topic. */
    public String topic() {
        return topic;
    }

    /** Returns {@code update}, {@code send}, {@code delete}, {@code compare_and_set} or {@code commit}. */
    public String operation() {
        return operation;
    }

    /** Returns the outcome, or {@code null} while the operation is in flight. */
    public @Nullable String outcome() {
        return outcome;
    }

    void end(String value) {
        outcome = value;
    }
}
