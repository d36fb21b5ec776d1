package io.distsync;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.backend.Scope;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the listeners that receive the value before each change. */
abstract class PreviousValueConformance {

    private final Queue<String> received = new ConcurrentLinkedQueue<>();

    abstract Nodes nodes();

    private void note(MapChange<Counter> change, @Nullable Counter previous) {
        Object missing = change.previous().isAbsent() ? "none" : "unknown";
        Object removal = change.removalInferred() ? "vanished" : "removed";
        received.add(change.key() + " " + (previous == null ? missing : previous.value()) + ">"
                + (change.versioned().present() ? change.versioned().value().value() : removal));
    }

    private void assertReceived(String... expected) {
        eventually().untilAsserted(() -> assertThat(received).containsExactly(expected));
        received.clear();
    }

    @Test
    @DisplayName("F40: each change carries the value that it replaces, also within one commit")
    @Representative
    void eachChangeCarriesTheValueThatItReplaces() {
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        map.put("a", Counter.of(1));
        for (Scope scope : List.of(Scope.entries(), Scope.keys(Set.of("a")))) {
            var subscription = map.follow(scope, Version.ABSENT, MapListener.withPrevious(this::note));
            assertReceived("a none>1");

            map.commit(commit ->
                    commit.put("a", Counter.of(2)).put("a", Counter.of(3)).delete("a"));
            map.put("a", Counter.of(1));

            assertReceived("a 1>2", "a 2>3", "a 3>removed", "a none>1");
            subscription.close();
        }
    }

    @Test
    @DisplayName("F40: after a reset, the previous value is the last one that the listener has received")
    void resetCarriesTheLastReceivedValue() {
        SyncService node = nodes().open(builder -> builder.listenerBuffer(256));
        SyncMap<Counter> map = node.map(nodes().counters());
        map.put("gone", Counter.of(1));
        map.put("busy", Counter.of(2));
        Gate gate = nodes().gate();
        map.replica().onChange(MapListener.withPrevious((change, previous) -> {
            gate.pass();
            note(change, previous);
        }));
        gate.awaitArrival();

        map.remove("gone");
        for (int i = 3; i <= 300; i++) {
            map.put("busy", Counter.of(i));
        }
        nodes().awaitFeed(node, map.topic());
        gate.open();

        assertReceived("gone none>1", "busy none>2", "busy 2>300", "gone 1>vanished");
    }

    @Test
    @DisplayName("F40: after an undecodable value, the previous value is the last one that the listener has received")
    void lastGoodValueIsThePreviousOne() {
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        map.replica().onChange(MapListener.withPrevious(this::note));

        map.put("a", Counter.of(1));
        nodes().storeBytes(map.topic(), "a", new byte[] {'?'});
        nodes().rival(map.topic(), "a", Counter.of(2));

        assertReceived("a none>1", "a 1>2");
    }

    record Basket(List<String> items) {}

    @Test
    @DisplayName("F40: a listener that changes a received value does not change the next previous value")
    void mutatedValueDoesNotReturn() {
        SyncMap<Basket> map = nodes().open().map(Topic.of(nodes().newName(), Basket.class));
        map.replica().onChange(MapListener.withPrevious((change, previous) -> {
            received.add(String.valueOf(previous));
            if (change.versioned().present()) {
                change.versioned().value().items().clear();
            }
        }));

        map.put("a", new Basket(new ArrayList<>(List.of("tea"))));
        map.remove("a");

        assertReceived("null", "Basket[items=[tea]]");
    }

    @Test
    @DisplayName("F40: a subscription that cannot know previous values is refused")
    void subscriptionWithoutEarlierValuesIsRefused() {
        SyncService node = nodes().open();
        SyncMap<Counter> map = node.map(nodes().counters());
        SyncMap<Counter> keysOnly = node.map(nodes().counters().withKeysOnlyLog());
        Version position = map.put("a", Counter.of(1)).version();
        MapListener<Counter> listener = MapListener.withPrevious(this::note);
        MapListener<Counter> withSnapshots = new MapListener.WithPrevious<>() {
            @Override
            public void onSnapshot(List<MapEntry<Counter>> entries, Version head) {}

            @Override
            public void onChange(MapChange<Counter> change, @Nullable Counter previous) {}
        };

        assertThatIllegalArgumentException().isThrownBy(() -> map.follow(Scope.entries(), position, listener));
        assertThatIllegalArgumentException().isThrownBy(() -> map.follow(Scope.log(), Version.ABSENT, listener));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> keysOnly.follow(Scope.keys(Set.of("a")), Version.ABSENT, listener));
        assertThatIllegalArgumentException().isThrownBy(() -> map.replica().onChange(withSnapshots));
    }
}
