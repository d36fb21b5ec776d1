package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.backend.BackendFixture;
import io.distsync.backend.Capability;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A fixture on several real servers that the clients discover. The tests share the servers and use the real clock. */
abstract class RedisServersFixture implements BackendFixture {

    private static final Duration POLL = Duration.ofMillis(5);
    private static final Duration SWEEP = Duration.ofMillis(50);
    private static final String NO_PROXY = "clients discover the servers and bypass any proxy";

    private final Function<RedisSyncBackend.Builder, SyncBackend> backendFactory;
    private final List<SyncBackend> clients = new ArrayList<>();

    /** @param backendFactory creates each backend from its Redis builder */
    RedisServersFixture(Function<RedisSyncBackend.Builder, SyncBackend> backendFactory) {
        this.backendFactory = backendFactory;
    }

    /** Returns a builder for a backend on these servers. */
    abstract RedisSyncBackend.Builder client();

    @Override
    public final SyncBackend open() {
        SyncBackend backend =
                backendFactory.apply(client().heartbeat(Duration.ofSeconds(1)).sweep(SWEEP));
        clients.add(backend);
        return backend;
    }

    @Override
    public final Map<Capability, String> lacking() {
        Map<Capability, String> lacking = new EnumMap<>(Capability.class);
        lacking.put(
                Capability.WALL_CLOCK,
                "Redis measures leases with the wall clock of its machine, so a clock jump affects them");
        lacking.put(Capability.TIME, "the servers use the real clock; the standalone suite covers this");
        lacking.put(Capability.REFUSAL, "the standalone suite covers this");
        lacking.put(Capability.REWIND, "the standalone suite covers this");
        lacking.put(Capability.CONNECTION, NO_PROXY);
        lacking.put(Capability.SILENCE, NO_PROXY);
        lacking.put(Capability.LOST_REPLY, NO_PROXY);
        return lacking;
    }

    @Override
    public final Duration sweep() {
        return SWEEP;
    }

    @Override
    public final long forgottenAfter(long retained) {
        return 2 * retained + 512;
    }

    /** Waits until each client has reconnected. The eight topics spread the reads over the servers. */
    final void awaitReconnects() {
        for (SyncBackend client : clients) {
            for (String topic : List.of("a", "b", "c", "d", "e", "f", "g", "h")) {
                eventually()
                        .pollInterval(POLL)
                        .ignoreExceptions()
                        .until(() -> client.read(topic, Selection.none())
                                        .toCompletableFuture()
                                        .get()
                                != null);
            }
        }
    }

    @Override
    public final void close() {
        // The servers are shared, and the suite closes the clients.
    }
}
