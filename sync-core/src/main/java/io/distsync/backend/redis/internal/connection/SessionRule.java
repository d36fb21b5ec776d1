package io.distsync.backend.redis.internal.connection;

/** Decides how the replies of a server affect its {@link Session}. All methods are pure functions. */
final class SessionRule {

    /** The step after a heartbeat reply. */
    enum HeartbeatStep {
        /** The server still has the replication id of the session. */
        CONFIRM,
        /** The server has a new replication id, so the session needs new scripts. */
        REFRESH,
        /** The server has become a Redis replica. */
        DROP
    }

    /** The step after a session was refreshed on the same connections. */
    enum RefreshStep {
        /** The server has the same data. It had only lost the scripts, or has a new id. */
        CONTINUE,
        /** The server may have lost data, so subscriptions must verify their positions. */
        RESYNC
    }

    private SessionRule() {}

    static HeartbeatStep afterHeartbeat(ServerInfo session, ServerInfo reported) {
        if (!reported.isPrimary()) {
            return HeartbeatStep.DROP;
        }
        return session.isAnonymous() || reported.replicationId().equals(session.replicationId())
                ? HeartbeatStep.CONFIRM
                : HeartbeatStep.REFRESH;
    }

    static RefreshStep afterRefresh(ServerInfo previous, ServerInfo refreshed) {
        return refreshed.incarnation().equals(previous.incarnation())
                        || refreshed.former().contains(previous.incarnation())
                ? RefreshStep.CONTINUE
                : RefreshStep.RESYNC;
    }

    /**
     * Returns whether a session that ended with this failure delays the next reconnect further. The handshake detects a
     * {@link ServerCondition} and backs off by itself, but any other rejection may recur after a successful handshake.
     */
    static boolean increasesBackoff(Throwable failure) {
        return Failures.isErrorReply(failure) && !Failures.isServerCondition(failure);
    }

    /** Returns whether a failed command ends the session. The driver reports broken connections separately. */
    static boolean dropsAfterCommand(Throwable failure) {
        return Failures.isServerCondition(failure);
    }

    /**
     * Returns whether a failed PING ends the session. Most error replies count as a sign of life. For example, a
     * server that cannot write to its disk rejects PING but still serves reads.
     */
    static boolean dropsAfterPing(Throwable failure) {
        return !Failures.isErrorReply(failure) || Failures.isServerCondition(failure);
    }

    /**
     * Returns whether a failed subscription ends the session. A rejection by the responsible server does, because the
     * missing feed would otherwise go unnoticed. A full server receives the subscription again instead.
     */
    static boolean dropsAfterSubscribe(Throwable failure) {
        return Failures.isErrorReply(failure) && !Failures.isWrongServer(failure) && !Failures.isOutOfMemory(failure);
    }
}
