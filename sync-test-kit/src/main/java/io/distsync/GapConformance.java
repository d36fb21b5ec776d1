package io.distsync;

import static io.distsync.Nodes.awaitCurrent;
import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Change.Cause;
import io.distsync.backend.FeedState;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.error.SkippedChangesException;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests that listeners and the status tell what a node has missed or cannot decode. */
abstract class GapConformance {

    private static final Counter ONE = Counter.of(1);

    abstract Nodes nodes();

    private Topic<Counter> withShortLog() {
        return nodes().counters().withRetention(Retention.changes(256));
    }

    /** Removes an entry, and writes until the log has lost that removal. */
    private void removeUnnoticed(SyncMap<Counter> map, String key) {
        map.remove(key);
        for (int i = 0; i < 20; i++) { // A store may keep larger commits beyond the retention.
            nodes().fill(map.topic(), "filler" + i + "-", 65);
        }
    }

    @Test
    @DisplayName("F35: a lambda cannot resume from a position that the log has lost")
    void lambdaCannotResumeFromALostPosition() {
        SyncService node = nodes().open();
        SyncMap<Counter> map = node.map(withShortLog());
        Version position = map.put("removed", ONE).version();
        removeUnnoticed(map, "removed");
        Queue<MapChange<Counter>> received = new ConcurrentLinkedQueue<>();

        assertThatThrownBy(() -> map.follow(Scope.entries(), position, received::addAll))
                .isInstanceOfSatisfying(
                        SkippedChangesException.class,
                        gap -> assertThat(gap.from()).isEqualTo(position));

        assertThat(received).isEmpty();
        assertThat(node.status().followedTopics()).isZero();
    }

    @Test
    @DisplayName("F35: a listener with onError learns of a lost position there, and its topic stays stale")
    void listenerLearnsOfALostPositionThroughOnError() {
        SyncService node = nodes().open();
        SyncMap<Counter> map = node.map(withShortLog());
        Version position = map.put("removed", ONE).version();
        removeUnnoticed(map, "removed");
        Queue<MapChange<Counter>> received = new ConcurrentLinkedQueue<>();
        Queue<Throwable> errors = new ConcurrentLinkedQueue<>();

        map.follow(Scope.entries(), position, new MapListener<>() {
            @Override
            public void onChanges(List<MapChange<Counter>> changes) {
                received.addAll(changes);
            }

            @Override
            public void onError(Throwable error) {
                errors.add(error);
            }
        });

        eventually().untilAsserted(() -> {
            assertThat(errors).singleElement().isInstanceOf(SkippedChangesException.class);
            assertThat(received.size()).isEqualTo(1_300);
            assertThat(node.status().topics().get(0).feed()).isInstanceOf(FeedStatus.Stale.class);
        });
    }

    @Test
    @DisplayName("F35: a lambda that resumes its keys from a lost position receives the removal")
    void lambdaThatResumesKeysReceivesTheRemoval() {
        SyncMap<Counter> map = nodes().open().map(withShortLog());
        Version position = map.put("removed", ONE).version();
        removeUnnoticed(map, "removed");
        Queue<MapChange<Counter>> received = new ConcurrentLinkedQueue<>();

        map.follow(Scope.keys(Set.of("removed")), position, received::addAll);

        eventually().untilAsserted(() -> assertThat(removals(received)).containsExactly("removed, inferred"));
    }

    @Test
    @DisplayName(
            "F35: after a later gap, a resumed lambda learns of an entry from before its position that has vanished")
    @Representative
    void resumedLambdaLearnsOfEarlierEntriesThatVanish() {
        SyncService node = nodes().open(builder -> builder.listenerBuffer(256));
        SyncMap<Counter> map = node.map(withShortLog());
        map.put("deleted", ONE);
        Version position = map.put("vanished", ONE).version();
        MapReplica<Counter> loaded = map.replica();
        awaitCurrent(loaded);
        Gate gate = nodes().gate();
        Queue<MapChange<Counter>> received = new ConcurrentLinkedQueue<>();
        map.follow(Scope.entries(), position, changes -> {
            received.addAll(changes);
            gate.pass();
        });
        loaded.close();
        map.remove("deleted");
        gate.awaitArrival();

        map.remove("vanished");
        for (int i = 0; i < 300; i++) {
            map.put("busy", Counter.of(i));
        }
        nodes().awaitFeed(node, map.topic());
        gate.open();

        eventually()
                .untilAsserted(() -> assertThat(removals(received)).containsExactly("deleted", "vanished, inferred"));
    }

    @Test
    @DisplayName("F35: the listener of an entry can tell a removal from a removal that it has missed")
    @Needs(CONNECTION)
    void listenerOfAnEntryCanTellAnInferredRemoval() {
        SyncService node = nodes().open();
        SyncMap<Counter> writer = nodes().open().map(withShortLog());
        writer.put("key", ONE);
        DistributedSync<Counter> handle = node.map(writer.topic()).sync("key");
        Queue<String> states = new ConcurrentLinkedQueue<>();
        handle.onChange(state -> states.add(state.present() + "/" + state.removalInferred()));
        writer.remove("key");
        writer.put("key", ONE);
        eventually().until(() -> states.size() == 3);

        nodes().cut(node);
        Nodes.awaitStale(handle);
        removeUnnoticed(writer, "key");
        nodes().heal(node);

        eventually()
                .untilAsserted(() ->
                        assertThat(states).containsExactly("true/false", "false/false", "true/false", "false/true"));
    }

    @Test
    @DisplayName("F31: a listener that could not wait for its first load is reset")
    @Needs(CONNECTION)
    void listenerThatCouldNotWaitIsReset() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        node.fetchLatest(topic);
        nodes().cut(node);
        Recorder<Counter> ofState = new Recorder<>();
        MapRecorder<Counter> ofMap = new MapRecorder<>();
        Nodes.withoutWaitingForTheLoad(() -> {
            node.sync(topic).onChange(Delivery.EVERY, ofState);
            node.map(topic).replica().onChange(ofMap);
        });

        nodes().rival(topic, ONE);
        Version last = nodes().rival(topic, Counter.of(2));
        nodes().heal(node);

        eventually().untilAsserted(() -> {
            assertThat(ofState.resets())
                    .extracting(reset -> reset.current().version())
                    .containsExactly(last);
            assertThat(ofMap.resets()).containsExactly(Version.ABSENT);
            assertThat(ofMap.entries()).containsOnlyKeys("");
        });
    }

    @Test
    @DisplayName("F17: the status counts every kind of view and listener, and shows those that cannot decode")
    void statusCountsEveryKindOfViewAndListener() {
        SyncService node = nodes().open();
        SyncMap<Counter> map = node.map(nodes().counters());
        List<Supplier<Subscription>> kinds = List.of(
                () -> map.follow(Scope.entries(), Version.ABSENT, changes -> {}),
                () -> map.follow(Scope.entries(), Version.ABSENT, new MapRecorder<>()),
                () -> map.follow(Scope.keys(Set.of("key")), Version.ABSENT, changes -> {}),
                () -> map.follow(Scope.log(), nodes().head(map.topic()), changes -> {}),
                () -> map.sync("key")::close);

        for (Supplier<Subscription> kind : kinds) {
            Subscription subscription = kind.get();
            awaitState(node, FeedState.CURRENT);
            nodes().storeBytes(map.topic(), "key", new byte[] {'?'});
            awaitState(node, FeedState.STALE);
            map.put("key", ONE);
            awaitState(node, FeedState.CURRENT);
            subscription.close();
            assertThat(node.status().followedTopics()).isZero();
        }
    }

    private static void awaitState(SyncService node, FeedState state) {
        eventually()
                .untilAsserted(() -> assertThat(node.status().topics())
                        .extracting(topic ->
                                topic.feed() == null ? null : topic.feed().state())
                        .containsExactly(state));
    }

    private static List<String> removals(Queue<MapChange<Counter>> changes) {
        return changes.stream()
                .filter(change -> change.cause() == Cause.DELETE)
                .map(change -> change.key() + (change.removalInferred() ? ", inferred" : ""))
                .toList();
    }
}
