package io.distsync.backend.jdbc.internal.feed;

import io.distsync.backend.Scope;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The keys that the subscriptions of this node need, as the buckets of a {@link Notice}. Thread-safe. */
final class Interest {

    private static final int WHOLE_TOPIC = Integer.MIN_VALUE;

    private record Bucket(String topic, int number) {}

    private final Map<Bucket, Integer> subscriptions = new ConcurrentHashMap<>();

    /** Counts a subscription, and returns the action that removes it. */
    Runnable add(String topic, Scope scope) {
        List<Bucket> buckets = scope instanceof Scope.Keys keys
                ? keys.keys().stream()
                        .map(key -> new Bucket(topic, Notice.bucket(topic, key)))
                        .toList()
                : List.of(new Bucket(topic, WHOLE_TOPIC));
        count(buckets, 1);
        return () -> count(buckets, -1);
    }

    boolean coversTopic(String topic) {
        return subscriptions.containsKey(new Bucket(topic, WHOLE_TOPIC));
    }

    /** Returns whether a subscription may need a change that the notice announces. */
    boolean covers(Notice notice) {
        return coversTopic(notice.topic())
                || !notice.isCommit()
                || notice.buckets().stream()
                        .anyMatch(number -> subscriptions.containsKey(new Bucket(notice.topic(), number)));
    }

    private void count(List<Bucket> buckets, int delta) {
        buckets.forEach(bucket -> subscriptions.merge(bucket, delta, (a, b) -> a + b == 0 ? null : a + b));
    }
}
