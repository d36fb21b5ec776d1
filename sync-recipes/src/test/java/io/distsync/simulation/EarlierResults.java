package io.distsync.simulation;

import io.distsync.backend.Change;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** The results that a node had when a consumer registered on a current or a new view. The consumer must not begin before them. */
final class EarlierResults {

    private final Observer consumer;
    private final Journal journal;
    private final Map<String, Integer> moments = new HashMap<>();
    private final int channel;
    private final int registeredAt;
    private final long deadlineMillis;
    private boolean hasBegun;

    /** Must precede the registration. */
    EarlierResults(Observer consumer, Predicate<String> range) {
        this.consumer = consumer;
        journal = consumer.journal;
        channel = consumer.peers.feed.channel();
        registeredAt = journal.now();
        deadlineMillis = consumer.world.now() + SimulatedNode.TIMEOUT.toMillis();
        if (!consumer.peers.isCurrent()) {
            return;
        }
        consumer.peers.results.forEach((key, moment) -> {
            if (range.test(key) && !consumer.world.store.hasLostCommitsSince(journal.headAt(moment))) {
                moments.put(key, moment);
                if (consumer.peers.replicaMatches(position -> journal.momentOf(position) < moment)) {
                    consumer.world.reach(Situation.START_BEFORE_OWN_RESULT);
                }
            }
        });
    }

    /** Checks the first contents. Those of a new view lack the entries that have changed during its load. */
    void checkContents(Map<String, Version> entries) {
        begin();
        for (String key : moments.keySet()) {
            if (entries.containsKey(key)
                    || journal.entryAt(key, registeredAt).equals(journal.entryAt(key, journal.now()))) {
                check(key, entries.getOrDefault(key, Version.ABSENT));
            }
        }
        moments.clear();
    }

    /** Checks a state that the consumer receives. */
    void check(String key, Version received) {
        begin();
        Integer moment = moments.get(key);
        if (moment != null) {
            consumer.checkIsNotBehind(key, received, moment, "F55");
        }
    }

    /** Returns whether a change is one of these results, or precedes one. */
    boolean include(Change change) {
        begin();
        return journal.momentOf(change.version()) <= moments.getOrDefault(change.key(), Journal.NEVER);
    }

    /** A disconnect or the timeout ends the consumer's wait. */
    private void begin() {
        if (!hasBegun && (consumer.peers.feed.channel() != channel || consumer.world.now() >= deadlineMillis)) {
            moments.clear();
        }
        hasBegun = true;
    }
}
