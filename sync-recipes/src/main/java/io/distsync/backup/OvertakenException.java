package io.distsync.backup;

/** Concurrent changes have made an attempt useless, but another attempt may succeed. */
final class OvertakenException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    OvertakenException(String reason) {
        super(reason, null, false, false);
    }

    OvertakenException(String topic, String reason) {
        this("topic '" + topic + "' " + reason);
    }
}
