package io.distsync.backend.faults;

import io.distsync.error.OutcomeUnknownException;
import io.distsync.testsupport.history.Operation;
import io.distsync.version.Version;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One call of a worker and its result.
 *
 * @param operation the call as the linearizability checker reads it; has no output if the call failed
 * @param version the written version, or null if no write was acknowledged
 * @param elapsed the duration of the call
 * @param failure the exception that the call threw, or null
 */
record Call(
        String topic,
        String worker,
        Operation<LedgerModel.Input, LedgerModel.Output> operation,
        @Nullable Version version,
        Duration elapsed,
        @Nullable Throwable failure) {

    /** The reason for an {@link OutcomeUnknownException}, recognised by a fragment of its message. */
    enum UnknownReason {
        /** The deadline passed. */
        DEADLINE("no outcome within"),
        /** The store's request memory no longer reaches back to the request. */
        FORGOTTEN("the store no longer knows whether"),
        /** The commit expects an absent entry, so a delayed attempt could still be applied after a delete. */
        ABSENCE("it may still arrive and pass its checks");

        private final String messageFragment;

        UnknownReason(String messageFragment) {
            this.messageFragment = messageFragment;
        }

        static @Nullable UnknownReason of(OutcomeUnknownException unknown) {
            for (UnknownReason reason : values()) {
                if (String.valueOf(unknown.getMessage()).contains(reason.messageFragment)) {
                    return reason;
                }
            }
            return null;
        }
    }

    String id() {
        return operation.input().writeId();
    }

    boolean isAcknowledged() {
        return version != null;
    }

    boolean isUnknown() {
        return failure instanceof OutcomeUnknownException;
    }
}
