package io.distsync.simulation;

import static io.distsync.simulation.ClusterFault.LAGGING_FEED;
import static io.distsync.simulation.ClusterFault.UNRELIABLE_FEED;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.support.Follower;
import io.distsync.backend.support.SubscriberIndex;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * Carries the commits of one topic to the followers of one node, and counts what the followers read. A healthy feed keeps the order,
 * as a channel of Redis does. An unreliable feed loses, repeats and reorders commits, as Kafka can, and reports the head later.
 */
final class SimulatedFeed {

    /**
     * The work of the followers since the start of the node.
     *
     * @param opened the number of subscriptions that have started
     * @param loads the number of snapshots that have started
     * @param logChanges the number of changes that were read from the log
     * @param reads the number of requests
     */
    record Counts(int opened, int loads, int logChanges, int reads) {

        static final Counts NONE = new Counts(0, 0, 0, 0);

        Counts since(Counts earlier) {
            return new Counts(
                    opened - earlier.opened,
                    loads - earlier.loads,
                    logChanges - earlier.logChanges,
                    reads - earlier.reads);
        }
    }

    final String topic;

    private final Simulation world;
    private final SimulatedNode node;
    private final SubscriberIndex index = new SubscriberIndex();
    private final List<Follower> followers = new ArrayList<>();
    private final Queue<Runnable> inOrder = new ArrayDeque<>();
    private final Map<String, Integer> lastRequestByKey = new HashMap<>();
    private long lastArrival;

    /** Changes when the channel closes. A message belongs to the channel on which it was sent. */
    private int channel;

    private boolean storePublishes;
    private boolean confirmed;
    private boolean headIsDue;
    private int connectedAt;
    private int confirmedAt;
    private int gaps;
    private int lastGap = Journal.NEVER;
    private boolean hasLoadedEverything;
    private long epochOfRewoundLoad = -1;

    private int opened;
    private int loads;
    private int logChanges;
    private int reads;

    SimulatedFeed(Simulation world, SimulatedNode node, String topic) {
        this.world = world;
        this.node = node;
        this.topic = topic;
    }

    /** Starts the follower, and returns the action that removes it. */
    Runnable attach(Follower follower, Scope scope) {
        opened++;
        index.add(follower, scope);
        followers.add(follower);
        if (!node.link.isConnected()) {
            follower.disconnected();
        } else if (confirmed) {
            follower.connected();
        } else if (followers.size() == 1) {
            subscribe();
        }
        follower.start();
        return () -> {
            index.remove(follower, scope);
            followers.remove(follower);
            if (followers.isEmpty()) {
                closeChannel();
            }
        };
    }

    void subscribe() {
        if (followers.isEmpty()) {
            return;
        }
        int requested = channel;
        world.after(world.latency(), () -> {
            if (channel == requested) {
                storePublishes = true;
                int moment = world.store.journal(topic).now();
                sendInOrder(() -> {
                    confirmed = true;
                    connectedAt = moment;
                    confirmedAt = world.store.journal(topic).now();
                    world.log.note(topic, node.name, "learns that its feed is connected");
                    List.copyOf(followers).forEach(Follower::connected);
                });
            }
        });
    }

    void disconnect() {
        closeChannel();
        sendInOrder(() -> {
            world.log.note(topic, node.name, "learns that its feed is disconnected");
            List.copyOf(followers).forEach(Follower::disconnected);
        });
    }

    private void closeChannel() {
        channel++;
        storePublishes = false;
        confirmed = false;
        headIsDue = false;
    }

    void publish(List<Change> commit) {
        if (!storePublishes) {
            return;
        }
        if (!node.link.strikes(UNRELIABLE_FEED)) {
            sendInOrder(() -> index.deliver(commit));
            return;
        }
        int sentOn = channel;
        for (int copies = world.random.nextInt(3); copies > 0; copies--) {
            node.process.after(world.between(1, 300), () -> {
                if (channel == sentOn && confirmed) {
                    index.deliver(commit);
                }
            });
        }
        reportHeadLater();
    }

    private void reportHeadLater() {
        if (headIsDue) {
            return;
        }
        headIsDue = true;
        int sentOn = channel;
        world.after(world.between(100, 1_000), () -> {
            if (channel == sentOn) {
                headIsDue = false;
                Version head = world.store.journal(topic).head();
                sendInOrder(() -> List.copyOf(followers).forEach(follower -> follower.head(head)));
            }
        });
    }

    private void sendInOrder(Runnable message) {
        int sentOn = channel;
        long delay = node.link.strikes(LAGGING_FEED) ? world.between(500, 3_000) : world.latency();
        lastArrival = Math.max(lastArrival, world.now() + delay);
        inOrder.add(() -> {
            if (channel == sentOn) {
                message.run();
            }
        });
        node.process.after(lastArrival - world.now(), () -> inOrder.remove().run());
    }

    Page countRead(Selection selection, Page page) {
        reads++;
        if (!(selection instanceof Selection.Range range) || range.after() == null) {
            loads++;
            if (world.store.hasLostCommitsSince(page.head())) {
                epochOfRewoundLoad = world.store.epochAfterLoss();
            }
            hasLoadedEverything |=
                    selection instanceof Selection.Range first && first.prefix().isEmpty();
            world.log.note(topic, node.name, "starts a load at %s", page.head());
        }
        return page;
    }

    History countRead(Version after, History page) {
        reads++;
        if (page instanceof History.Changes found) {
            logChanges += found.changes().size();
            world.log.note(
                    topic,
                    node.name,
                    "reads %d changes after %s from the log",
                    found.changes().size(),
                    after);
        } else {

            lastGap = world.store.journal(topic).now();
            world.log.note(topic, node.name, "does not find %s in the log", after);
        }
        return page;
    }

    /** Returns the moment of the journal at which the store has opened the last channel that the followers know of. */
    int connectedAt() {
        return connectedAt;
    }

    /** Returns the moment at which the followers have learnt of that channel. */
    int confirmedAt() {
        return confirmedAt;
    }

    boolean isConnected() {
        return confirmed;
    }

    /** Returns a number that changes with each disconnect. */
    int channel() {
        return channel;
    }

    History onReply(History page) {
        gaps += page instanceof History.Gone ? 1 : 0;
        return page;
    }

    /** Returns how often a follower has learnt that the log lacks its position. */
    int gaps() {
        return gaps;
    }

    boolean hasGapSince(int moment) {
        return lastGap >= moment;
    }

    /** Returns whether a load has started between the last loss of commits and the first commit after it. */
    boolean hasLoadedRewoundHead() {
        return epochOfRewoundLoad == world.store.epochAfterLoss();
    }

    boolean hasLoadedEverything() {
        return hasLoadedEverything;
    }

    /** Signals that the store has served a request of the node, whose reply can overtake the feed. */
    void onRequest(Collection<String> keys) {
        int moment = world.store.journal(topic).now();
        keys.forEach(key -> lastRequestByKey.put(key, moment));
    }

    boolean hasRequestSince(String key, int moment) {
        return lastRequestByKey.getOrDefault(key, Journal.NEVER) >= moment;
    }

    Counts counts() {
        return new Counts(opened, loads, logChanges, reads);
    }

    int subscriptions() {
        return followers.size();
    }
}
