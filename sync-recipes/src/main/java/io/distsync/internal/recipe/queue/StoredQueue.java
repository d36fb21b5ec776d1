package io.distsync.internal.recipe.queue;

import io.distsync.MapEntry;
import io.distsync.Versioned;
import io.distsync.admin.Resource;
import io.distsync.internal.recipe.inventory.Parts;
import io.distsync.internal.recipe.inventory.TopicContents;
import io.distsync.internal.recipe.inventory.TopicContents.Item;
import io.distsync.internal.recipe.lease.LeaseIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** The holders and waiters of a lock or semaphore, as the inventory derives them from the store. */
public final class StoredQueue {

    /** The action that deletes the entry of a holder. */
    public static final String RELEASE = "release";

    private static final String WARNING =
            "The holder is notified, but its work is not interrupted, and the next waiter starts at "
                    + "once. A disconnected holder may continue until its lease ends. Only fencing stops it.";

    /** Stands for an entry that cannot be decoded, which still has its place in the queue. */
    private static final Contender UNKNOWN = new Contender("", 1, false);

    private final Map<String, Item<Contender>> grantRecords;
    private final List<Item<Contender>> holders = new ArrayList<>();
    private final List<Item<Contender>> waiters = new ArrayList<>();

    private StoredQueue(TopicContents<Contender> topic, ToIntFunction<List<MapEntry<Contender>>> rule) {
        grantRecords = topic.withPrefix(GrantRecord.KEY_PREFIX).stream()
                .collect(Collectors.toMap(item -> item.key().substring(GrantRecord.KEY_PREFIX.length()), item -> item));
        List<Item<Contender>> queue = topic.withPrefix(QueueEntry.KEY_PREFIX);
        int admitted = rule.applyAsInt(queue.stream().map(StoredQueue::entry).toList());
        for (int i = 0; i < queue.size(); i++) {
            Item<Contender> item = queue.get(i);
            (i < admitted || grantRecords.containsKey(item.token()) ? holders : waiters).add(item);
        }
    }

    public static StoredQueue ofLock(TopicContents<Contender> topic) {
        return new StoredQueue(topic, QueueRule::lockHolders);
    }

    public static StoredQueue ofSemaphore(TopicContents<Contender> topic, int capacity) {
        return new StoredQueue(topic, queue -> QueueRule.permitHolders(queue, capacity));
    }

    public boolean isEmpty() {
        return holders.isEmpty() && waiters.isEmpty();
    }

    /** Returns the number of permits that the holders have. */
    public int heldPermits() {
        return holders.stream().mapToInt(item -> contender(item).permits()).sum();
    }

    /** Returns the number of permits that the first waiter requests, or 0 if there is no waiter. */
    public int nextPermits() {
        return waiters.isEmpty() ? 0 : contender(waiters.get(0)).permits();
    }

    /** Adds the holders, the waiters and an offer to release each shown holder. */
    public Resource.Builder addTo(Resource.Builder resource, Parts parts) {
        List<Item<Contender>> shown = parts.select(holders, StoredQueue::text);
        shown.forEach(holder -> resource.offer(new Resource.Offer(RELEASE, holder.key(), holder.token(), WARNING)));
        resource.detail("holderCount", holders.size())
                .detail("holders", describe(shown))
                .detail("waiterCount", waiters.size());
        if (!parts.isSummary()) {
            resource.detail("waiters", describe(parts.select(waiters, StoredQueue::text)));
        }
        return resource.detail("next", parts.next());
    }

    private List<Map<String, Object>> describe(List<Item<Contender>> items) {
        return items.stream().map(this::describe).toList();
    }

    private Map<String, Object> describe(Item<Contender> item) {
        Contender contender = item.value();
        String leaseId = grantRecords.getOrDefault(item.token(), item).leaseId();
        return Parts.describe(
                "key",
                item.key(),
                "owner",
                contender == null ? null : contender.owner(),
                "token",
                item.token(),
                "since",
                LeaseIds.since(leaseId),
                "permits",
                contender == null ? null : contender.permits(),
                "shared",
                (contender != null && contender.shared()) ? true : null);
    }

    private static String text(Item<Contender> item) {
        return item.key() + " " + contender(item).owner();
    }

    private static Contender contender(Item<Contender> item) {
        return Objects.requireNonNullElse(item.value(), UNKNOWN);
    }

    private static MapEntry<Contender> entry(Item<Contender> item) {
        return new MapEntry<>(item.key(), new Versioned<>(contender(item), item.version(), true), item.leaseId());
    }
}
