package io.distsync.registry;

import io.distsync.CommitBuilder;
import io.distsync.LeaseOptions;
import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.admin.StaleActionException;
import io.distsync.internal.recipe.inventory.NamedTopics;
import io.distsync.internal.recipe.inventory.OwnedTargets;
import io.distsync.internal.recipe.inventory.Parts;
import io.distsync.internal.recipe.inventory.TopicContents;
import io.distsync.internal.recipe.inventory.TopicContents.Item;
import io.distsync.internal.recipe.lease.LeaseIds;
import io.distsync.internal.text.TokenFormat;
import io.distsync.lease.FencingToken;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The services of the registry. The instances of a service are the parts of its resource. */
final class InstanceInventory implements ResourceKind, OwnedTargets {

    private static final String OUT_OF_SERVICE = "out-of-service";
    private static final String IN_SERVICE = "in-service";

    private static final String OUT_OF_SERVICE_WARNING =
            "The instance keeps running, but callers stop choosing it. It also keeps its shards, so calls that are routed to their owner fail. "
                    + "A restart of the "
                    + "instance puts it back in service.";

    private static final String IN_SERVICE_WARNING = "Callers choose the instance again whenever it is UP.";

    private record Stored(StoredInstance value, Version version) {}

    /**
     * An instance with its mark.
     *
     * @param entry the entry of the instance, or {@code null} if only its mark is left
     */
    private record Listed(
            String id,
            ServiceInstance instance,
            @Nullable Stored entry,
            @Nullable Stored mark) {

        boolean isAvailable() {
            return mark == null && InstanceFilters.available().test(instance);
        }

        /** Returns whether the instance has written its entry since it was marked, or was never marked. */
        boolean showsOwnStatus() {
            return mark == null
                    || entry == null
                    || !OutOfServiceMark.hasDrained(mark.value, mark.version, entry.version);
        }

        String token() {
            Stored bound = mark != null ? mark : entry;
            return bound == null ? "" : TokenFormat.format(bound.version);
        }
    }

    private final NamedTopics<StoredInstance> topics;

    InstanceInventory(NamedTopics<StoredInstance> topics) {
        this.topics = topics;
    }

    @Override
    public String name() {
        return "instances";
    }

    @Override
    public ResourcePage list(ResourceQuery query) {
        return topics.list(query, topic -> describe(topic, Parts.summary(), query));
    }

    @Override
    public Optional<Resource> find(String id, ResourceQuery query) {
        Parts parts = Parts.of(query);
        return describe(topics.read(id), parts, query);
    }

    private Optional<Resource> describe(TopicContents<StoredInstance> topic, Parts parts, ResourceQuery query) {
        if (topic.head().isAbsent()) {
            return Optional.empty();
        }
        List<Listed> all = instances(topic);
        int registered = (int) all.stream().filter(each -> each.entry() != null).count();
        int available = (int) all.stream().filter(Listed::isAvailable).count();
        List<Listed> shown = parts.select(all, each -> each.id() + " " + address(each.instance()));
        Resource.Builder resource = topic.resource()
                .detail("instanceCount", registered)
                .detail("upCount", available)
                .detail(
                        "instances",
                        shown.stream().map(each -> describe(each, query)).toList())
                .detail("next", parts.next());
        shown.forEach(each -> resource.offer(offer(each)));
        if (registered > 0 && available == 0) {
            resource.problem("No instance is up with a positive weight.");
        } else if (registered == 0 && topics.endsWithExpiry(topic)) {
            resource.problem("No instance is up. The lease of the last instance has expired.");
        }
        return Optional.of(resource.build());
    }

    /** Returns the instances, first those that receive no calls. */
    private static List<Listed> instances(TopicContents<StoredInstance> topic) {
        Map<String, Stored> entries = new HashMap<>();
        Map<String, Stored> marks = new HashMap<>();
        for (Item<StoredInstance> item : topic.items()) {
            StoredInstance value = item.value();
            if (value != null && OutOfServiceMark.isKey(item.key())) {
                marks.put(OutOfServiceMark.instanceId(value), new Stored(value, item.version()));
            } else if (value != null) {
                entries.put(item.key(), new Stored(value, item.version()));
            }
        }
        List<Listed> listed = new ArrayList<>();
        entries.forEach((id, entry) -> {
            Stored mark = marks.remove(id);
            boolean applies = mark != null && OutOfServiceMark.appliesTo(mark.value(), entry.value());
            listed.add(new Listed(id, entry.value().instance(), entry, applies ? mark : null));
        });
        marks.forEach((id, mark) -> listed.add(new Listed(id, mark.value().instance(), null, mark)));
        listed.sort(Comparator.comparing(Listed::isAvailable).thenComparing(Listed::id));
        return listed;
    }

    private static Map<String, Object> describe(Listed listed, ResourceQuery query) {
        ServiceInstance instance = listed.instance();
        String address = address(instance);
        Stored entry = listed.entry();
        if (entry == null) {
            return Parts.describe(
                    "id", listed.id(), "address", address, "status", "OUT_OF_SERVICE", "registered", false);
        }
        String ownStatus = (listed.showsOwnStatus() ? instance.status() : InstanceStatus.UP).name();
        return Parts.describe(
                "id", listed.id(),
                "address", address,
                "status", listed.mark() == null ? ownStatus : "OUT_OF_SERVICE",
                "ownStatus", listed.mark() == null ? null : ownStatus,
                "since", LeaseIds.since(entry.value().registration()),
                "weight", instance.weight(),
                "zone", instance.zone().isEmpty() ? null : instance.zone(),
                "pool", instance.pool().isEmpty() ? null : instance.pool(),
                "metadata", query.showValues() ? instance.metadata() : null);
    }

    private static String address(ServiceInstance instance) {
        String host = instance.host();
        if (instance.port() == 0) {
            return host;
        }
        return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + instance.port();
    }

    private static Resource.Offer offer(Listed listed) {
        return listed.mark() == null
                ? new Resource.Offer(OUT_OF_SERVICE, listed.id(), listed.token(), OUT_OF_SERVICE_WARNING)
                : new Resource.Offer(IN_SERVICE, listed.id(), listed.token(), IN_SERVICE_WARNING);
    }

    /** The id of an instance is random by default, so an operator knows the instance by its address. */
    @Override
    public Optional<String> ownerOf(Action action) {
        return targetOf(action).map(listed -> address(listed.instance()));
    }

    private Optional<Listed> targetOf(Action action) {
        String expected = FencingToken.parse(action.expected()).toString();
        return instances(topics.read(action.id())).stream()
                .filter(each ->
                        each.id().equals(action.target()) && each.token().equals(expected))
                .filter(each -> offer(each).name().equals(action.name()))
                .findAny();
    }

    @Override
    public void perform(Action action) {
        if (!Set.of(OUT_OF_SERVICE, IN_SERVICE).contains(action.name())) {
            throw action.unknown();
        }
        Listed listed = targetOf(action)
                .orElseThrow(() -> new StaleActionException(action, "the instance is gone or has changed"));
        topics.store().requireRoom(topics.topicName(action.id()));
        topics.commit(action, commit -> toggle(commit, listed));
    }

    private static void toggle(CommitBuilder<StoredInstance> commit, Listed listed) {
        String markKey = OutOfServiceMark.key(listed.id());
        Stored entry = listed.entry();
        if (listed.mark() != null) {
            commit.expect(markKey, listed.mark().version()).delete(markKey);
            if (entry != null && !listed.showsOwnStatus()) {
                putStatus(commit.expect(listed.id(), entry.version()), listed.id(), entry, InstanceStatus.UP);
            }
        } else if (entry != null) {
            commit.expect(listed.id(), entry.version()).put(markKey, OutOfServiceMark.of(entry.value()));
            if (listed.instance().status() == InstanceStatus.UP) {
                putStatus(commit, listed.id(), entry, InstanceStatus.DRAINING);
            }
        }
    }

    private static void putStatus(
            CommitBuilder<StoredInstance> commit, String id, Stored entry, InstanceStatus status) {
        StoredInstance value = entry.value();
        commit.put(
                id,
                new StoredInstance(
                        value.registration(),
                        value.leaseMillis(),
                        value.instance().withStatus(status)),
                LeaseOptions.keep());
    }
}
