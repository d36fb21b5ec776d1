package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Release;
import io.distsync.lease.FencingToken;
import io.distsync.release.ConfigCommands.Revision;
import io.distsync.release.EventCommands.Event;
import io.distsync.release.EventCommands.Progress;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A node that used event stores, shards, configuration and caches, and was then killed. The components contain its data
 * as the node read it back.
 *
 * @param cached the contents of the caches {@code loaded}
 * @param events the events of the store {@code streams}
 * @param retained the events of the store {@code trimmed}
 * @param progress the state of the projection of the store {@code projected}, whose lease expires after two seconds
 * @param heldShards the tokens in the group {@code held}, whose lease outlasts the tests
 * @param lostShards the tokens in the group {@code lost}, whose lease expires after two seconds
 * @param revisions the history of the profile {@code prod} of the application {@code shop}
 */
record KilledApplication(
        Release release,
        Map<String, String> cached,
        List<Event> events,
        List<Event> retained,
        Progress progress,
        Map<Integer, FencingToken> heldShards,
        Map<Integer, FencingToken> lostShards,
        List<Revision> revisions) {

    /** Streams that share their entries in the store. */
    static final List<String> BUSY_STREAMS =
            IntStream.range(0, 8).mapToObj(i -> "busy " + i).toList();

    /** The number of commands of each aggregate. The last two follow its snapshot. */
    static final int COMMANDS = EventCommands.SNAPSHOT_INTERVAL + 2;

    private static final Duration LONG = Duration.ofMinutes(10);
    private static final Duration SHORT = Duration.ofSeconds(2);

    /** Stores every kind of data through the node. The caller kills the node afterwards. */
    static KilledApplication of(Release release, Node node) {
        return new KilledApplication(
                release,
                node.loadCaches(name("loaded", release), 1),
                writeStreams(node, name("streams", release)),
                writeAndTrim(node, name("trimmed", release)),
                project(node, name("projected", release)),
                ownShards(node, name("held", release), LONG),
                ownShards(node, name("lost", release), SHORT),
                configure(node, name("shop", release)));
    }

    private static List<Event> writeStreams(Node node, String store) {
        node.appendEvents(store, "long", 0, 250);
        node.appendEvents(store, "Zoë/漢字", 0, 3);
        node.erase(store, "Zoë/漢字", 2);
        node.appendOnce(store, "payments", "payment 1", 17);
        handleCommands(node, store);
        eventually().until(() -> {
            node.appendToStreams(store, BUSY_STREAMS, 8);
            return node.stored("events:" + store).keySet().stream().anyMatch(key -> key.startsWith("g")); // a group
        });
        return node.allEvents(store);
    }

    /** Trims the events that the snapshot covers, so that the snapshot is the only copy of their effect. */
    private static List<Event> writeAndTrim(Node node, String store) {
        handleCommands(node, store);
        node.trim(
                store,
                node.allEvents(store).get(EventCommands.SNAPSHOT_INTERVAL - 1).position());
        return node.allEvents(store);
    }

    static void handleCommands(Node node, String store) {
        for (int i = 1; i <= COMMANDS; i++) {
            node.handle(store, "account", "command " + i, 10);
        }
    }

    private static Progress project(Node node, String store) {
        node.appendEvents(store, "a", 0, 3);
        node.appendOnce(store, "a", "poison", EventCommands.POISON);
        Version last = node.appendOnce(store, "b", "last", 5);
        node.startProjection(store, SHORT);
        Progress progress = eventually()
                .until(() -> node.progress(store), each -> each.checkpoint().equals(last));
        assertThat(progress.parked()).hasSize(1);
        return progress;
    }

    private static Map<Integer, FencingToken> ownShards(Node node, String group, Duration lease) {
        node.joinGroup(group, lease);
        return eventually().until(() -> node.runningShards(group), shards -> shards.size() == ShardCommands.SHARDS);
    }

    private static List<Revision> configure(Node node, String application) {
        node.configure(application, "prod", 0, Map.of("pool.size", "5", "greeting", "Grüße\n\"du\"", "empty", ""));
        node.configure(application, "prod", 1, Map.of("pool.size", "7", "hosts[0]", "a"));
        return node.revisions(application, "prod");
    }

    /** Returns a resource name that is unique to this node. */
    String name(String resource) {
        return name(resource, release);
    }

    private static String name(String resource, Release release) {
        return resource + "-" + release;
    }

    @Override
    public String toString() {
        return "killed node of " + release;
    }
}
