package io.distsync.backend.redis.internal.connection;

import io.distsync.backend.redis.internal.script.Names;
import io.distsync.backend.redis.internal.script.ScriptArguments;
import io.distsync.backend.redis.internal.script.Sha1;
import io.distsync.backend.redis.internal.script.Sharding;
import io.distsync.error.BackendUnavailableException;
import io.lettuce.core.cluster.SlotHash;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * The servers that together hold all topics, in an order on which all nodes agree.
 *
 * <p>The slot map of a node can be outdated, so each primary of a cluster reports its own slots. A primary raises its
 * configuration epoch when it receives a slot. The layout therefore also changes if a slot moves away and returns.
 *
 * @param layout a digest of the identity, the configuration epoch and the slots of each server
 */
public record Primaries(String layout, List<Server> servers) {

    /** The line of {@code CLUSTER NODES} in which a server describes itself. */
    private record Claim(Server server, String id, String epoch, List<String> slots) {

        static Claim parse(Server server, String nodes) {
            List<String> fields = nodes.lines()
                    .map(line -> Arrays.asList(line.trim().split(" ", -1)))
                    .filter(line -> line.size() >= 8 && line.get(2).contains("myself"))
                    .findFirst()
                    .orElseThrow(() -> new BackendUnavailableException("CLUSTER NODES omits the server itself"));
            return new Claim(server, fields.get(0), fields.get(6), fields.subList(8, fields.size()));
        }

        boolean isMigrating() {
            return slots.stream().anyMatch(range -> range.startsWith("["));
        }

        int slotCount() {
            return slots.stream()
                    .map(range -> range.split("-", -1))
                    .mapToInt(ends -> Integer.parseInt(ends[ends.length - 1]) - Integer.parseInt(ends[0]) + 1)
                    .sum();
        }
    }

    /** Reads the primaries. The result fails while a slot migrates or has no known server. */
    public static CompletionStage<Primaries> read(Topology topology, Names names) {
        if (names.sharding() != Sharding.CLUSTER) {
            return topology.on(
                    names.slotOfSlotList(),
                    server -> CompletableFuture.completedFuture(new Primaries("0", List.of(server))));
        }
        return topology.initialized()
                .thenCompose(initialized -> Stages.all(
                        servers(topology),
                        server -> server.call(commands -> commands.clusterNodes())
                                .thenApply(nodes -> Claim.parse(server, nodes))))
                .thenApply(claims -> of(claims, topology));
    }

    private static Set<Server> servers(Topology topology) {
        Set<Server> servers = new LinkedHashSet<>();
        for (int slot = 0; slot < SlotHash.SLOT_COUNT; slot++) {
            Server server = topology.at(slot);
            if (server == null) {
                topology.refreshSoon();
                throw topology.unavailable(slot);
            }
            servers.add(server);
        }
        return servers;
    }

    private static Primaries of(List<Claim> claims, Topology topology) {
        if (claims.stream().anyMatch(Claim::isMigrating)) {
            throw new BackendUnavailableException(
                    "the topics cannot be listed while Redis migrates a slot; try again after the resharding");
        }
        if (claims.stream().mapToInt(Claim::slotCount).sum() != SlotHash.SLOT_COUNT) {
            topology.refreshSoon();
            throw new BackendUnavailableException(
                    "the topics cannot be listed, because slots of the Redis Cluster have just moved; try again");
        }
        List<Claim> owners = claims.stream()
                .filter(claim -> claim.slotCount() > 0)
                .sorted(Comparator.comparing(Claim::id))
                .toList();
        String layout = owners.stream()
                .map(claim -> claim.id() + " " + claim.epoch() + " " + claim.slots())
                .collect(Collectors.joining("\n"));
        return new Primaries(
                HexFormat.of().formatHex(Sha1.of(ScriptArguments.ascii(layout)), 0, Long.BYTES),
                owners.stream().map(Claim::server).toList());
    }
}
