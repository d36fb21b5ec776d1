package io.distsync.job;

import static io.distsync.job.JobSchedule.NEVER;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/** Items with one time each, in the order of these times. Items with equal times keep their order. Not thread-safe. */
final class Agenda<T> {

    private record Item<T>(T value, long time, long order) {}

    private final Map<T, Item<T>> items = new HashMap<>();
    private final TreeSet<Item<T>> byTime =
            new TreeSet<>(Comparator.<Item<T>>comparingLong(Item::time).thenComparingLong(Item::order));
    private long count;

    /** Adds or moves the item. {@link JobSchedule#NEVER} removes it. */
    void put(T value, long time) {
        Item<T> previous = items.get(value);
        if (previous != null && previous.time() == time) {
            return;
        }
        if (previous != null) {
            byTime.remove(items.remove(value));
        }
        if (time != NEVER) {
            Item<T> item = new Item<>(value, time, count++);
            items.put(value, item);
            byTime.add(item);
        }
    }

    /** Returns the earliest time, or {@link JobSchedule#NEVER} if there is no item. */
    long firstTime() {
        return byTime.isEmpty() ? NEVER : byTime.first().time();
    }

    T first() {
        return byTime.first().value();
    }
}
