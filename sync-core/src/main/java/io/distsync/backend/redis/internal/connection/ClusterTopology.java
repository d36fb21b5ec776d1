package io.distsync.backend.redis.internal.connection;

import io.distsync.backend.redis.internal.RedisLogEvent;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.internal.concurrent.Futures;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.cluster.models.partitions.ClusterPartitionParser;
import io.lettuce.core.cluster.models.partitions.Partitions;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The topology of a Redis Cluster, with one {@link Server} for each primary. It reads the slot map every 30 seconds,
 * and soon after a redirection or a connection failure.
 *
 * <p>An outage lasts while any assigned slot lacks a connected server, and the slot map is then read twice a second. The servers
 * alone cannot tell this, because a failed primary leaves the map before its successor enters it.
 */
public final class ClusterTopology implements Topology {

    /*
     * Threads. The driver reads the slot map. The scheduler thread applies it, and only that thread adds and removes
     * servers. It replaces `slots` as a whole, so callers read the array without a lock. The monitor makes
     * a new slot map and the state of the outage change together.
     */

    private static final Logger log = LoggerFactory.getLogger(ClusterTopology.class);

    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(30);
    private static final Duration REFRESH_DELAY = Duration.ofMillis(100);
    private static final Duration OUTAGE_REFRESH_INTERVAL = Duration.ofMillis(500);

    /** The time for which a read prevents the next one. A server that stops during a read delays it for a minute by default. */
    private static final Duration MAX_REFRESH_WAIT = Duration.ofSeconds(2);

    private final RedisClusterClient client;
    private final RedisURI template;
    private final Function<RedisURI, Server> serverFactory;
    private final Runnable onSlotMap;
    private final Scheduler scheduler;
    private final TimeSource time;

    private final AtomicBoolean refreshing = new AtomicBoolean();

    /** The slots that have had a primary. A cluster may leave others unassigned on purpose. */
    private final BitSet assigned = new BitSet();

    private final CompletableFuture<Void> initialized = new CompletableFuture<>();
    private volatile @Nullable Server[] slots = new Server[SlotHash.SLOT_COUNT];
    private volatile Map<String, Server> servers = Map.of();
    private volatile @Nullable Throwable refreshFailure;
    private volatile boolean closed;
    private volatile int slotsWithoutServer = SlotHash.SLOT_COUNT;
    private @Nullable Instant outageSince;

    // The numbers of the newest started read and of the newest finished read. Only the scheduler thread uses them.
    private long startedRefresh;
    private long finishedRefresh;

    /**
     * Creates a topology that is not started yet.
     *
     * @param template the connection settings for all servers
     * @param onSlotMap runs after each slot map is applied
     */
    public ClusterTopology(
            RedisClusterClient client,
            RedisURI template,
            Function<RedisURI, Server> serverFactory,
            Runnable onSlotMap,
            Scheduler scheduler,
            TimeSource time) {
        this.client = client;
        this.template = template;
        this.serverFactory = serverFactory;
        this.onSlotMap = onSlotMap;
        this.scheduler = scheduler;
        this.time = time;
        outageSince = time.instant();
    }

    @Override
    public void start() {
        scheduler.schedule(this::refresh, Duration.ZERO);
        scheduler.schedule(() -> refreshRegularly(0), OUTAGE_REFRESH_INTERVAL);
    }

    @Override
    public @Nullable Server at(int slot) {
        return slots[slot];
    }

    @Override
    public CompletionStage<Void> initialized() {
        return initialized;
    }

    @Override
    public void refreshSoon() {
        if (!closed && refreshing.compareAndSet(false, true)) {
            scheduler.schedule(this::refreshNow, REFRESH_DELAY);
        }
    }

    @Override
    public void ifReplicasAreDown(Session session, Runnable action) {
        session.commands().clusterNodes().thenAccept(nodes -> {
            if (areReplicasDown(nodes)) {
                action.run();
            }
        });
    }

    /** The flag {@code fail} of {@code CLUSTER NODES} needs a majority of the primaries, unlike {@code fail?}. */
    static boolean areReplicasDown(String nodes) {
        List<RedisClusterNode> all = ClusterPartitionParser.parse(nodes).getPartitions();
        List<RedisClusterNode> replicas = all.stream()
                .filter(node -> all.stream()
                        .anyMatch(primary -> primary.is(RedisClusterNode.NodeFlag.MYSELF)
                                && primary.getNodeId().equals(node.getSlaveOf())))
                .toList();
        return !replicas.isEmpty() && replicas.stream().allMatch(node -> node.is(RedisClusterNode.NodeFlag.FAIL));
    }

    private void refreshRegularly(long tick) {
        if (!closed) {
            if (unreachableSince() != null || tick % REFRESH_INTERVAL.dividedBy(OUTAGE_REFRESH_INTERVAL) == 0) {
                refresh();
            }
            scheduler.schedule(() -> refreshRegularly(tick + 1), OUTAGE_REFRESH_INTERVAL);
        }
    }

    private void refresh() {
        if (!closed && refreshing.compareAndSet(false, true)) {
            refreshNow();
        }
    }

    private void refreshNow() {
        long number = ++startedRefresh;
        scheduler.schedule(() -> allowNextRefresh(number), MAX_REFRESH_WAIT);
        Failures.capture(client::refreshPartitionsAsync)
                .whenComplete((done, failure) -> scheduler.schedule(() -> onRefreshed(number, failure), Duration.ZERO));
    }

    private void allowNextRefresh(long number) {
        if (number == startedRefresh && number > finishedRefresh) {
            refreshing.set(false);
        }
    }

    private void onRefreshed(long number, @Nullable Throwable failure) {
        if (number < finishedRefresh) {
            return;
        }
        allowNextRefresh(number);
        finishedRefresh = number;
        if (failure == null) {
            refreshFailure = null;
            applySlotMap(client.getPartitions());
        } else {
            onRefreshFailure(Futures.unwrap(failure));
        }
        initialized.complete(null);
    }

    private void onRefreshFailure(Throwable failure) {
        log.debug("Failed to read the slot map of the cluster", failure);
        Throwable[] nodeFailures = failure.getSuppressed(); // Lettuce reports one exception for all nodes
        Throwable cause = Failures.ofSlotMap(nodeFailures.length == 0 ? failure : nodeFailures[0]);
        if (refreshFailure == null && servers.isEmpty()) {
            SessionManager.logUnreachable(name(), cause);
        }
        refreshFailure = cause;
    }

    private String name() {
        return template.getHost() + ":" + template.getPort();
    }

    @Override
    public NotAppliedException unavailable(int slot) {
        Throwable cause = refreshFailure;
        return cause == null ? Topology.super.unavailable(slot) : Failures.ofServer(name(), cause);
    }

    /** Applies a slot map. Connects to new primaries and closes the servers that no longer own slots. */
    private void applySlotMap(Partitions partitions) {
        if (closed) {
            return;
        }
        @Nullable Server[] newSlots = new Server[SlotHash.SLOT_COUNT];
        Map<String, Server> primaries = new HashMap<>();
        Set<Server> added = new HashSet<>();
        for (RedisClusterNode node : partitions) {
            node.forEachSlot(assigned::set);
            if (node.hasNoSlots() || node.is(RedisClusterNode.NodeFlag.FAIL)) {
                continue;
            }
            RedisURI uri = RedisURI.builder(template).build();
            uri.setHost(node.getUri().getHost());
            uri.setPort(node.getUri().getPort());
            Server server = primaries.computeIfAbsent(uri.getHost() + ":" + uri.getPort(), name -> {
                Server existing = servers.get(name);
                if (existing != null) {
                    return existing;
                }
                Server created = serverFactory.apply(uri);
                added.add(created);
                return created;
            });
            node.forEachSlot(slot -> newSlots[slot] = server);
        }
        Map<String, Server> before = servers;
        synchronized (this) {
            outageSince = unreachableSince(); // A server that leaves the map hands over the start of its outage.
            servers = Map.copyOf(primaries);
            slots = newSlots;
            slotsWithoutServer = (int)
                    assigned.stream().filter(slot -> newSlots[slot] == null).count();
        }
        if (closed) {
            for (Server server : added) {
                var unused = server.close(); // close() may have missed this server, and calls may be waiting for it
            }
            return;
        }
        added.forEach(Server::start);
        onSlotMap.run();
        before.forEach((name, server) -> {
            if (!primaries.containsKey(name)) {
                RedisLogEvent.STORE_DEMOTED.on(log).log("Redis at {} is no longer a primary of the cluster", name);
                var unused = server.retire(
                        new BackendUnavailableException("Redis at " + name + " is no longer a primary of the cluster"));
            }
        });
    }

    @Override
    public synchronized @Nullable Instant unreachableSince() {
        Optional<Instant> oldest = servers.values().stream()
                .map(Server::unreachableSince)
                .filter(Objects::nonNull)
                .min(Instant::compareTo);
        if (oldest.isEmpty() && slotsWithoutServer == 0 && !servers.isEmpty()) {
            outageSince = null;
        } else if (outageSince == null) {
            outageSince = oldest.orElseGet(time::instant);
        }
        return outageSince;
    }

    @Override
    public boolean mayRespond() {
        return !initialized.isDone() || servers.values().stream().anyMatch(Server::mayRespond);
    }

    @Override
    public Map<String, String> details() {
        Map<String, String> details = new LinkedHashMap<>();
        Map<String, Server> all = servers;
        details.put("masters", String.valueOf(all.size()));
        if (slotsWithoutServer > 0) {
            details.put("slotsWithoutMaster", String.valueOf(slotsWithoutServer));
        }
        if (all.isEmpty()) {
            details.putAll(Failures.detailsOfRefusal(Failures.ofServer(name(), refreshFailure)));
        }
        all.values().forEach(server -> details.putAll(server.details()));
        return details;
    }

    @Override
    public CompletableFuture<Void> close() {
        closed = true;
        initialized.complete(null);
        return CompletableFuture.allOf(
                servers.values().stream().map(Server::close).toArray(CompletableFuture[]::new));
    }
}
