package io.distsync.boot.autoconfigure.observation;

import io.micrometer.common.docs.KeyName;
import io.micrometer.observation.docs.ObservationDocumentation;

/**
 * The definitions of all observations. Topic, listener and job names have high cardinality, so they appear only on spans.
 */
public enum SyncObservation implements ObservationDocumentation {

    /** A call that may change a topic, from invocation to outcome. */
    UPDATE("sync.update", "sync update"),

    /** One attempt to commit a batch of calls. */
    COMMIT("sync.commit", "sync commit"),

    /** A listener call. */
    LISTENER("sync.listener", "sync listener"),

    /** One attempt of a job. */
    JOB("sync.job", "sync job");

    /** The key names of the observations. */
    public enum Key implements KeyName {
        /** The operation: {@code update}, {@code send}, {@code delete}, {@code compare_and_set} or {@code commit}. */
        OPERATION("operation"),

        /** The outcome of the call, commit or attempt. */
        OUTCOME("outcome"),

        /** The name of the topic. */
        TOPIC("sync.topic"),

        /** The number of calls in a commit. */
        CALLS("sync.calls"),

        /** The name of the listener. */
        LISTENER("sync.listener.name"),

        /** The name of the job. */
        JOB("sync.job.name"),

        /** The due time of the run. */
        DUE("sync.job.due"),

        /** The number of the attempt, from 1. */
        ATTEMPT("sync.job.attempt"),

        /** The index of the shard, or {@code none}. */
        SHARD("sync.job.shard");

        private final String key;

        Key(String key) {
            this.key = key;
        }

        @Override
        public String asString() {
            return key;
        }
    }

    private final String meter;
    private final String span;

    SyncObservation(String meter, String span) {
        this.meter = meter;
        this.span = span;
    }

    @Override
    public String getName() {
        return meter;
    }

    @Override
    public String getContextualName() {
        return span;
    }

    @Override
    public KeyName[] getLowCardinalityKeyNames() {
        return switch (this) {
            case UPDATE -> new KeyName[] {Key.OPERATION, Key.OUTCOME};
            case COMMIT, JOB -> new KeyName[] {Key.OUTCOME};
            case LISTENER -> new KeyName[0];
        };
    }

    @Override
    public KeyName[] getHighCardinalityKeyNames() {
        return switch (this) {
            case UPDATE -> new KeyName[] {Key.TOPIC};
            case COMMIT -> new KeyName[] {Key.TOPIC, Key.CALLS};
            case LISTENER -> new KeyName[] {Key.TOPIC, Key.LISTENER};
            case JOB -> new KeyName[] {Key.JOB, Key.DUE, Key.ATTEMPT, Key.SHARD};
        };
    }
}
