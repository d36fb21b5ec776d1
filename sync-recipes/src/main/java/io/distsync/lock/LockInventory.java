package io.distsync.lock;

import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.internal.recipe.inventory.NameSearch;
import io.distsync.internal.recipe.inventory.NamedTopics;
import io.distsync.internal.recipe.inventory.OwnedTargets;
import io.distsync.internal.recipe.inventory.Parts;
import io.distsync.internal.recipe.inventory.TopicContents;
import io.distsync.internal.recipe.inventory.TopicContents.Item;
import io.distsync.internal.recipe.queue.Contender;
import io.distsync.internal.recipe.queue.LeaseQueues;
import io.distsync.internal.recipe.queue.MinimumHoldMarkers;
import io.distsync.internal.recipe.queue.StoredQueue;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The locks that have a holder or a minimum hold. A minimum hold has a topic of its own, which outlives the holder. */
final class LockInventory implements ResourceKind, OwnedTargets {

    private static final String MINIMUM_HOLD_WARNING =
            "The minimum hold ends now, so a scheduled task that has already run can run again on another node.";

    private final LeaseQueues queues;
    private final NamedTopics<Contender> locks;
    private final MinimumHoldMarkers markers;
    private final NamedTopics<String> markerTopics;

    LockInventory(LeaseQueues queues) {
        this.queues = queues;
        this.locks = queues.namedTopics();
        this.markers = queues.minimumHolds();
        this.markerTopics = markers.namedTopics();
    }

    @Override
    public String name() {
        return "locks";
    }

    @Override
    public ResourcePage list(ResourceQuery query) {
        return NameSearch.page(
                locks.store(),
                query,
                new NameSearch.Source(locks.prefix(), this::withHolder),
                new NameSearch.Source(markerTopics.prefix(), this::withOnlyMinimumHold));
    }

    private List<Resource> withHolder(List<String> ids) {
        return summaries(locks.read(ids), Predicate.not(StoredQueue::isEmpty));
    }

    private List<Resource> withOnlyMinimumHold(List<String> ids) {
        List<String> marked = markerTopics.read(ids).stream()
                .filter(topic -> markers.active(topic).isPresent())
                .map(TopicContents::id)
                .toList();
        return summaries(locks.read(marked), StoredQueue::isEmpty);
    }

    private List<Resource> summaries(List<TopicContents<Contender>> topics, Predicate<StoredQueue> wanted) {
        List<TopicContents<Contender>> selected = topics.stream()
                .filter(topic -> wanted.test(StoredQueue.ofLock(topic)))
                .toList();
        List<TopicContents<String>> theirMarkers =
                markerTopics.read(selected.stream().map(TopicContents::id).toList());
        return IntStream.range(0, selected.size())
                .mapToObj(i -> describe(selected.get(i), theirMarkers.get(i), Parts.summary()))
                .flatMap(Optional::stream)
                .toList();
    }

    @Override
    public Optional<Resource> find(String id, ResourceQuery query) {
        Parts parts = Parts.of(query);
        return describe(locks.read(id), markerTopics.read(id), parts);
    }

    private Optional<Resource> describe(TopicContents<Contender> lock, TopicContents<String> markerTopic, Parts parts) {
        StoredQueue queue = StoredQueue.ofLock(lock);
        Optional<Item<String>> marker = markers.active(markerTopic);
        if (queue.isEmpty() && marker.isEmpty()) {
            return Optional.empty();
        }
        Resource.Builder resource = queue.addTo(lock.resource(), parts);
        marker.ifPresent(item -> addMinimumHold(resource, item));
        return Optional.of(resource.build());
    }

    private static void addMinimumHold(Resource.Builder resource, Item<String> marker) {
        String until = "".equals(marker.value()) ? null : marker.value(); // Earlier releases store no end.
        resource.detail("minimumHold", Parts.describe("key", marker.key(), "token", marker.token(), "until", until))
                .offer(new Resource.Offer(StoredQueue.RELEASE, marker.key(), marker.token(), MINIMUM_HOLD_WARNING));
    }

    @Override
    public Optional<String> ownerOf(Action action) {
        return locks.expectedValue(action, action.target()).map(Contender::owner);
    }

    @Override
    public void perform(Action action) {
        if (!action.name().equals(StoredQueue.RELEASE)) {
            throw action.unknown();
        }
        if (action.target().equals(MinimumHoldMarkers.KEY)) {
            markerTopics.delete(action, MinimumHoldMarkers.KEY);
        } else {
            queues.release(locks, action);
        }
    }
}
