package io.distsync.semaphore;

import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.internal.recipe.inventory.NamedTopics;
import io.distsync.internal.recipe.inventory.OwnedTargets;
import io.distsync.internal.recipe.inventory.Parts;
import io.distsync.internal.recipe.inventory.TopicContents;
import io.distsync.internal.recipe.queue.Contender;
import io.distsync.internal.recipe.queue.LeaseQueues;
import io.distsync.internal.recipe.queue.StoredQueue;
import java.util.Optional;

/** The semaphores, including those with only free permits that the store has not dropped. */
final class SemaphoreInventory implements ResourceKind, OwnedTargets {

    private final LeaseQueues queues;
    private final NamedTopics<Contender> topics;

    SemaphoreInventory(LeaseQueues queues) {
        this.queues = queues;
        this.topics = queues.namedTopics();
    }

    @Override
    public String name() {
        return "semaphores";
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

    private static Optional<Resource> describe(TopicContents<Contender> topic, Parts parts) {
        if (topic.items().isEmpty()) {
            return Optional.empty();
        }
        Optional<Integer> stored =
                topic.get(SyncSemaphore.CAPACITY).map(TopicContents.Item::value).map(Contender::permits);
        int capacity = stored.orElse(0); // No request acquires before the capacity is stored.
        StoredQueue queue = StoredQueue.ofSemaphore(topic, capacity);
        Resource.Builder resource =
                topic.resource().detail("permits", stored.orElse(null)).detail("heldPermits", queue.heldPermits());
        if (capacity > 0 && queue.nextPermits() > capacity) {
            resource.problem("The first waiter requests " + queue.nextPermits()
                    + " permits, but the semaphore has only " + capacity + ". All later requests wait behind it.");
        }
        return Optional.of(queue.addTo(resource, parts).build());
    }

    @Override
    public Optional<String> ownerOf(Action action) {
        return topics.expectedValue(action, action.target()).map(Contender::owner);
    }

    @Override
    public void perform(Action action) {
        if (!action.name().equals(StoredQueue.RELEASE)) {
            throw action.unknown();
        }
        queues.release(topics, action);
    }
}
