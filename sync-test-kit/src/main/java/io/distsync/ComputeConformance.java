package io.distsync;

import static io.distsync.Nodes.join;
import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import io.distsync.backend.Selection;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the updates whose function sees whether an entry exists. */
abstract class ComputeConformance {

    private static final Counter ONE = Counter.of(1);
    private static final Counter TWO = Counter.of(2);

    abstract Nodes nodes();

    @Test
    @DisplayName("S41: compute creates, changes, leaves and removes an entry, and never sees the initial value")
    @Representative
    void computeHasFourOutcomes() {
        SyncMap<Counter> map = nodes().open().map(nodes().counters());

        assertThat(map.compute("room", absent -> absent)).isEmpty();
        assertThat(head(map).revision()).isZero();
        assertThat(map.compute("room", ComputeConformance::enter))
                .isEqualTo(map.get("room"))
                .map(Versioned::value)
                .contains(ONE);
        Versioned<Counter> changed =
                join(map.computeAsync("room", ComputeConformance::enter)).orElseThrow();
        assertThat(changed.value()).isEqualTo(TWO);
        assertThat(map.compute("room", present -> present)).contains(changed);
        assertThat(head(map)).isEqualTo(changed.version());
        assertThat(map.compute("room", present -> Optional.empty())).isEmpty();
        assertThat(map.get("room")).isEmpty();
    }

    @Test
    @DisplayName("S41: compute creates an entry that equals the initial value, and needs no initial value")
    void computeNeedsNoInitialValue() {
        SyncService node = nodes().open();
        SyncMap<Counter> withInitial = node.map(nodes().counters());
        SyncMap<Counter> without = node.map(Topic.of(withInitial.topic().name() + "-plain", Counter.class));

        withInitial.compute("zero", absent -> Optional.of(Counter.ZERO));
        without.compute("room", ComputeConformance::enter);

        assertThat(withInitial.get("zero")).isPresent();
        assertThat(without.get("room")).map(Versioned::value).contains(ONE);
    }

    @Test
    @DisplayName("S41: the removal of an empty room loses no concurrent join")
    void removalLosesNoConcurrentJoin() {
        Topic<Counter> topic = nodes().counters();
        List<SyncMap<Counter>> maps =
                List.of(nodes().open().map(topic), nodes().open().map(topic));
        AtomicInteger lostJoins = new AtomicInteger();

        Together.run(4, thread -> {
            SyncMap<Counter> map = maps.get(thread % 2);
            for (int i = 0; i < 25; i++) {
                map.compute("room", ComputeConformance::enter);
                lostJoins.addAndGet(map.get("room").isPresent() ? 0 : 1);
                map.compute("room", ComputeConformance::leave);
            }
            map.compute("room", ComputeConformance::enter);
        });

        assertThat(lostJoins).hasValue(0);
        assertThat(maps.get(0).get("room")).map(Versioned::value).contains(Counter.of(4));
    }

    @Test
    @DisplayName("S41: calls that share a commit see each other's removals")
    void callsThatShareACommitSeeRemovals() {
        HeldNode held = nodes().openHeld(builder -> builder);
        SyncService node = held.service();
        SyncMap<Counter> map = node.map(nodes().counters());
        map.put("room", ONE, LeaseOptions.lease("old", Duration.ofHours(1)));
        held.hold(map.topic(), "room");

        var left = map.computeAsync("room", ComputeConformance::leave);
        var touched = map.updateIfPresentAsync("room", members -> TWO);
        var joined = map.computeAsync("room", ComputeConformance::enter);
        held.release(map.topic(), "room");

        assertThat(join(left)).isEmpty();
        assertThat(join(touched)).isEmpty();
        assertThat(join(joined))
                .isEqualTo(map.get("room"))
                .map(Versioned::value)
                .contains(ONE);
        assertThat(map.read(Selection.keys("room")).entries().get(0).leaseId()).isNull();
    }

    @Test
    @DisplayName("S41: the result rests on the stored entry, not on what this node has last seen")
    void resultRestsOnTheStoredEntry() {
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        SyncMap<Counter> other = nodes().open().map(map.topic());
        map.put("room", ONE);

        other.put("room", TWO);
        assertThat(map.compute("room", ComputeConformance::leave))
                .map(Versioned::value)
                .contains(ONE);
        other.remove("room");
        assertThat(map.updateIfPresent("room", same -> same)).isEmpty();
        other.put("room", ONE);
        assertThat(map.updateIfPresent("room", members -> members.plus(1)))
                .map(Versioned::value)
                .contains(TWO);
    }

    @Test
    @DisplayName("S41: updateIfPresent extends a live entry, and does not revive an expired one")
    @Needs(STORE_TIME)
    void updateIfPresentDoesNotRevive() {
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        LeaseOptions sliding = LeaseOptions.ttl(Duration.ofSeconds(100));
        map.put("touched", ONE, sliding);
        map.put("changed", ONE, sliding);
        nodes().advance(Duration.ofSeconds(60));
        map.updateIfPresent("touched", same -> same, sliding);
        map.updateIfPresent("changed", any -> TWO);
        nodes().advance(Duration.ofSeconds(60));
        eventually().untilAsserted(() -> assertThat(map.get("changed")).isEmpty());

        assertThat(join(map.updateIfPresentAsync("changed", any -> ONE, sliding)))
                .isEmpty();

        assertThat(map.read(Selection.first("", 9)).entries())
                .extracting(MapEntry::key)
                .containsExactly("touched");
    }

    @Test
    @DisplayName("S41: a function that throws or returns null removes nothing")
    @SuppressWarnings({"NullAway", "NullOptional"}) // the mistake under test
    void failingFunctionRemovesNothing() {
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        Versioned<Counter> stored = map.put("room", ONE);

        assertThatNullPointerException().isThrownBy(() -> map.compute("room", present -> null));
        assertThatNullPointerException().isThrownBy(() -> map.updateIfPresent("room", present -> null));
        assertThatIllegalStateException()
                .isThrownBy(() -> map.compute(
                        "room",
                        present ->
                                map.compute("other", ComputeConformance::enter).map(Versioned::value)));

        assertThat(head(map)).isEqualTo(stored.version());
    }

    @Test
    @DisplayName("S41: the function may change its argument in place, also before it removes the entry")
    void functionMayChangeItsArgument() {
        SyncMap<Room> map = nodes().open().map(Topic.of(nodes().counters().name(), Room.class));
        MapReplica<Room> replica = join(map.replicaAsync());
        map.compute("room", absent -> Optional.of(new Room().with("ada")));
        Room earlier = replica.get("room").orElseThrow().value();

        map.updateIfPresent("room", room -> room.with("bob"));
        assertThat(map.get("room").orElseThrow().value().members).containsExactly("ada", "bob");
        map.compute("room", room -> room.map(present -> present.with("eve")).filter(present -> false));

        assertThat(earlier.members).containsExactly("ada");
        assertThat(replica.get("room")).isEmpty();
    }

    private static Optional<Counter> enter(Optional<Counter> room) {
        return Optional.of(room.orElse(Counter.ZERO).plus(1));
    }

    private static Optional<Counter> leave(Optional<Counter> room) {
        return room.map(members -> members.plus(-1)).filter(members -> members.value() != 0);
    }

    private static Version head(SyncMap<?> map) {
        return map.read(Selection.none()).head();
    }

    /** A mutable value. */
    public static final class Room {

        public List<String> members = new ArrayList<>();

        Room with(String member) {
            members.add(member);
            return this;
        }
    }
}
