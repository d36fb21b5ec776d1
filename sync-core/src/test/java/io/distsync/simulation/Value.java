package io.distsync.simulation;

import io.distsync.backend.Change;
import io.distsync.backend.Payload;
import io.distsync.backend.PayloadFormat;
import io.distsync.codec.Codec;
import java.util.Objects;

/**
 * The value of the state and of the map's entries.
 *
 * @param write the number of the write that has created the value, which is unique in its topic, or 0 if no node has written it
 * @param updates the number of updates since the last put
 */
record Value(long write, long updates, String padding) {

    static final Value INITIAL = new Value(0, 0, "");

    private static final PayloadFormat<Value> FORMAT = Codec.json().format(Value.class);

    static final Payload UNDECODABLE = Payload.ofBytes(new byte[] {'{'});

    static Value writtenBy(Change change) {
        return Objects.requireNonNull(change.payload()).value(FORMAT);
    }

    Payload encoded() {
        return Payload.ofBytes(Payload.of(this, FORMAT).bytes());
    }

    Value updatedBy(long nextWrite) {
        return new Value(nextWrite, updates + 1, "");
    }
}
