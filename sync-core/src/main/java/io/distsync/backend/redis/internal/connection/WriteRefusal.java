package io.distsync.backend.redis.internal.connection;

import io.distsync.backend.redis.internal.RedisLogEvent;
import io.distsync.internal.concurrent.Futures;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether a server refuses all writes. A refused request starts that state, and a write without effect finds its
 * end. A healthy server therefore receives no probes. Thread-safe, and never blocks.
 */
public final class WriteRefusal {

    /** Operators configure this logger name for all connection events. */
    private static final Logger log = LoggerFactory.getLogger(Server.class);

    private static final Duration PROBE_INTERVAL = Duration.ofMillis(500);

    /** No hash has this field, and a key of another type rejects the command. */
    private static final byte[] NO_FIELD = {' '};

    private final String serverName;
    private final SessionManager sessions;
    private final Scheduler scheduler;
    private final AtomicReference<@Nullable String> problem = new AtomicReference<>();

    WriteRefusal(String serverName, SessionManager sessions, Scheduler scheduler) {
        this.serverName = serverName;
        this.sessions = sessions;
        this.scheduler = scheduler;
    }

    /** Returns a description of the refusal, or {@code null} if none is known. */
    public @Nullable String problem() {
        return problem.get();
    }

    /**
     * Starts the state if the failure is a refusal.
     *
     * @param key a key of the failed request. It leads the probes to the same shard.
     */
    public void onFailure(byte[] key, Throwable failure) {
        if (Failures.isWriteRefusal(failure)) {
            onRefusal(key, Failures.reason(failure));
        }
    }

    /** Starts the state after a script has returned the error of its write. */
    public void onRefusal(byte[] key, String error) {
        if (problem.compareAndSet(null, "Redis at " + serverName + " refuses writes: " + error)) {
            RedisLogEvent.STORE_WRITES_REFUSED.on(log).log("Redis at {} refuses writes: {}", serverName, error);
            probeLater(key);
        }
    }

    private void probeLater(byte[] key) {
        scheduler.schedule(() -> probe(key), PROBE_INTERVAL);
    }

    /** Any other failure ends the state too. A lost connection is an outage, and the next refused request starts over. */
    private void probe(byte[] key) {
        sessions.withSession(session -> session.commands().hdel(key, NO_FIELD)).whenComplete((removed, failure) -> {
            if (failure != null && Failures.isWriteRefusal(failure)) {
                probeLater(key);
                return;
            }
            if (failure == null || Failures.isErrorReply(Futures.unwrap(failure))) {
                RedisLogEvent.STORE_WRITES_ACCEPTED.on(log).log("Redis at {} no longer refuses writes", serverName);
            }
            problem.set(null);
        });
    }
}
