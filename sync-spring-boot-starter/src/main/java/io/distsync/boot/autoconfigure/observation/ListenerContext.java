package io.distsync.boot.autoconfigure.observation;

import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import java.util.Map;

/** The observation context of a listener call. The carrier contains the headers of the delivered change. */
public final class ListenerContext extends ReceiverContext<Map<String, String>> {

    private final String topic;
    private final String listener;

    ListenerContext(String topic, String listener, Map<String, String> headers) {
        super((carrier, name) -> carrier.get(name), Kind.CONSUMER);
        this.topic = topic;
        this.listener = listener;
        setCarrier(headers);
    }

    /** Returns the name of the topic. */
    public String topic() {
        return topic;
    }

    /** Returns the name of the listener. */
    public String listener() {
        return listener;
    }
}
