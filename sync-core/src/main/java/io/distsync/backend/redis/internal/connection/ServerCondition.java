package io.distsync.backend.redis.internal.connection;

import io.distsync.error.BackendUnavailableException;
import java.util.Arrays;

/**
 * The temporary conditions in which a reachable server cannot serve topics. Redis reports each condition in two ways: as
 * a field of INFO and as an error code. The handshake fails in such a condition, and an open session is dropped. Views
 * are therefore stale until a reconnect succeeds.
 */
enum ServerCondition {

    /** The server is a Redis replica. The reconnect finds the new primary. */
    REPLICA("role", "slave", "READONLY", "the server is a replica"),

    /** The server loads its data from disk. It rejects PING too, so the heartbeat of an idle node detects it. */
    LOADING("loading", "1", "LOADING", "the server is loading its data");

    private final String infoField;
    private final String infoValue;
    private final String errorCode;
    private final String message;

    ServerCondition(String infoField, String infoValue, String errorCode, String message) {
        this.infoField = infoField;
        this.infoValue = infoValue;
        this.errorCode = errorCode;
        this.message = message;
    }

    static boolean anyHasErrorCode(String code) {
        return Arrays.stream(values()).anyMatch(condition -> condition.errorCode.equals(code));
    }

    /** @throws BackendUnavailableException if the server reports any of the conditions */
    static void requireNone(ServerInfo info) {
        for (ServerCondition condition : values()) {
            if (condition.isReportedBy(info)) {
                throw condition.toException();
            }
        }
    }

    boolean isReportedBy(ServerInfo info) {
        return infoValue.equals(info.fields().get(infoField));
    }

    BackendUnavailableException toException() {
        return new BackendUnavailableException(message);
    }
}
