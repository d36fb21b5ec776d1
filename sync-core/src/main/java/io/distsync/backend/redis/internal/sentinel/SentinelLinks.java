package io.distsync.backend.redis.internal.sentinel;

import io.distsync.backend.redis.internal.connection.Connector;
import io.distsync.backend.redis.internal.connection.Failures;
import io.distsync.backend.redis.internal.sentinel.SentinelReport.Address;
import io.distsync.error.RejectedException;
import io.lettuce.core.RedisURI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The links to all sentinels of a primary: the configured ones, and those that they know. Only the sentinel that runs a
 * failover announces it, so a node has to listen to each of them.
 */
final class SentinelLinks {

    /* Threads. Only tasks of the mailbox call the methods. */

    private record Peer(String id, Address address) {}

    private final SentinelLink.Context context;
    private final List<SentinelLink> configured = new ArrayList<>();
    private final Map<Peer, SentinelLink> discovered = new HashMap<>();

    SentinelLinks(SentinelLink.Context context, RedisURI address) {
        this.context = context;
        for (RedisURI sentinel : address.getSentinels()) {
            RedisURI uri = RedisURI.builder(sentinel).withDatabase(0).build();
            if (uri.getClientName() == null) {
                uri.setClientName(address.getClientName());
            }
            configured.add(new SentinelLink(context, uri, null));
        }
    }

    void connect() {
        configured.forEach(SentinelLink::connect);
    }

    /** Connects to sentinels that have appeared, and closes the links to sentinels that no other one reports. */
    void discover() {
        List<SentinelLink> responding = all().filter(SentinelLink::responds).toList();
        if (responding.isEmpty()) {
            return;
        }
        Map<Peer, RedisURI> templates = new HashMap<>();
        for (SentinelLink link : responding) {
            link.peers().forEach((id, address) -> templates.putIfAbsent(new Peer(id, address), link.uri()));
        }
        templates.keySet().removeIf(this::isConfigured);
        Map.copyOf(discovered).forEach((peer, link) -> {
            boolean duplicate = link.responds() && isConfigured(peer);
            if (duplicate || (link.report() == null && !templates.containsKey(peer))) {
                discovered.remove(peer);
                var unused = link.close();
            }
        });
        templates.forEach((peer, template) -> {
            if (!discovered.containsKey(peer)) {
                SentinelLink link = new SentinelLink(context, peer.address().toUri(template), peer.id());
                discovered.put(peer, link);
                link.connect();
            }
        });
    }

    private boolean isConfigured(Peer peer) {
        return configured.stream()
                .anyMatch(link ->
                        Connector.nameOf(link.uri()).equals(peer.address().toString())
                                || (link.responds() && peer.id().equals(link.id())));
    }

    List<SentinelReport> reports() {
        return all().map(SentinelLink::report).filter(Objects::nonNull).toList();
    }

    long known() {
        return all().count();
    }

    /** Runs the action if most of all sentinels find the replicas of the primary down. */
    void ifReplicasAreDown(Address primary, Runnable action) {
        Set<String> voters = new HashSet<>();
        all().forEach(link -> link.ifReplicasAreDown(primary, id -> {
            if (voters.add(id) && SentinelRule.isMajority(voters.size(), reports(), known())) {
                action.run();
            }
        }));
    }

    /** Returns whether each sentinel has either reported or failed. */
    boolean areAllTried() {
        return all().allMatch(link -> link.report() != null || link.failure() != null);
    }

    /** Returns the failure of a configured sentinel. A transient one takes precedence, because a retry may succeed. */
    @Nullable
    Throwable failure() {
        return configured.stream()
                .map(SentinelLink::failure)
                .filter(Objects::nonNull)
                .min(Comparator.comparing(failure -> Failures.ofServer("", failure) instanceof RejectedException))
                .orElse(null);
    }

    /** Returns a summary for operators. */
    String summary() {
        return known() + " known, " + all().filter(SentinelLink::responds).count() + " responding, "
                + all().filter(SentinelLink::isSubscribed).count() + " subscribed";
    }

    CompletableFuture<Void> close() {
        return CompletableFuture.allOf(all().map(SentinelLink::close).toArray(CompletableFuture[]::new));
    }

    private Stream<SentinelLink> all() {
        return Stream.concat(configured.stream(), discovered.values().stream());
    }
}
