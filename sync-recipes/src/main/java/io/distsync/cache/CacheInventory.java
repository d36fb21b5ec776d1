package io.distsync.cache;

import io.distsync.SyncService;
import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.admin.StaleActionException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.internal.recipe.node.NodeInventory;
import io.distsync.internal.recipe.node.StoredNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The kind {@code caches}. A store keeps no list of caches, so each node names its own in its entry. */
record CacheInventory(
        SyncCaches caches, SyncService service, boolean separateStore, Supplier<Map<String, CacheOptions>> declared)
        implements ResourceKind, StoredNode.Contributor {

    /** Bounds the entry of a node whose application creates caches at run time. */
    private static final int MAX_PUBLISHED = 200;

    private static final int MAX_NAMED_NODES = 10;

    /** The state of a cache on one node. */
    private record Use(String node, StoredNode.CacheUse state) {}

    /**
     * Everything that is known about a cache.
     *
     * @param options its options on this node, if this node has opened or declared it
     */
    private record Known(
            String name,
            @Nullable SyncCache<?, ?> open,
            @Nullable CacheOptions options,
            List<Use> uses) {}

    @Override
    public StoredNode addTo(StoredNode node) {
        Map<String, StoredNode.CacheUse> uses = new TreeMap<>(node.caches());
        caches.caches().stream()
                .limit(MAX_PUBLISHED)
                .forEach(cache -> uses.put(
                        cache.name(),
                        new StoredNode.CacheUse(
                                cache.mode().name(),
                                cache.options().settlingTime().toMillis(),
                                separateStore)));
        return node.withCaches(uses);
    }

    @Override
    public String name() {
        return "caches";
    }

    @Override
    public ResourcePage list(ResourceQuery query) {
        return ResourcePage.of(
                known(nodes()).values().stream().map(this::describe).toList(), query);
    }

    @Override
    public Optional<Resource> find(String id, ResourceQuery query) {
        return Optional.ofNullable(known(nodes()).get(id)).map(this::describe);
    }

    private Collection<StoredNode> nodes() {
        return new NodeInventory(service).read().values();
    }

    private Map<String, Known> known(Collection<StoredNode> nodes) {
        Map<String, Known> known = new HashMap<>();
        declared.get().forEach((name, options) -> known.put(name, new Known(name, null, options, new ArrayList<>())));
        caches.caches()
                .forEach(cache ->
                        known.put(cache.name(), new Known(cache.name(), cache, cache.options(), new ArrayList<>())));
        for (StoredNode node : nodes) {
            node.caches()
                    .forEach((name, state) -> known.computeIfAbsent(
                                    name, absent -> new Known(name, null, null, new ArrayList<>()))
                            .uses()
                            .add(new Use(node.name(), state)));
        }
        return known;
    }

    private Resource describe(Known cache) {
        SyncCache<?, ?> open = cache.open();
        List<Use> degraded = cache.uses().stream()
                .filter(use -> !use.state().mode().equals(CacheMode.NORMAL.name()))
                .toList();
        Resource.Builder resource = Resource.builder(cache.name(), cache.name())
                .detail("mode", modeOf(cache, degraded))
                .detail("local", open != null)
                .detail("nodeCount", cache.uses().size());
        if (open != null) {
            addStatistics(resource, open.statistics());
        }
        degraded.stream()
                .limit(MAX_NAMED_NODES)
                .forEach(use ->
                        resource.problem("The cache is in mode " + use.state().mode() + " on " + use.node() + "."));
        if (degraded.isEmpty() && open != null && open.mode() != CacheMode.NORMAL) {
            resource.problem("The cache is in mode " + open.mode() + " on this node.");
        }
        if (reaches(cache)) {
            resource.offer(
                    new Resource.Offer(
                            "clear",
                            "",
                            "",
                            "All nodes lose all values of the cache at once, so the load on its source rises until they are loaded again."));
        }
        return resource.build();
    }

    private static @Nullable String modeOf(Known cache, List<Use> degraded) {
        if (!degraded.isEmpty()) {
            return degraded.get(0).state().mode();
        }
        if (cache.open() != null) {
            return cache.open().mode().name();
        }
        return cache.uses().isEmpty() ? null : CacheMode.NORMAL.name();
    }

    private static void addStatistics(Resource.Builder resource, CacheStatistics counts) {
        resource.detail("size", counts.size())
                .detail("memoryHits", counts.memoryHits())
                .detail("storeHits", counts.storeHits())
                .detail("misses", counts.misses())
                .detail("loadFailures", counts.loadFailures())
                .detail("evictions", counts.evictions())
                .detail("pendingInvalidations", counts.pendingInvalidations());
    }

    /** A separate store of another application may differ from the one that this node would clear. */
    private boolean reaches(Known cache) {
        return cache.options() != null
                || (!separateStore
                        && cache.uses().stream().noneMatch(use -> use.state().separateStore()));
    }

    @Override
    public void perform(Action action) {
        if (!action.name().equals("clear")) {
            throw action.unknown();
        }
        Known cache = Optional.ofNullable(known(List.of()).get(action.id()))
                .or(() -> Optional.ofNullable(known(nodes()).get(action.id())))
                .orElseThrow(() -> new StaleActionException(action, "no listed node has the cache"));
        if (!reaches(cache)) {
            throw new RejectedException("cache '" + Text.quote(cache.name())
                    + "' may use another store than this node; clear it through a node that has it");
        }
        Duration settlingTime = cache.options() != null
                ? cache.options().settlingTime()
                : Duration.ofMillis(cache.uses().stream()
                        .mapToLong(use -> use.state().settlingMillis())
                        .max()
                        .orElse(0));
        await(cache.name(), caches.connected().clear(cache.name(), settlingTime));
    }

    private void await(String name, List<CompletableFuture<Void>> stripes) {
        try {
            new StoreAccess(service)
                    .await(
                            CompletableFuture.allOf(stripes.toArray(CompletableFuture[]::new)),
                            OutcomeUnknownException::new);
        } catch (NotAppliedException e) {
            if (stripes.stream().allMatch(CacheInventory::isNotApplied)) {
                throw e;
            }
            throw new OutcomeUnknownException(
                    "cache '" + Text.quote(name) + "' may be partly cleared; clear it again", e);
        }
    }

    private static boolean isNotApplied(CompletableFuture<Void> stripe) {
        return stripe.handle((done, failure) -> failure != null && failure.getCause() instanceof NotAppliedException)
                .join();
    }
}
