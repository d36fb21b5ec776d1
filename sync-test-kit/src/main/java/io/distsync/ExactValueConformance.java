package io.distsync;

import static io.distsync.Nodes.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import tools.jackson.core.type.TypeReference;

/** Tests that every reader receives the same value, and that a change fails unless it is stored. */
abstract class ExactValueConformance {

    abstract Nodes nodes();

    record Team(List<@Nullable String> members, NavigableMap<String, Roster> rosters, SortedSet<String> tags) {}

    /** Has the shape of a data class of Kotlin. */
    static final class Roster {

        @JsonProperty
        final List<String> names;

        @JsonCreator
        Roster(@JsonProperty("names") List<String> names) {
            this.names = names;
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // The array is the subject of a test.
    record Photo(byte[] pixels, List<String> labels) {}

    record Tags(Set<String> names) {}

    record Note(Object extra, @JsonIgnore @Nullable String draft) {}

    static final class Account {
        public long balance = 100;
        public transient List<String> visits = new ArrayList<>();
    }

    private static Team team() {
        return new Team(
                new ArrayList<>(Arrays.asList("bob", null, "ada")),
                new TreeMap<>(Map.of("night", new Roster(new ArrayList<>(List.of("eve"))))),
                new TreeSet<>(Set.of("b", "a")));
    }

    private <T> Topic<T> topic(Class<T> type) {
        return Topic.of(nodes().newName(), type);
    }

    private <T> SyncMap<T> map(TypeReference<T> type) {
        return nodes().open().map(Topic.<T>ofGeneric(nodes().newName(), type.getType()));
    }

    private static void assertReadOnly(ThrowingCallable change) {
        assertThatThrownBy(change).isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    @DisplayName(
            "S35: handles, replicas and asMap() return unmodifiable collections with their order, nulls and sorting")
    void viewsAreReadOnly() {
        SyncMap<Team> map = nodes().open().map(topic(Team.class).withInitial(ExactValueConformance::team));
        map.put("key", team());
        DistributedSync<Team> handle = map.sync("key");
        MapReplica<Team> replica = join(map.replicaAsync());
        List<Supplier<Team>> reads = List.of(
                handle::get,
                map.sync("absent")::get,
                () -> replica.get("key").orElseThrow().value(),
                () -> replica.asMap().values().iterator().next(),
                () -> map.asMap().getOrDefault("key", team()),
                () -> map.asMap().values().iterator().next(),
                () -> map.asMap().merge("key", team(), (stored, given) -> stored));

        for (Supplier<Team> read : reads) {
            Team team = read.get();
            assertReadOnly(() -> team.members().add("admin"));
            assertReadOnly(() -> team.rosters().firstEntry().getValue().names.clear());
            assertReadOnly(() -> team.rosters().headMap("z").clear());
            assertReadOnly(() -> team.tags().add("c"));
            assertThat(team.members()).containsExactly("bob", null, "ada");
            assertThat(team.tags().first()).isEqualTo("a");
        }
        assertThat(handle.get()).as("a later read").isSameAs(handle.get());
    }

    @Test
    @DisplayName(
            "S35: a read-only value can be written, and functions and reads from the store can change their copies")
    void readOnlyValueCanBeWritten() {
        SyncMap<Team> map = nodes().open().map(topic(Team.class));
        map.put("key", team());
        Team readOnly = map.sync("key").get();

        map.put("put", readOnly);
        map.asMap().compute("computed", (key, absent) -> readOnly);

        for (String key : List.of("put", "computed")) {
            map.update(key, team -> {
                team.members().add("zoe");
                return team;
            });
            assertThat(map.get(key).orElseThrow().value().members().remove("zoe"))
                    .isTrue();
        }
    }

    @Test
    @DisplayName("S35: a value with an array is copied for each read, and still refuses a change of its list")
    void arrayIsCopiedForEachRead() {
        SyncService node = nodes().open();
        Topic<Photo> topic = topic(Photo.class);
        node.send(topic, new Photo(new byte[] {1}, new ArrayList<>()));
        DistributedSync<Photo> handle = node.sync(topic);

        handle.get().pixels()[0] = 9;

        assertThat(handle.get().pixels()).containsExactly(1);
        assertReadOnly(() -> handle.get().labels().add("lost"));
    }

    @Test
    @DisplayName("S35: a value that declares a class of collections keeps that class, and is copied for each read")
    void declaredClassStays() {
        SyncMap<List<ArrayList<String>>> map = map(new TypeReference<>() {});
        map.put("key", List.of(new ArrayList<>()));
        DistributedSync<List<ArrayList<String>>> handle = map.sync("key");

        handle.get().get(0).add("private");

        assertThat(handle.get().get(0)).isEmpty();
    }

    @Test
    @DisplayName(
            "S35: the result of computeIfAbsent cannot be filled, and asMap() refuses a type that is changed in place")
    void habitsOfAConcurrentHashMapFail() {
        ConcurrentMap<String, List<String>> lists =
                map(new TypeReference<List<String>>() {}).asMap();

        for (int i = 0; i < 2; i++) {
            assertReadOnly(
                    () -> lists.computeIfAbsent("key", key -> new ArrayList<>()).add("lost"));
        }
        for (SyncMap<?> map : List.of(
                map(new TypeReference<AtomicLong>() {}),
                map(new TypeReference<Map<String, AtomicLong>>() {}),
                map(new TypeReference<ArrayList<String>>() {}))) {
            assertThatIllegalArgumentException().isThrownBy(map::asMap).withMessageContaining("merge");
        }
    }

    @Test
    @DisplayName("S36: a write fails if it would lose a comparator, an eviction or the class of an object")
    void lossesAreRefused() {
        SyncService node = nodes().open();
        Topic<Tags> tags = topic(Tags.class);
        node.send(tags, new Tags(new TreeSet<>()));
        node.send(tags, new Tags(new TreeSet<>(Comparator.naturalOrder())));
        Map<String, String> recent = new LinkedHashMap<>() {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<String, String> eldest) {
                return size() > 2;
            }
        };
        Topic<Note> notes = topic(Note.class);
        node.send(notes, new Note("text", null));

        Set<String> reversed = new TreeSet<>(Comparator.reverseOrder());
        for (Set<String> names : List.of(reversed, Collections.unmodifiableSet(reversed))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> node.send(tags, new Tags(names)))
                    .withMessageContainingAll("'names'", "comparator", "constructor");
        }
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> map(new TypeReference<Map<String, String>>() {}).put("key", recent));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> node.send(notes, new Note(new Tags(Set.of()), null)))
                .withMessageContainingAll("'extra'", "instead of Object");
    }

    @Test
    @DisplayName("S36: the writer's next function and its views receive the value that other nodes decode")
    void writerReceivesTheDecodedValue() {
        SyncService node = nodes().open();
        Topic<Note> topic = topic(Note.class);
        DistributedSync<Note> handle = join(node.syncAsync(topic));
        node.send(topic, new Note("first", null));
        node.optimisticUpdate(topic, note -> new Note(5L, "draft"));

        assertThat(List.of(node.optimisticUpdate(topic, note -> note).value(), handle.get()))
                .containsOnly(new Note(5, null));
    }

    @Test
    @DisplayName("S35: a function that changes a value with a transient field, and then throws, leaves no trace")
    void failedFunctionLeavesNoTrace() {
        SyncService node = nodes().open();
        Topic<Account> topic = topic(Account.class);
        Account account = new Account();
        account.visits.add("first");
        node.send(topic, account);

        assertThatThrownBy(() -> node.optimisticUpdate(topic, stored -> {
                    stored.balance -= 500;
                    throw new IllegalStateException("overdrawn");
                }))
                .hasMessage("overdrawn");

        assertThat(node.fetchLatest(topic).orElseThrow().value().balance).isEqualTo(100);
    }
}
