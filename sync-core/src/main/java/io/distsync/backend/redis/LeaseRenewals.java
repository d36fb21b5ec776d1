package io.distsync.backend.redis;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.distsync.backend.Lease;
import io.distsync.backend.redis.internal.connection.TopicRouter;
import io.distsync.backend.redis.internal.script.Names;
import io.distsync.backend.redis.internal.script.Replies;
import io.distsync.backend.redis.internal.script.ScriptArguments;
import io.distsync.backend.redis.internal.script.Scripts.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Renews leases with few calls. {@code renew.lua} renews the leases of many topics in one slot. The leases that it
 * cannot renew fall back to {@code keepalive.lua}, which handles one topic and decides whether a lease is lost.
 */
final class LeaseRenewals {

    private static final int LEASES_PER_CALL = 100;

    private final TopicRouter router;
    private final Names names;

    LeaseRenewals(TopicRouter router, Names names) {
        this.router = router;
        this.names = names;
    }

    /** Renews the leases and returns the lost ones. */
    CompletionStage<List<Lease>> renew(Collection<Lease> leases) {
        return renewGroups(leases, lease -> names.slot(lease.topic()), this::renewInSlot);
    }

    private CompletionStage<List<Lease>> renewInSlot(List<Lease> leases) {
        String topic = leases.get(0).topic();
        return router.sendRenewal(
                topic,
                server -> server.run(Kind.RENEW, names.renewKeys(leases), ScriptArguments.renew(leases))
                        .thenApply(reply -> Replies.notRenewed(topic, leases, reply))
                        .thenCompose(undecided -> renewGroups(undecided, Lease::topic, this::renewInTopic)));
    }

    private CompletionStage<List<Lease>> renewInTopic(List<Lease> leases) {
        String topic = leases.get(0).topic();
        byte[][] arguments = ScriptArguments.keepAlive(topic, leases);
        return router.sendRenewal(
                topic,
                server -> server.run(Kind.KEEPALIVE, names.keys(topic), arguments)
                        .thenApply(reply -> Replies.notRenewed(topic, leases, reply)));
    }

    private static <K> CompletionStage<List<Lease>> renewGroups(
            Collection<Lease> leases,
            Function<Lease, K> groupKey,
            Function<List<Lease>, CompletionStage<List<Lease>>> renewal) {
        Map<K, List<Lease>> groups = leases.stream().collect(groupingBy(groupKey, LinkedHashMap::new, toList()));
        CompletableFuture<List<Lease>> lost = CompletableFuture.completedFuture(List.of());
        for (List<Lease> group : groups.values()) {
            for (int from = 0; from < group.size(); from += LEASES_PER_CALL) {
                List<Lease> chunk = group.subList(from, Math.min(group.size(), from + LEASES_PER_CALL));
                lost = lost.thenCombine(renewal.apply(chunk), LeaseRenewals::concat);
            }
        }
        return lost;
    }

    private static List<Lease> concat(List<Lease> first, List<Lease> second) {
        List<Lease> all = new ArrayList<>(first);
        all.addAll(second);
        return all;
    }
}
