package io.distsync.backend.redis.internal.sentinel;

import static java.util.stream.Collectors.toMap;

import io.distsync.backend.redis.internal.connection.Failures;
import io.distsync.backend.redis.internal.sentinel.SentinelReport.Address;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.CommandOutput;
import io.lettuce.core.output.ListOfMapsOutput;
import io.lettuce.core.output.MapOutput;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.output.ValueListOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * The commands that a node sends to a sentinel. They share the connection of the subscription, so announcements and
 * replies arrive in the order in which the sentinel produced them.
 *
 * @param master the name under which the sentinels know the primary
 */
record SentinelCommands(StatefulRedisPubSubConnection<String, String> connection, String master) {

    private static final String FAILOVER_STARTED = "+try-failover";
    private static final StringCodec CODEC = StringCodec.UTF8;

    /** Subscribes to the events that change a {@link SentinelReport}, and to the arrival of a sentinel. */
    CompletionStage<Void> subscribe() {
        return connection
                .async()
                .subscribe(
                        FAILOVER_STARTED,
                        "+promoted-slave",
                        "+switch-master",
                        "-failover-abort-not-elected",
                        "-failover-abort-no-good-slave",
                        "-failover-abort-slave-timeout",
                        "+sentinel");
    }

    boolean announcesFailover(String channel, String message) {
        return channel.equals(FAILOVER_STARTED) && message.startsWith("master " + master + " ");
    }

    CompletionStage<SentinelReport> report() {
        return send(new MapOutput<>(CODEC), "MASTER", master).thenApply(SentinelReport::parse);
    }

    /** Asks only for the address of the primary, which every user of a Sentinel client may do. */
    CompletionStage<SentinelReport> address() {
        return send(new ValueListOutput<>(CODEC), "GET-MASTER-ADDR-BY-NAME", master)
                .thenApply(SentinelReport::parseAddress);
    }

    CompletionStage<String> id() {
        return send(new StatusOutput<>(CODEC), "MYID");
    }

    /** Asks for the other running sentinels of the primary, by id. */
    CompletionStage<Map<String, Address>> peers() {
        return send(new ListOfMapsOutput<>(CODEC), "SENTINELS", master)
                .thenApply(peers -> peers.stream()
                        .filter(peer -> !isDown(peer))
                        .collect(toMap(
                                peer -> SentinelReport.field(peer, "runid"), Address::parse, (first, other) -> first)));
    }

    /** Asks whether the sentinel finds this primary healthy, and all of its replicas down. */
    CompletionStage<Boolean> areReplicasDown(Address primary) {
        return send(new ListOfMapsOutput<>(CODEC), "REPLICAS", master)
                .thenCombine(
                        send(new MapOutput<>(CODEC), "MASTER", master),
                        (replicas, fields) -> !replicas.isEmpty()
                                && replicas.stream().allMatch(SentinelCommands::isDown)
                                && "master".equals(fields.get("flags"))
                                && Address.parse(fields).equals(primary));
    }

    private static boolean isDown(Map<String, String> instance) {
        return SentinelReport.field(instance, "flags").contains("s_down");
    }

    private <T> CompletionStage<T> send(CommandOutput<String, String, T> output, String... words) {
        return Failures.capture(() ->
                connection.async().dispatch(CommandType.SENTINEL, output, new CommandArgs<>(CODEC).addValues(words)));
    }
}
