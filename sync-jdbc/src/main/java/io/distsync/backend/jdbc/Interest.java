package io.distsync.backend.jdbc;

import io.distsync.backend.Scope;
import java.util.HashMap;
import java.util.Map;

/** The keys of a topic that the followers on this node need, as the buckets of a {@link Notice}. Not thread-safe. */
final class Interest {

    private final String topic;
    private final Map<Integer, Integer> followersByBucket = new HashMap<>();
    private int topicFollowers;

    Interest(String topic) {
        this.topic = topic;
    }

    void add(Scope scope) {
        count(scope, 1);
    }

    void remove(Scope scope) {
        count(scope, -1);
    }

    boolean coversTopic() {
        return topicFollowers > 0;
    }

    /** Returns whether a follower may need a change that the notice announces. */
    boolean covers(Notice notice) {
        return coversTopic()
                || !notice.isCommit()
                || notice.buckets().stream().anyMatch(followersByBucket::containsKey);
    }

    private void count(Scope scope, int delta) {
        if (scope instanceof Scope.Keys keys) {
            for (String key : keys.keys()) {
                followersByBucket.merge(Notice.bucket(topic, key), delta, (a, b) -> a + b == 0 ? null : a + b);
            }
        } else {
            topicFollowers += delta;
        }
    }
}
