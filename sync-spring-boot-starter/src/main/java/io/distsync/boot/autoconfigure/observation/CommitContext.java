package io.distsync.boot.autoconfigure.observation;

import io.micrometer.observation.Observation;
import org.jspecify.annotations.Nullable;

/** The observation context of one attempt to commit a batch of calls. */
public final class CommitContext extends Observation.Context {

    private final String topic;
    private final int calls;
    private @Nullable String outcome;

    CommitContext(String topic, int calls) {
        this.topic = topic;
        this.calls = calls;
    }

    /** Returns the name of the topic. */
    public String topic() {
        return topic;
    }

    /** Returns the number of calls in the batch. */
    public int calls() {
        return calls;
    }

    /** Returns the outcome, or {@code null} while the operation is in flight. */
    public @Nullable String outcome() {
        return outcome;
    }

    void end(String value) {
        outcome = value;
    }
}
