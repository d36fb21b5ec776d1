package io.distsync.backend.redis;

import io.distsync.backend.Commit;
import io.distsync.backend.redis.internal.connection.Server;
import io.distsync.backend.redis.internal.connection.ServerMemory;
import io.distsync.backend.redis.internal.script.Names;
import io.distsync.backend.redis.internal.script.Replies;
import io.distsync.backend.redis.internal.script.Scripts.Kind;
import io.distsync.backend.support.KeyEncoding;
import io.distsync.internal.backend.LogSizeWarning;
import io.distsync.internal.backend.LogSizeWarning.Forecast;
import io.distsync.internal.concurrent.Randomness;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the logs that will take more than half of the memory that other data leaves on their server. A commit of this node only
 * raises the suspicion. A sample of the log decides, because other nodes write to it too. Thread-safe, and never blocks.
 */
final class RedisLogSizes {

    private static final Logger log = LoggerFactory.getLogger(RedisLogSizes.class);

    private static final int MIN_LOG_BYTES = 1 << 20;

    /** Chance picks about this many commits while the nodes write as much as the server holds, so a topic needs no state. */
    private static final int CHECKS_PER_CAPACITY = 128;

    private final LogSizeWarning warning = new LogSizeWarning("Redis");
    private final Names names;

    RedisLogSizes(Names names) {
        this.names = names;
    }

    void onCommit(Server server, Commit commit) {
        long bytes = commit.options().logPayloads() ? commit.payloadBytes() : 0;
        long retained = commit.options().retention().changes();
        long changes = commit.known().isAbsent() ? retained : commit.known().revision();
        Forecast suspected = new Forecast(bytes / Math.max(1, commit.mutations().size()), changes, retained);
        if (suspected.finalBytes() < MIN_LOG_BYTES || !warning.appliesTo(commit.topic(), retained)) {
            return;
        }
        ServerMemory memory = server.memory().recent();
        if (memory.capacity() > 0 && Randomness.current().nextLong(memory.capacity()) < bytes * CHECKS_PER_CAPACITY) {
            server.memory().refresh();
            if (outgrows(suspected, memory)) {
                sample(server, commit.topic(), retained, memory);
            }
        }
    }

    private void sample(Server server, String topic, long retained, ServerMemory memory) {
        server.run(Kind.SAMPLE, names.keys(topic), new byte[][] {KeyEncoding.encode(topic)})
                .thenAccept(reply -> {
                    Replies.requireKind("E", topic, reply);
                    Forecast forecast = new Forecast(Replies.number(reply, 2), Replies.number(reply, 1), retained);
                    if (outgrows(forecast, memory)) {
                        warning.report(topic, forecast, (long) roomFor(forecast, memory));
                    }
                })
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        log.debug("Failed to sample the log of topic '{}'", topic, failure);
                    }
                });
    }

    /** On a full server, a small log is not the cause. */
    private static boolean outgrows(Forecast forecast, ServerMemory memory) {
        return forecast.outgrows(Math.max(roomFor(forecast, memory), memory.capacity() / 10.0) / 2);
    }

    /** A server that evicts keys may always be full. */
    private static double roomFor(Forecast forecast, ServerMemory memory) {
        double others = memory.evicts() ? 0 : Math.max(0, memory.used() - forecast.presentBytes());
        return Math.max(0, memory.capacity() - others);
    }
}
