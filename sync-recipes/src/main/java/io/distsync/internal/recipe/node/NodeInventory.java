package io.distsync.internal.recipe.node;

import io.distsync.SyncService;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.Selection;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.version.Limits;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The kind {@code nodes}: each node that keeps a {@link NodeEntry}. */
public final class NodeInventory implements ResourceKind {

    private final SyncService service;
    private final StoreAccess store;

    /** Creates the kind, without I/O. */
    public NodeInventory(SyncService service) {
        this.service = service;
        this.store = new StoreAccess(service);
    }

    @Override
    public String name() {
        return "nodes";
    }

    @Override
    public ResourcePage list(ResourceQuery query) {
        return ResourcePage.of(resources(), query);
    }

    @Override
    public Optional<Resource> find(String id, ResourceQuery query) {
        return resources().stream().filter(node -> node.id().equals(id)).findAny();
    }

    /** Reads the descriptions of all nodes, by id. */
    public Map<String, StoredNode> read() {
        PayloadFormat<StoredNode> format = service.codec().format(StoredNode.class);
        Map<String, StoredNode> nodes = new LinkedHashMap<>();
        String after = null;
        Page page;
        do {
            page = store.peek(
                    NodeEntry.TOPIC, new Selection.Range("", after, Limits.MAX_PAGE, Selection.Order.ASCENDING));
            for (Entry entry : page.entries()) {
                nodes.put(entry.key(), entry.payload().value(format));
                after = entry.key();
            }
        } while (page.more());
        return nodes;
    }

    /** Reads the problems that the nodes publish for a kind, by id. Each has the form {@code on NODE: PROBLEM}. */
    public Map<String, String> problemsOf(String kind) {
        Map<String, String> found = new HashMap<>();
        for (StoredNode node : read().values()) {
            if (node.problems() != null) {
                node.problems()
                        .getOrDefault(kind, Map.of())
                        .forEach((id, text) -> found.putIfAbsent(id, "on " + node.name() + ": " + text));
            }
        }
        return found;
    }

    private List<Resource> resources() {
        Map<String, StoredNode> nodes = read();
        Map<List<String>, Long> newest = new HashMap<>();
        nodes.values().stream()
                .map(StoredNode::config)
                .filter(Objects::nonNull)
                .forEach(config -> config.versions()
                        .forEach((profile, version) ->
                                newest.merge(List.of(config.application(), profile), version, Math::max)));
        return nodes.entrySet().stream()
                .map(node -> describe(node.getKey(), node.getValue(), newest))
                .toList();
    }

    /** @param newest the highest version in use, for each application and profile */
    private static Resource describe(String id, StoredNode node, Map<List<String>, Long> newest) {
        StoredNode.ConfigUse config = node.config();
        Resource.Builder resource = Resource.builder(id, node.name())
                .detail("host", node.host())
                .detail("release", node.release())
                .detail("mode", node.mode())
                .detail("application", node.application())
                .detail("since", Instant.ofEpochMilli(node.sinceMillis()).toString())
                .detail("configVersions", config == null ? Map.of() : config.versions());
        if (config == null) {
            return resource.build();
        }
        config.versions().forEach((profile, used) -> {
            Long rejected = config.rejected().get(profile);
            long elsewhere = newest.getOrDefault(List.of(config.application(), profile), used);
            String uses = "The node uses version " + used + " of the configuration for '" + Text.quote(profile) + "'";
            if (rejected != null) {
                resource.problem(
                        uses + ", and rejects version " + rejected + ". Its endpoint syncconfig has the reason.");
            } else if (elsewhere > used) {
                resource.problem(uses + ", while another node uses version " + elsewhere + ".");
            }
        });
        if (!config.current()) {
            resource.problem("The node does not receive changes of the configuration.");
        }
        return resource.build();
    }
}
