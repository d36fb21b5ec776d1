package io.distsync.event;

import static io.distsync.event.Accounts.amounts;
import static io.distsync.event.Accounts.booked;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.MapEntry;
import io.distsync.SyncTracing;
import io.distsync.backend.Selection;
import io.distsync.event.Accounts.Noted;
import io.distsync.event.internal.format.Cohort;
import io.distsync.event.internal.format.Keys;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The rules for busy streams, which share the chunks of a {@link Cohort}. */
abstract class EventGroupConformance extends EventTestBase {

    private static final List<String> STREAMS = List.of("a", "b", "c", "d");

    private final CommitGate gate = new CommitGate();

    /** Returns a node whose streams have the amounts 1 to 5. The last two are in shared chunks. */
    private Node busyNode() {
        Node node = new Node(gate);
        LongStream.rangeClosed(1, 5).forEach(amount -> bookAll(node, amount));
        assertThat(entries(node, "g")).as("the group and its chunks").hasSize(3);
        return node;
    }

    private List<AppendResult> bookAll(Node node, long amount) {
        return gate.append(node.store, STREAMS, stream -> booked(amount));
    }

    private static List<MapEntry<byte[]>> entries(Node node, String prefix) {
        return node.topic().map().read(Selection.first(prefix, 1_000)).entries();
    }

    @Test
    @DisplayName("V1: busy streams share one entry per commit, and another node can still append to each of them")
    void takeOver() {
        Node owner = busyNode();
        Node other = new Node();
        assertThatThrownBy(() -> other.store.append("a", Expected.version(4), booked(0)))
                .isInstanceOf(WrongVersionException.class);
        bookAll(owner, 6);
        assertThat(entries(owner, Keys.stream("a"))).hasSize(4);

        other.book("a", 7);

        assertThat(bookAll(owner, 8)).extracting(AppendResult::version).containsExactly(8L, 7L, 7L, 7L);
        assertThat(amounts(other.store.read("a", 3, 10))).containsExactly(4L, 5L, 6L, 7L, 8L);
    }

    @Test
    @DisplayName("V1: appends to other busy streams cannot keep an append from succeeding")
    void noStarvation() {
        Node owner = busyNode();
        AtomicInteger commits = new AtomicInteger();
        Node slow = new Node(new SyncTracing() {
            @Override
            public Span commit(String topic, Span first, int calls) {
                owner.book("b", commits.incrementAndGet());
                return Span.NONE;
            }
        });

        assertThat(slow.store.append("a", Expected.version(5), booked(6)).version())
                .isEqualTo(6);
        assertThat(commits).hasValueLessThan(10);
    }

    @Test
    void groupsThatKeepEndingEarlyBecomeRare() {
        Node node = new Node(gate);
        List<String> streams = IntStream.range(0, 12).mapToObj(i -> "s" + i).toList();

        for (int commit = 0; commit < 40; commit++) {
            String large = streams.get(commit % streams.size());
            gate.append(
                    node.store,
                    streams,
                    stream -> List.of(new Noted(1, stream.equals(large) ? "x".repeat(2_000) : "")));
        }

        assertThat(entries(node, "g").stream()
                        .map(entry -> Keys.cohortOf(entry.key()))
                        .distinct())
                .hasSizeBetween(1, 12);
        assertThat(node.store.read("s0", 0, 100)).hasSize(40);
    }

    @Test
    void streamsWithLongNamesKeepTheirOwnChunks() {
        Node node = new Node(gate);
        List<String> streams = STREAMS.stream().map(name -> name.repeat(101)).toList();

        for (int commit = 0; commit < 5; commit++) {
            gate.append(node.store, streams, stream -> booked(1));
        }

        assertThat(entries(node, "g")).isEmpty();
        assertThat(node.store.version(streams.get(0))).isEqualTo(5);
    }

    @Test
    @DisplayName("V4: a command on a busy stream sees the events in shared entries")
    void commands() {
        Node owner = busyNode();

        assertThat(owner.store.aggregates(Accounts.BALANCE).handle("a", -15L).state())
                .isZero();
        assertThat(new Node()
                        .store
                        .aggregates(Accounts.BALANCE)
                        .handle("b", -15L)
                        .state())
                .isZero();
        assertThat(bookAll(owner, 1)).extracting(AppendResult::version).containsExactly(7L, 7L, 6L, 6L);
    }

    @Test
    @DisplayName("V3: a missing shared entry is reported, not passed over")
    void missingEntries() {
        Node node = busyNode();
        String group = entries(node, "g").get(0).key();

        node.topic().map().remove(Keys.sharedChunk(group, 1));
        assertThatThrownBy(node::all).isInstanceOf(EventsGoneException.class);
        assertThatThrownBy(() -> node.store.read("a", 0, 10)).isInstanceOf(EventsGoneException.class);
        node.topic().map().remove(group);
        assertThatThrownBy(() -> node.store.version("a")).isInstanceOf(EventsGoneException.class);
    }

    @Test
    @DisplayName("V7: an erasure in a shared entry removes the only copy of the event, and keeps the other streams")
    void erasure() {
        Node node = busyNode();
        gate.append(node.store, STREAMS, stream -> List.of(new Noted(6, "secret of " + stream)));
        Supplier<String> stored = () -> entries(node, "").stream()
                .map(entry -> new String(entry.value(), StandardCharsets.ISO_8859_1))
                .collect(Collectors.joining());

        assertThat(node.store.erase("b", 6)).isTrue();

        assertThat(stored.get()).doesNotContain("secret of b").containsOnlyOnce("secret of a");
        assertThat(bookAll(node, 7)).extracting(AppendResult::version).containsOnly(7L);
        assertThat(amounts(node.store.read("b", 4, 10))).containsExactly(5L, 7L);
        assertThat(amounts(node.store.read("c", 4, 10))).containsExactly(5L, 6L, 7L);
    }

    @Test
    @DisplayName("V7: trimming removes shared entries, and their streams keep their versions and snapshots")
    void trimming() {
        Node owner = busyNode();
        Node other = new Node();
        var accounts = other.store.aggregates(Accounts.BALANCE.withSnapshots(Long.class, "1", 100));
        accounts.saveSnapshot("b");

        assertThat(other.store.trim(other.store.position())).isEqualTo(20);
        assertThat(accounts.load("b").state()).isEqualTo(15);
        other.store.trim(other.book("later", 1));

        assertThat(entries(other, "g")).isEmpty();
        assertThat(entries(other, Keys.TRIMMED_COHORTS)).isEmpty();
        assertThat(entries(other, Keys.stream("b"))).hasSize(2);
        assertThat(bookAll(owner, 6)).extracting(AppendResult::version).containsOnly(6L);
        assertThat(accounts.load("b").state()).isEqualTo(21);
    }
}
