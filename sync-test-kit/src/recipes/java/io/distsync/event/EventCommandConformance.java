package io.distsync.event;

import static io.distsync.event.Accounts.amounts;
import static io.distsync.event.Accounts.booked;
import static io.distsync.event.Accounts.fill;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.MapEntry;
import io.distsync.Together;
import io.distsync.error.RejectedException;
import io.distsync.event.Accounts.Event;
import io.distsync.event.Accounts.Noted;
import io.distsync.event.internal.format.Keys;
import io.distsync.internal.service.RawTopic;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The rules for commands, snapshots and erasure. */
abstract class EventCommandConformance extends EventTestBase {

    private final AtomicInteger evolved = new AtomicInteger();

    private Aggregates<Long, Long, Event> withSnapshots(Node node, String schema) {
        Decider<Long, Long, Event> counting = Decider.of(0L, Accounts::decide, (balance, event) -> {
            evolved.incrementAndGet();
            return balance + event.amount();
        });
        return node.store.aggregates(
                counting.withAggregateType("account", stream -> true).withSnapshots(Long.class, schema, 3));
    }

    private static Decider<Long, Long, Event> pausingIn(Pause pause) {
        return Decider.of(
                0L,
                (balance, amount) -> {
                    pause.pass();
                    return Accounts.decide(balance, amount);
                },
                (balance, event) -> balance + event.amount());
    }

    @Test
    @DisplayName("V4: concurrent commands on two nodes preserve the invariant of the aggregate")
    void invariant() {
        List<Aggregates<Long, Long, Event>> both =
                List.of(withSnapshots(new Node(), "1"), withSnapshots(new Node(), "1"));
        both.get(0).handle("a", 10L);
        AtomicInteger refused = new AtomicInteger();

        Together.run(16, thread -> {
            try {
                both.get(thread % 2).handle("a", -1L);
            } catch (IllegalStateException e) {
                refused.incrementAndGet();
            }
        });

        assertThat(refused).hasValue(6);
        assertThat(both.get(1).handle("a", 0L).aggregate())
                .extracting(Aggregate::state, Aggregate::version)
                .containsExactly(0L, 11L);
    }

    @Test
    @DisplayName("V4: a command is decided again if an event was replaced under the same number")
    void replacedEvent() {
        Node node = new Node();
        node.book("a", 10);
        Pause deciding = new Pause();
        CompletableFuture<?> withdrawal =
                inBackground(() -> node.store.aggregates(pausingIn(deciding)).handle("a", -10L));
        deciding.awaitReached();

        node.topic().map().remove(Keys.chunk("a", 1));
        node.store.append("a", Expected.absent(), booked(5));
        deciding.release();

        assertThatThrownBy(withdrawal::join).hasRootCauseMessage("insufficient funds");
    }

    @Test
    @DisplayName("V2: a command that is repeated after a restart and 10,000 other events takes effect once")
    void repeatedCommand() {
        Node before = new Node();
        before.book("a", 10);
        CommandResult<Long, Event> original =
                before.store.aggregates(Accounts.BALANCE).handle("a", "withdrawal-1", -10L);
        fill(before.store, "other", 10_000);
        before.closeRecipe();

        Node after = new Node();
        assertThat(after.store.aggregates(Accounts.BALANCE).handle("a", "withdrawal-1", -10L))
                .isEqualTo(new CommandResult<>(original.aggregate(), booked(-10), true));
        assertThat(original.repeated()).isFalse();
        assertThat(after.store.read("a", 1, 10))
                .extracting(event -> event.causationId().orElseThrow())
                .containsExactly("withdrawal-1");
    }

    @Test
    @DisplayName("V2: a command that two nodes handle at the same time takes effect once")
    void racingCommand() {
        Node slow = new Node();
        Pause deciding = new Pause();
        CompletableFuture<CommandResult<Long, Event>> late =
                inBackground(() -> slow.store.aggregates(pausingIn(deciding)).handle("a", "deposit-1", 5L));
        deciding.awaitReached();

        new Node().store.aggregates(Accounts.BALANCE).handle("a", "deposit-1", 5L);
        deciding.release();

        assertThat(late.join().repeated()).isTrue();
        assertThat(amounts(slow.all())).containsExactly(5L);
    }

    @Test
    @DisplayName("V4: a load starts at the snapshot, and ignores a snapshot with an unknown schema")
    void snapshots() {
        Node node = new Node();
        Aggregates<Long, Long, Event> accounts = withSnapshots(node, "1");
        IntStream.range(0, 7).forEach(i -> accounts.handle("a", 1L));
        evolved.set(0);

        assertThat(accounts.load("a").state()).isEqualTo(7);
        assertThat(evolved.getAndSet(0)).isEqualTo(1);
        assertThat(withSnapshots(node, "2").load("a").state()).isEqualTo(7);
        assertThat(evolved).hasValue(7);
    }

    @Test
    @DisplayName("V4: a snapshot is ignored if it is newer than the stream, belongs to another history or is malformed")
    void invalidSnapshots() {
        Node node = new Node();
        Version last = node.book("a", 1, 2);
        RawTopic topic = node.topic();
        for (Aggregate<Long> invalid :
                List.of(new Aggregate<>(99L, 3, last), new Aggregate<>(99L, 2, inOtherHistory(last)))) {
            topic.map().put(Keys.snapshot("a"), new byte[] {1, 2, 3});
            assertThat(withSnapshots(node, "1").load("a").state()).isEqualTo(3);

            topic.map()
                    .put(
                            Keys.snapshot("a"),
                            new SnapshotSettings<Long>(Long.class, "1", 1, null)
                                    .take(topic, invalid)
                                    .encode());
            assertThatThrownBy(() -> node.store.trim(last)).isInstanceOf(RejectedException.class);
            assertThat(withSnapshots(node, "1").load("a")).isEqualTo(new Aggregate<>(3L, 2, last));
        }
    }

    @Test
    @DisplayName("V7: a trimmed stream accepts commands only if a snapshot covers the trimmed events")
    void trimmedAggregate() {
        Node node = new Node();
        Aggregates<Long, Long, Event> accounts = withSnapshots(node, "1");
        node.book("covered", 1, 2);
        accounts.saveSnapshot("covered");
        node.store.trim(node.book("uncovered", 1));

        assertThat(accounts.handle("covered", 4L).state()).isEqualTo(7);
        assertThatThrownBy(() -> accounts.handle("uncovered", 1L)).isInstanceOf(EventsGoneException.class);
        assertThat(node.store.eraseAcceptingLoss("covered", 1))
                .as("removes the snapshot")
                .isTrue();
        assertThatThrownBy(() -> accounts.load("covered")).isInstanceOf(EventsGoneException.class);
        assertThat(node.store.eraseAcceptingLoss("covered", 1)).isFalse();
        assertThat(node.store.eraseAcceptingLoss("uncovered", 1)).isFalse();
    }

    @Test
    @DisplayName("V7: erasing an event removes its text from all entries, and keeps versions and positions valid")
    void erasure() {
        Node node = new Node();
        Decider<String, String, Event> notes =
                Decider.of("", (all, text) -> List.of(new Noted(0, text)), (all, event) -> all + event);
        node.book("a", 1);
        Version erased = node.store
                .aggregates(notes.withSnapshots(String.class, "1", 1))
                .handle("a", "secret")
                .aggregate()
                .position();
        assertThat(keysContaining(node, "secret")).containsExactly(Keys.chunk("a", 2), Keys.snapshot("a"));

        assertThat(node.store.erase("a", 2)).isTrue();
        assertThat(node.store.erase("a", 2)).isFalse();

        assertThat(keysContaining(node, "secret")).isEmpty();
        node.store.append("a", Expected.version(2), booked(3));
        assertThat(amounts(node.store.read("a", 0, 2))).containsExactly(1L, 3L);
        assertThat(amounts(node.all())).containsExactly(1L, 3L);
        assertThat(amounts(node.store.readAll(erased, 10))).containsExactly(3L);
    }

    @Test
    @DisplayName("V7: a command that started before an erasure does not store the erased data in a snapshot")
    void erasureDuringCommand() {
        Node node = new Node();
        node.book("a", 100, 1);
        Pause deciding = new Pause();
        Aggregates<Long, Long, Event> accounts =
                node.store.aggregates(pausingIn(deciding).withSnapshots(Long.class, "1", 1));
        CompletableFuture<?> command = inBackground(() -> accounts.handle("a", 1L));
        deciding.awaitReached();

        node.store.erase("a", 1);
        deciding.release();
        command.join();

        assertThat(accounts.load("a").state()).isEqualTo(2);
    }

    private static List<String> keysContaining(Node node, String text) {
        return node.topic().map().readAllAsync("").join().entries().stream()
                .filter(entry -> new String(entry.value(), StandardCharsets.ISO_8859_1).contains(text))
                .map(MapEntry::key)
                .toList();
    }

    @Test
    @DisplayName("V7: a repeated erasure keeps a snapshot that was taken after the first erasure")
    void repeatedErasure() {
        Node node = new Node();
        var accounts = node.store.aggregates(Accounts.BALANCE.withSnapshots(Long.class, "v1", 100));
        Version first = node.book("a", 1);
        node.book("a", 2, 4);
        node.store.erase("a", 2);
        accounts.saveSnapshot("a");
        node.store.trim(first);

        assertThat(node.store.erase("a", 2)).isFalse();

        assertThat(accounts.load("a").state()).isEqualTo(5);
    }

    @Test
    @DisplayName("V7: an erasure removes the snapshot of a trimmed stream only if the caller accepts the loss")
    void erasureAfterTrim() {
        Node node = new Node();
        Aggregates<Long, Long, Event> accounts = withSnapshots(node, "1");
        Version first = node.book("a", 1);
        node.book("a", 2, 4);
        accounts.saveSnapshot("a");
        new Node().store.trim(first);

        for (long number : List.of(1L, 2L)) {
            assertThatThrownBy(() -> node.store.erase("a", number))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContainingAll("stream 'a'", "eraseAcceptingLoss");
        }
        assertThat(amounts(node.all())).containsExactly(2L, 4L);
        assertThat(accounts.load("a").state()).isEqualTo(7);

        assertThat(node.store.eraseAcceptingLoss("a", 2)).isTrue();
        assertThat(amounts(node.all())).containsExactly(4L);
        assertThatThrownBy(() -> accounts.load("a")).isInstanceOf(EventsGoneException.class);
    }

    @Test
    @DisplayName("V7: a trim does not prevent erasures in complete streams or in streams without a snapshot")
    void harmlessErasureAfterTrim() {
        Node node = new Node();
        Aggregates<Long, Long, Event> accounts = withSnapshots(node, "1");
        node.store.trim(node.book("trimmed", 1));
        node.book("trimmed", 2, 4);
        node.book("complete", 8, 16);
        accounts.saveSnapshot("complete");

        assertThat(node.store.erase("trimmed", 2)).isTrue();
        assertThat(node.store.erase("trimmed", 3)).isTrue();
        assertThat(node.store.erase("complete", 1)).isTrue();

        assertThat(accounts.load("complete").state()).isEqualTo(16);
    }

    @Test
    @DisplayName("V7: an erasure is refused if a concurrent trim makes the snapshot the only copy of the state")
    void erasureDuringTrim() {
        Node node = new Node();
        Aggregates<Long, Long, Event> accounts = withSnapshots(node, "1");
        Version first = node.book("a", 1);
        node.book("a", 2);
        accounts.saveSnapshot("a");
        Pause committing = new Pause();
        Node operator = new Node(committing);
        CompletableFuture<Boolean> erasure = inBackground(() -> operator.store.erase("a", 2));
        committing.awaitReached();

        node.store.trim(first);
        committing.release();

        assertThatThrownBy(erasure::join).hasCauseInstanceOf(RejectedException.class);
        assertThat(accounts.load("a").state()).isEqualTo(3);
    }
}
