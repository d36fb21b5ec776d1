package io.distsync.backend.redis;

import io.distsync.backend.redis.internal.connection.Topology;
import io.distsync.backend.redis.internal.script.Names;
import io.distsync.time.Scheduler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tells the nodes with a {@link Broadcaster} that this node commits without one. It publishes the name of a written topic at most once
 * a minute, without waiting for the reply, and stores nothing. Thread-safe.
 */
final class BypassNotice {

    /** Takes the place of a topic in the name of the channel. It is no valid topic name. */
    static final String TOPIC = "!bypass";

    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final Topology topology;
    private final Names names;
    private final Scheduler scheduler;
    private final AtomicBoolean due = new AtomicBoolean(true);

    BypassNotice(Topology topology, Names names, Scheduler scheduler) {
        this.topology = topology;
        this.names = names;
        this.scheduler = scheduler;
    }

    void onCommit(String topic) {
        if (due.get() && due.getAndSet(false)) {
            scheduler.schedule(() -> due.set(true), INTERVAL);
            byte[] channel = names.channel(TOPIC).getBytes(StandardCharsets.US_ASCII);
            byte[] message = topic.getBytes(StandardCharsets.US_ASCII);
            var unused = topology.on(
                    names.slot(TOPIC),
                    server -> server.call(commands -> names.isCluster()
                            ? commands.spublish(channel, message)
                            : commands.publish(channel, message)));
        }
    }
}
