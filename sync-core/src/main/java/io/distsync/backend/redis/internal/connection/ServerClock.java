package io.distsync.backend.redis.internal.connection;

import io.distsync.backend.redis.internal.script.Names;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.cluster.SlotHash;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** Reads the wall clock of a primary. On a cluster, it asks the connected primary with the lowest slot. */
public final class ServerClock {

    /** Some managed servers permit {@code TIME} only in scripts. The handshake has checked that this user may run it there. */
    private static final ServerScript SCRIPT = new ServerScript("return redis.call('TIME')", ScriptOutputType.MULTI);

    private final Topology topology;
    private final Names names;

    public ServerClock(Topology topology, Names names) {
        this.topology = topology;
        this.names = names;
    }

    public CompletionStage<Instant> read() {
        int slot = slot();
        return topology.on(slot, server -> readFrom(server, names.floor(slot)))
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(Failures.ofQuery("the read of the clock of Redis", failure)));
    }

    private int slot() {
        int slots = names.isCluster() ? SlotHash.SLOT_COUNT : 1;
        return IntStream.range(0, slots).filter(this::isConnected).findFirst().orElse(0);
    }

    private boolean isConnected(int slot) {
        Server server = topology.at(slot);
        return server != null && server.isConnected();
    }

    private static CompletionStage<Instant> readFrom(Server server, byte[] key) {
        return server.call(commands -> SCRIPT.<List<byte[]>>run(commands, key))
                .thenApply(time ->
                        Instant.ofEpochSecond(number(time.get(0))).plus(number(time.get(1)), ChronoUnit.MICROS));
    }

    private static long number(byte[] digits) {
        return Long.parseLong(new String(digits, StandardCharsets.US_ASCII));
    }
}
