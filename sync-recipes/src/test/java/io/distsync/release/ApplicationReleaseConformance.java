package io.distsync.release;

import static io.distsync.release.KilledApplication.BUSY_STREAMS;
import static io.distsync.release.KilledApplication.COMMANDS;
import static io.distsync.release.KilledApplication.handleCommands;
import static io.distsync.release.ShardCommands.SHARDS;
import static io.distsync.testsupport.prerequisite.Prerequisite.SHARED_CACHE_LEVEL;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingLong;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Store;
import io.distsync.lease.FencingToken;
import io.distsync.release.ConfigCommands.Revision;
import io.distsync.release.EventCommands.Event;
import io.distsync.release.EventCommands.Loaded;
import io.distsync.release.ShardCommands.Owner;
import io.distsync.testsupport.prerequisite.Needs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Continues {@link ReleaseConformance} for event stores, shards, configuration and caches. */
abstract class ApplicationReleaseConformance extends TwoNodes {

    /** Outlasts the tests. */
    private static final Duration LEASE = Duration.ofMinutes(10);

    ApplicationReleaseConformance(Store.Kind mode) {
        super(mode);
    }

    /** Returns both orders of the live nodes, each with a resource name of its own. */
    @Override
    Stream<Arguments> directions() {
        return Stream.of(Arguments.of(published, current, "upgrade"), Arguments.of(current, published, "rollback"));
    }

    // --- events side by side ----------------------------------------------------------------------------------------

    @Test
    void concurrentAppendsReachBothNodesInOneOrder() {
        int rounds = 15;
        published.subscribe("shared");
        current.subscribe("shared");

        onBothNodes(node -> node.appendToStreams("shared", BUSY_STREAMS, rounds));

        List<Event> all = current.allEvents("shared");
        assertThat(all).hasSize(2 * rounds * BUSY_STREAMS.size());
        for (Node node : List.of(published, current)) {
            eventually()
                    .untilAsserted(
                            () -> assertThat(node.receivedEvents("shared")).isEqualTo(all));
            for (String stream : BUSY_STREAMS) {
                assertThat(node.streamEvents("shared", stream))
                        .extracting(Event::number)
                        .isEqualTo(
                                LongStream.rangeClosed(1, 2L * rounds).boxed().toList());
            }
        }
    }

    @Test
    void publishedNodeContinuesAFencedStreamAndKeepsItsFence() {
        assertThat(current.appendFenced("fenced", "account", 2)).isTrue();

        assertThat(published.appendEvents("fenced", "account", 1, 1)).isTrue();
        published.trim("fenced", published.allEvents("fenced").get(0).position());

        assertThat(current.appendFenced("fenced", "account", 1)).isFalse();
        assertThat(current.appendFenced("fenced", "account", 2)).isTrue();
        assertThat(published.allEvents("fenced")).hasSize(2).isEqualTo(current.allEvents("fenced"));
    }

    @Test
    void appendsOfThePublishedNodeWakeTheSubscriberOfTheirStream() {
        String stream = BUSY_STREAMS.get(BUSY_STREAMS.size() - 1);
        current.subscribeToStream("watched", stream);

        for (int round = 0; round < 3; round++) {
            published.appendToStreams("watched", BUSY_STREAMS, 5);

            List<Event> stored = current.streamEvents("watched", stream);
            eventually().until(() -> current.receivedEvents("watched"), stored::equals);
        }
    }

    @Test
    void commandsThatBothNodesReceiveAreHandledOnce() {
        int commands = 20;
        onBothNodes(node -> {
            for (int i = 0; i < commands; i++) {
                node.handle("commands", "account", "command " + i, 3);
            }
        });

        for (Node node : List.of(published, current)) {
            assertThat(node.load("commands", "account").sum()).isEqualTo(3L * commands);
        }
    }

    @ParameterizedTest
    @MethodSource("directions")
    void erasureDiscardsSnapshotOfOtherNode(Node writer, Node eraser, String direction) {
        String store = "erased-" + direction;
        handleCommands(writer, store);
        assertThat(eraser.load(store, "account")).isEqualTo(new Loaded(10L * COMMANDS, COMMANDS, 2));

        eraser.erase(store, "account", 1);

        assertThat(writer.load(store, "account")).isEqualTo(new Loaded(10L * (COMMANDS - 1), COMMANDS, COMMANDS - 1));
    }

    @Test
    void publishedNodeReadsRedactedEvent() {
        handleCommands(published, "redacted");

        current.redact("redacted", "account", 1, 0);

        assertThat(published.allEvents("redacted")).isEqualTo(current.allEvents("redacted"));
        assertThat(published.load("redacted", "account"))
                .isEqualTo(new Loaded(10L * (COMMANDS - 1), COMMANDS, COMMANDS));
    }

    @Test
    void publishedNodeContinuesDeletedStreams() {
        handleCommands(published, "deleted");
        published.appendEvents("deleted", "short", 0, 3);

        current.deleteStream("deleted", "account");
        current.deleteStream("deleted", "short");

        assertThat(published.allEvents("deleted")).isEmpty();
        assertThat(published.handle("deleted", "account", "command 1", 10)).isTrue();
        assertThat(published.load("deleted", "account")).isEqualTo(new Loaded(0, COMMANDS, 0));

        current.trim("deleted", published.appendOnce("deleted", "later", "later", 1));

        assertThat(published.appendEvents("deleted", "short", 3, 1)).isFalse();
        assertThat(published.appendEvents("deleted", "short", 0, 1)).isTrue();
        assertThat(current.load("deleted", "short")).isEqualTo(new Loaded(1, 1, 1));
    }

    @ParameterizedTest
    @MethodSource("directions")
    void projectionPassesToOtherNodeAndAppliesEachEventOnce(Node first, Node second, String store) {
        first.startProjection(store, LEASE);
        String owner = eventually().until(() -> first.projectionOwner(store), name -> name != null);
        second.startProjection(store, LEASE);
        second.appendToStreams(store, BUSY_STREAMS, 5);
        awaitProjected(second, store);
        assertThat(second.projectedHere(store)).isEmpty();
        eventually().until(() -> second.projectionOwner(store), owner::equals);

        first.closeProjection(store);
        first.appendToStreams(store, BUSY_STREAMS, 5);

        awaitProjected(first, store);
        assertThat(second.projectedHere(store))
                .hasSize(5 * BUSY_STREAMS.size())
                .doesNotContainAnyElementsOf(first.projectedHere(store));
    }

    @ParameterizedTest
    @MethodSource("directions")
    void projectionObeysCommandsOfOtherNode(Node owner, Node operator, String direction) {
        String store = "operated-" + direction;
        owner.appendEvents(store, "a", 0, 3);
        owner.startProjection(store, LEASE);
        awaitProjected(operator, store);
        operator.startProjection(store, LEASE); // waits behind the owner, and follows its progress
        long generation = owner.progress(store).generation();

        operator.stopProjection(store);
        eventually().until(() -> owner.progress(store).state(), "STOPPED"::equals);
        operator.appendEvents(store, "a", 3, 1);
        operator.resumeProjection(store);
        awaitProjected(operator, store);

        operator.rebuildProjection(store);
        eventually().until(() -> operator.progress(store).generation() > generation);
        awaitProjected(operator, store);
    }

    private static void awaitProjected(Node node, String store) {
        Map<String, Long> sums =
                node.allEvents(store).stream().collect(groupingBy(Event::stream, summingLong(Event::amount)));
        eventually().untilAsserted(() -> assertThat(node.projected(store)).isEqualTo(sums));
    }

    // --- shards side by side ----------------------------------------------------------------------------------------

    @ParameterizedTest
    @MethodSource("directions")
    void shardsPassToOtherNodeWhichFencesTheEarlierOwner(Node first, Node second, String group) {
        first.joinGroup(group, LEASE);
        Map<Integer, FencingToken> before = awaitShards(first, group, SHARDS);

        second.joinGroup(group, LEASE);
        Map<Integer, FencingToken> moved = awaitShards(second, group, SHARDS / 2);
        assertNewer(moved, before);
        assertThat(first.runningShards(group).keySet()).hasSize(SHARDS / 2).doesNotContainAnyElementsOf(moved.keySet());
        for (int shard : moved.keySet()) {
            assertThat(first.writeAsOwner(group, shard)).isFalse();
            assertThat(second.writeAsOwner(group, shard)).isTrue();
        }

        second.setWeight(group, 3);
        awaitShards(second, group, SHARDS * 3 / 4);
        first.leaveGroup(group);
        Map<Integer, FencingToken> all = awaitShards(second, group, SHARDS);
        assertNewer(all, before);
        awaitOwners(first, group, owners((second == current ? Release.current() : release).name(), all));
    }

    @Test
    void keysBelongToTheSameShards() {
        for (String key : List.of("", "tenant-42", "Zoë, 漢字, \uD83D\uDE00", "x".repeat(100))) {
            assertThat(current.shardOf(key, 9_973)).as(key).isEqualTo(published.shardOf(key, 9_973));
        }
    }

    static Map<Integer, FencingToken> awaitShards(Node node, String group, int count) {
        return eventually().until(() -> node.runningShards(group), shards -> shards.size() == count);
    }

    static void awaitOwners(Node observer, String group, List<Owner> owners) {
        eventually()
                .untilAsserted(
                        () -> assertThat(observer.shardOwners(group)).containsExactlyInAnyOrderElementsOf(owners));
    }

    static List<Owner> owners(String name, Map<Integer, FencingToken> tokens) {
        return tokens.entrySet().stream()
                .map(token -> new Owner(token.getKey(), name, token.getValue()))
                .toList();
    }

    static void assertNewer(Map<Integer, FencingToken> tokens, Map<Integer, FencingToken> earlier) {
        tokens.forEach((shard, token) -> assertThat(token).isGreaterThan(earlier.get(shard)));
    }

    // --- configuration and caches side by side ----------------------------------------------------------------------

    @ParameterizedTest
    @MethodSource("directions")
    void configurationChangesReachOtherNode(Node writer, Node reader, String application) {
        assertThat(reader.liveValues(application, "default")).isEmpty();

        assertThat(writer.configure(application, "default", 0, Map.of("a", "1")))
                .isTrue();
        eventually().until(() -> reader.liveValues(application, "default"), Map.of("a", "1")::equals);

        assertThat(reader.configure(application, "default", 0, Map.of("b", "2")))
                .isFalse();
        assertThat(reader.configure(application, "default", 1, Map.of("b", "2")))
                .isTrue();
        assertThat(writer.revisions(application, "default"))
                .isEqualTo(reader.revisions(application, "default"))
                .extracting(Revision::values)
                .containsExactly(Map.of("a", "1", "b", "2"), Map.of("a", "1"));
    }

    @ParameterizedTest
    @MethodSource("directions")
    @Needs(SHARED_CACHE_LEVEL)
    void cacheChangesReachTheMemoryOfOtherNode(Node writer, Node reader, String caches) {
        Map<String, String> loaded = writer.loadCaches(caches, 1);
        awaitInMemory(reader, caches, loaded);
        assertThat(reader.loadCaches(caches, 2)).isNotEmpty().isEqualTo(loaded);

        awaitInMemory(reader, caches, writer.putCaches(caches, 3));

        writer.evictCaches(caches);
        eventually().untilAsserted(() -> assertThat(reader.cached(caches)).isEmpty());

        awaitInMemory(reader, caches, writer.loadCaches(caches, 4));
        writer.clearCaches(caches);
        eventually().untilAsserted(() -> assertThat(reader.cached(caches)).isEmpty());
    }

    /** Waits until memory serves the values. Only an invalidation can then make the node see a later change. */
    private static void awaitInMemory(Node node, String caches, Map<String, String> values) {
        eventually().untilAsserted(() -> {
            long before = node.memoryHits(caches);
            assertThat(node.cached(caches)).isEqualTo(values);
            assertThat(node.memoryHits(caches) - before)
                    .as("memory hits, which omit the keys that are arrays")
                    .isGreaterThan(values.size() * 9L / 10);
        });
    }
}
