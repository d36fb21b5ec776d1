package io.distsync;

import static io.distsync.Nodes.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.distsync.error.OutcomeUnknownException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
            "S61: handles, replicas and asMap() return unmodifiable collections with their order, nulls and sorting")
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
            "S61: a read-only value can be written, and functions and reads from the store can change their copies")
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
    @DisplayName("S61: a value with an array is copied for each read, and still refuses a change of its list")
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
    @DisplayName("S61: a value that declares a class of collections keeps that class, and is copied for each read")
    void declaredClassStays() {
        SyncMap<List<ArrayList<String>>> map = map(new TypeReference<>() {});
        map.put("key", List.of(new ArrayList<>()));
        DistributedSync<List<ArrayList<String>>> handle = map.sync("key");

        handle.get().get(0).add("private");

        assertThat(handle.get().get(0)).isEmpty();
    }

    @Test
    @DisplayName("S61: the result of computeIfAbsent or compute cannot be filled")
    void resultsAreReadOnly() {
        ConcurrentMap<String, List<String>> lists =
                map(new TypeReference<List<String>>() {}).asMap();
        for (int i = 0; i < 2; i++) {
            assertReadOnly(
                    () -> lists.computeIfAbsent("key", key -> new ArrayList<>()).add("lost"));
        }
        assertReadOnly(() -> lists.compute("key", (key, stored) -> new Names()).add("lost"));
    }

    /** Stands for the list of a library, which readers receive as a plain one. */
    static final class Names extends ArrayList<String> {
        private static final long serialVersionUID = 1L;
    }

    record Owned(String owner, List<Account> accounts) {}

    record Box<T>(T content) {}

    @Test
    @DisplayName("S62: asMap() refuses a type that cannot be read-only, and asMapOfCopies() accepts it")
    void mutableTypeIsRefusedAtOnce() {
        for (SyncMap<?> map : List.of(
                map(new TypeReference<Account>() {}),
                map(new TypeReference<Owned>() {}),
                map(new TypeReference<Photo>() {}),
                map(new TypeReference<Box<Date>>() {}),
                map(new TypeReference<AtomicLong>() {}),
                map(new TypeReference<Map<String, AtomicLong>>() {}),
                map(new TypeReference<ArrayList<String>>() {}))) {
            assertNeedsCopies(map::asMap);
            assertNeedsCopies(() -> map.asMap(Long.class, LeaseOptions.ttl(Duration.ofDays(1))));
            assertThat(map.asMapOfCopies()).isEmpty();
        }
        ConcurrentMap<Long, Account> accounts =
                map(new TypeReference<Account>() {}).asMapOfCopies(Long.class);

        accounts.computeIfAbsent(1L, id -> new Account()).balance = 0;

        assertThat(accounts.values()).singleElement().matches(account -> account.balance == 100);
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    sealed interface Order {}

    record Placed(int items) implements Order {}

    static final class Draft implements Order {
        public int items;
    }

    @Test
    @DisplayName("S62: asMap() refuses to write a value that cannot be read-only")
    void mutableValueIsNotWritten() {
        SyncMap<Order> stored = map(new TypeReference<>() {});
        ConcurrentMap<String, Order> orders = stored.asMap();
        orders.put("placed", new Placed(1));
        Map<String, Order> many = new LinkedHashMap<>();
        IntStream.range(0, 300).forEach(i -> many.put("key" + i, new Placed(i)));
        many.put("last", new Draft());

        assertNeedsCopies(() -> orders.put("new", new Draft()));
        assertNeedsCopies(() -> orders.putIfAbsent("new", new Draft()));
        assertNeedsCopies(() -> orders.putAll(many));
        assertNeedsCopies(() -> orders.replace("placed", new Draft()));
        assertNeedsCopies(() -> orders.replace("placed", new Placed(1), new Draft()));
        assertNeedsCopies(() -> orders.computeIfAbsent("new", key -> new Draft()));
        assertNeedsCopies(() -> orders.compute("placed", (key, order) -> new Draft()));
        assertNeedsCopies(() -> orders.merge("new", new Draft(), (old, given) -> given));
        assertNeedsCopies(() -> orders.replaceAll((key, order) -> new Draft()));

        assertThat(nodes().log(stored.topic())).hasSize(1);
    }

    @Test
    @DisplayName("S62, S53: asMap() refuses to read a value that cannot be read-only, unless the call has written")
    void mutableValueIsNotRead() {
        SyncMap<Order> stored = map(new TypeReference<>() {});
        ConcurrentMap<String, Order> orders = stored.asMap();
        stored.putAll(Map.of("a", new Placed(1), "b", new Draft(), "c", new Draft(), "d", new Draft()));

        assertNeedsCopies(() -> orders.get("b"));
        assertNeedsCopies(() -> orders.computeIfAbsent("b", key -> new Placed(0)));
        assertNeedsCopies(() -> orders.putIfAbsent("b", new Placed(0)));
        assertNeedsCopies(() -> orders.compute("b", (key, order) -> order));
        assertNeedsCopies(() -> List.copyOf(orders.values()));
        assertThat(orders.put("c", new Placed(3))).isInstanceOf(Draft.class);
        assertThat(orders.remove("d")).isInstanceOf(Draft.class);
        assertThatThrownBy(() -> orders.replaceAll((key, order) -> key.equals("a") ? new Placed(2) : order))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContainingAll("1 changes", "asMapOfCopies()");
        assertThatThrownBy(() -> orders.values().removeIf(new Placed(2)::equals))
                .isInstanceOf(OutcomeUnknownException.class);
        assertThat(orders.keySet()).containsExactly("b", "c");
    }

    /** Its given list needs no wrapper, but its constructor cannot take the wrapper of a decoded one. */
    static final class Sealed {
        @JsonProperty
        final List<String> names;

        Sealed(Stream<String> names) {
            this.names = List.copyOf(names.toList());
        }

        @JsonCreator
        Sealed(@JsonProperty("names") String... names) {
            this.names = new ArrayList<>(List.of(names));
        }
    }

    @Test
    @DisplayName("S62: asMap() judges a written value by the copy that its readers would receive")
    void writeIsJudgedByItsCopy() {
        ConcurrentMap<String, Sealed> map = map(new TypeReference<Sealed>() {}).asMap();

        assertNeedsCopies(() -> map.put("key", new Sealed(Stream.of("a"))));
        assertNeedsCopies(() -> map.compute("key", (key, absent) -> new Sealed(Stream.of("a"))));

        assertThat(map).isEmpty();
    }

    private static void assertNeedsCopies(ThrowingCallable call) {
        assertThatIllegalArgumentException().isThrownBy(call).withMessageContaining("asMapOfCopies()");
    }

    /** Has the members that Lombok generates. Jackson prefers the constructor with parameters. */
    static final class Room {
        private boolean isOpen;
        private @Nullable Integer seats;

        public Room() {}

        public Room(boolean isOpen, @Nullable Integer seats) {
            this.isOpen = isOpen;
            this.seats = seats;
        }

        public boolean isOpen() {
            return isOpen;
        }

        public void setOpen(boolean open) {
            isOpen = open;
        }

        public @Nullable Integer getSeats() {
            return seats;
        }

        public int getFree() {
            return Objects.requireNonNull(seats) - 1;
        }
    }

    @Test
    @DisplayName("S36: a value is read although the initial value of its topic cannot be written")
    void initialValueDoesNotDecide() {
        Topic<Room> topic = topic(Room.class).withInitial(Room::new);
        nodes().open().send(topic, new Room(true, 4));
        SyncService reader = nodes().open();

        assertThat(reader.fetchLatest(topic).orElseThrow().value())
                .usingRecursiveComparison()
                .isEqualTo(new Room(true, 4));
        assertThat(reader.optimisticUpdate(topic, room -> new Room(!room.isOpen(), 5))
                        .value())
                .usingRecursiveComparison()
                .isEqualTo(new Room(false, 5));
    }

    @Test
    @DisplayName(
            "S36: a write fails if it would lose a comparator, an eviction, the rule of a queue or the class of an object")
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
                .isThrownBy(() -> map(new TypeReference<Queue<Integer>>() {}).put("key", new PriorityQueue<>()))
                .withMessageContaining("PriorityQueue");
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
