package io.distsync.election;

import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.internal.recipe.inventory.NamedTopics;
import io.distsync.internal.recipe.inventory.OwnedTargets;
import io.distsync.internal.recipe.inventory.Parts;
import io.distsync.internal.recipe.inventory.TopicContents;
import io.distsync.internal.recipe.inventory.TopicContents.Item;
import io.distsync.internal.text.TokenFormat;
import io.distsync.version.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The elections that have a leader or a candidate. */
final class ElectionInventory implements ResourceKind, OwnedTargets {

    private static final String STEP_DOWN = "step-down";

    private static final String WARNING =
            "The next candidate is elected at once, without waiting for the leader's work to stop. A "
                    + "disconnected leader may continue until its lease ends. Only fencing stops it. The leader stays a candidate, and "
                    + "leads again if it is the only one or uses fail-back with a higher priority.";

    private final NamedTopics<StoredCandidate> topics;

    ElectionInventory(NamedTopics<StoredCandidate> topics) {
        this.topics = topics;
    }

    @Override
    public String name() {
        return "elections";
    }

    @Override
    public ResourcePage list(ResourceQuery query) {
        return topics.list(query, topic -> describe(topic, Parts.summary()));
    }

    @Override
    public Optional<Resource> find(String id, ResourceQuery query) {
        Parts parts = Parts.of(query);
        return describe(topics.read(id), parts);
    }

    private static Optional<Resource> describe(TopicContents<StoredCandidate> topic, Parts parts) {
        if (topic.items().isEmpty()) {
            return Optional.empty();
        }
        Resource.Builder resource = topic.resource();
        Optional<Item<StoredCandidate>> leader = topic.get(Succession.LEADER);
        leader.ifPresent(item -> resource.detail("leader", describe(item.value(), item.version()))
                .offer(new Resource.Offer(STEP_DOWN, "", item.token(), WARNING)));
        List<Succession.Entry> waiting = waiting(topic);
        if (leader.isEmpty() && !waiting.isEmpty()) {
            resource.problem(
                    "The election has candidates but no leader. If the first candidate has crashed, the others wait "
                            + "until its lease ends.");
        }
        resource.detail("candidateCount", waiting.size());
        if (!parts.isSummary()) {
            resource.detail(
                    "candidates",
                    parts.select(waiting, entry -> String.valueOf(entry.member().owner())).stream()
                            .map(entry -> describe(entry.member(), entry.version()))
                            .toList());
        }
        return Optional.of(resource.detail("next", parts.next()).build());
    }

    /** Returns the candidates other than the leader, in the order of their election. */
    private static List<Succession.Entry> waiting(TopicContents<StoredCandidate> topic) {
        List<Succession.Entry> waiting = new ArrayList<>();
        for (Item<StoredCandidate> item : topic.withPrefix(Succession.QUEUE_PREFIX)) {
            if (item.value() != null) {
                waiting.add(new Succession.Entry(item.version(), item.value(), 0));
            }
        }
        waiting.sort(Succession.ORDER);
        return waiting;
    }

    private static Map<String, Object> describe(@Nullable StoredCandidate candidate, Version version) {
        String token = TokenFormat.format(version);
        if (candidate == null) {
            return Map.of("token", token);
        }
        return Parts.describe(
                "owner", candidate.owner(),
                "token", token,
                "since", Instant.ofEpochMilli(candidate.sinceMillis()).toString(),
                "priority", candidate.priority());
    }

    @Override
    public Optional<String> ownerOf(Action action) {
        return topics.expectedValue(action, Succession.LEADER).map(StoredCandidate::owner);
    }

    /** Deletes the leader entry, which needs no help from the leader. */
    @Override
    public void perform(Action action) {
        if (!action.name().equals(STEP_DOWN)) {
            throw action.unknown();
        }
        topics.delete(action, Succession.LEADER);
    }
}
