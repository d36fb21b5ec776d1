package io.distsync.event;

import static io.distsync.event.Accounts.BALANCE;
import static io.distsync.event.Accounts.amounts;
import static io.distsync.event.Accounts.booked;
import static io.distsync.event.Accounts.withIds;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Selection;
import io.distsync.election.Candidacy;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.StaleTokenException;
import io.distsync.event.Accounts.Event;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.SyncShards;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The rules for appends and commands with a fence. */
@SuppressWarnings("FutureReturnValueIgnored") // Backlog.commit awaits every append
abstract class FencedAppendConformance extends EventTestBase {

    private static final FencingToken FIRST = new FencingToken(1, 1);
    private static final FencingToken SECOND = new FencingToken(1, 2);
    private static final Fence OLD = Fence.of("holder", FIRST);
    private static final Fence NEW = Fence.of("holder", SECOND);

    @Test
    @DisplayName("V30: after an append of a newer holder, each form of append and a deletion are refused")
    void staleWritesNothing() {
        Node node = new Node();
        EventStore<Event> store = node.store;
        store.append("a", any(OLD), booked(1));
        new Node().store.append("b", any(NEW), booked(2));
        Version head = node.topic().map().read(Selection.none()).head();

        assertThatThrownBy(() -> store.append("a", any(OLD), booked(0)))
                .hasMessageContainingAll("'holder'", FIRST.toString(), SECOND.toString())
                .isInstanceOfSatisfying(
                        StaleTokenException.class, e -> assertThat(e.newest()).isEqualTo(SECOND.version()));
        assertStale(() -> store.append("a", Expected.version(7).withFence(OLD), booked(0)));
        assertStale(() -> store.appendOnce("c", Expected.absent().withFence(OLD), withIds("x")));
        assertStale(store.appendAsync("a", any(OLD), booked(0)));
        assertStale(store.appendOnceAsync("a", any(OLD), withIds("x")));
        assertStale(() -> store.deleteStream("a", any(OLD)));
        assertStale(() -> store.raiseFence(OLD));

        assertThat(node.topic().map().read(Selection.none()).head()).isEqualTo(head);
        node.book("a", 3);
        store.append("a", any(Fence.of("other", FIRST)), booked(4));
        assertThat(store.deleteStream("b", any(NEW))).isTrue();
        assertThat(amounts(node.all())).containsExactly(1L, 3L, 4L);
    }

    @Test
    @DisplayName("V30: a write with two fences checks and raises both")
    void twoFences() {
        Node node = new Node();
        EventStore<Event> store = node.store;
        var accounts = store.aggregates(BALANCE);
        Fence other = Fence.of("other", SECOND);

        store.append("a", any(NEW).withFence(other).withFence(NEW), booked(1));

        assertStale(() -> store.raiseFence(OLD));
        assertStale(() -> store.raiseFence(Fence.of("other", FIRST)));
        assertStale(() -> store.append("a", any(OLD).withFence(other), booked(0)));
        assertStale(() -> store.append("a", any(other).withFence(OLD), booked(0)));
        assertStale(() -> store.deleteStream("a", any(OLD).withFence(other)));
        assertStale(() -> accounts.withFence(OLD).withFence(other).handle("a", 1L));
        assertStale(() -> accounts.withFence(other).withFence(OLD).handle("a", 0L));
        assertThat(accounts.withFence(NEW).withFence(other).handle("a", 2L).state())
                .isEqualTo(3);
    }

    @Test
    @DisplayName("V30: the fences of a write have one token for each name, and at most 16 tokens")
    void incompatibleFences() {
        var accounts = new Node().store.aggregates(BALANCE);
        Expected full = IntStream.range(1, 16)
                .mapToObj(i -> Fence.of("lock" + i, FIRST))
                .reduce(any(OLD), Expected::withFence, (first, second) -> second);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> any(OLD).withFence(NEW))
                .withMessageContainingAll("'holder'", FIRST.toString(), SECOND.toString());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> accounts.withFence(NEW).withFence(OLD));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> full.withFence(Fence.of("other", FIRST)))
                .withMessageContaining("1 to 16 tokens, but has 17");
    }

    @Test
    @DisplayName("V30: a stale append fails alone in a shared commit")
    void staleFailsAlone() {
        Backlog backlog = new Backlog();
        new Node().store.raiseFence(NEW);
        backlog.add("a", Expected.any(), 1);
        var stale = backlog.add("a", any(OLD), 0);
        backlog.add("a", Expected.version(1), 2);
        backlog.add("b", any(Fence.of("other", FIRST)), 3);

        assertThat(backlog.commit()).containsExactly(1L, 2L, 3L);
        assertStale(stale);
    }

    @Test
    @DisplayName("V30: an append that waits behind an append with a newer token is refused")
    void olderTokenAfterNewer() {
        Backlog backlog = new Backlog();
        backlog.add("a", any(NEW), 1);
        var stale = backlog.add("b", any(OLD), 0);
        backlog.add("b", any(NEW), 2);

        assertThat(backlog.commit()).containsExactly(1L, 2L);
        assertStale(stale);
    }

    @Test
    @DisplayName("V30: the events of an older token precede those of a newer token that waits behind it")
    void olderTokenBeforeNewer() {
        Backlog backlog = new Backlog();
        backlog.add("a", Expected.any(), 1);
        backlog.add("b", any(OLD), 2);
        backlog.add("a", any(NEW), 3);

        assertThat(backlog.commit()).containsExactly(1L, 2L, 3L);
    }

    @Test
    @DisplayName("V30: a stale token does not fail the current token that waits behind it")
    void staleTokenBeforeCurrent() {
        Backlog backlog = new Backlog();
        new Node().store.raiseFence(NEW);
        var stale = backlog.add("a", any(OLD), 0);
        backlog.add("a", any(NEW), 1);

        assertThat(backlog.commit()).containsExactly(1L);
        assertStale(stale);
    }

    @Test
    @DisplayName("V30: waiting appends may have more fences than one commit can check")
    void manyFences() {
        Backlog backlog = new Backlog();
        for (int i = 0; i < 300; i++) {
            backlog.add("s" + i % 40, any(new Fence(Map.of("shared", FIRST, "own" + i, FIRST))), 1);
        }

        assertThat(backlog.commit()).hasSize(300);
    }

    @Test
    @DisplayName("V30: after an unknown outcome, a stale holder's repetition returns the result of its stored append")
    void unknownOutcome() {
        for (Expected expected : List.of(Expected.any(), Expected.absent())) {
            String stream = expected.toString();
            Expected fenced = expected.withFence(Fence.of(stream, FIRST));
            Pause pause = new Pause();
            EventStore<Event> store = new Node(pause).store;
            CompletableFuture<Thread> caller = new CompletableFuture<>();
            var unknown = inBackground(() -> {
                caller.complete(Thread.currentThread());
                return store.appendOnce(stream, fenced, withIds("x"));
            });
            pause.awaitReached();
            caller.join().interrupt();
            assertThatThrownBy(unknown::join).hasCauseInstanceOf(OutcomeUnknownException.class);
            pause.release();
            eventually().until(() -> store.version(stream) == 1);
            store.raiseFence(Fence.of(stream, SECOND));

            assertThat(store.appendOnce(stream, fenced, withIds("x"))).isEqualTo(new AppendResult(1, store.position()));
            assertStale(() -> store.appendOnce(stream, fenced, withIds("y")));
            assertThat(store.version(stream)).isOne();
        }
    }

    @Test
    @DisplayName("V30: a new holder raises the fence even if it only repeats an append")
    void repeatedAppendRaises() {
        EventStore<Event> store = new Node().store;
        AppendResult first = store.appendOnce("a", any(OLD), withIds("x"));

        assertThat(store.appendOnce("a", any(NEW), withIds("x"))).isEqualTo(first);
        assertStale(() -> store.append("a", any(OLD), booked(0)));
    }

    @Test
    @DisplayName("V30: a stale command is refused even without events, unless it repeats a stored command")
    void commands() {
        Node node = new Node();
        var accounts = node.store.aggregates(BALANCE);
        accounts.withFence(OLD).handle("a", "first", 5L);

        assertThat(accounts.withFence(NEW).handle("a", "first", 5L).repeated()).isTrue();

        assertStale(() -> accounts.withFence(OLD).handle("a", 1L));
        assertStale(() -> accounts.withFence(OLD).handle("a", "second", 1L));
        assertStale(() -> accounts.withFence(OLD).handle("a", 0L));
        assertThat(accounts.withFence(OLD).handle("a", "first", 5L).events()).isEqualTo(booked(5));
        assertThat(accounts.handle("a", 2L).state()).isEqualTo(7);
        node.store.deleteStream("a", Expected.any());
        assertThat(accounts.withFence(NEW).handle("a", 0L).state()).isZero();
    }

    @Test
    @DisplayName("V30: a command without events raises the fence, and sees the last append of the earlier holder")
    void commandWithoutEvents() {
        EventStore<Event> earlier = new Node().store;
        var accounts = overtakenBy(() -> earlier.append("a", any(OLD), booked(5)));

        assertThat(accounts.withFence(NEW).handle("a", 0L).state()).isEqualTo(5);
        assertStale(() -> earlier.append("a", any(OLD), booked(0)));
    }

    @Test
    @DisplayName("V30: a stale command whose id is stored while it is decided returns the stored events")
    void commandStoredMeanwhile() {
        var other = new Node().store.aggregates(BALANCE);
        var accounts = overtakenBy(() -> other.withFence(NEW).handle("a", "id", 5L));

        assertThat(accounts.withFence(OLD).handle("a", "id", 5L).repeated()).isTrue();
    }

    @Test
    @DisplayName("V30: a new lock holder and a new leader each fence only their predecessor, even with equal names")
    void locksAndTerms() {
        Node node = new Node();
        String name = nodes.unique("x".repeat(2_000));
        List<Fence> grants = new ArrayList<>();
        try (SyncLocks locks = SyncLocks.using(node.service())) {
            grants.add(locks.withLock(name, BOUND, LockGrant::fence));
            grants.add(locks.withLock(name, BOUND, LockGrant::fence));
        }
        List<Fence> terms = List.of(lead(node, name), lead(node, name));
        node.store.append("a", any(grants.get(0)), booked(1));

        node.store.raiseFence(terms.get(1));
        node.store.append("a", any(grants.get(0)), booked(2));
        node.store.raiseFence(grants.get(1));

        assertStale(() -> node.store.append("a", any(grants.get(0)), booked(0)));
        assertStale(() -> node.store.append("a", any(terms.get(0)), booked(0)));
        node.store.append("a", any(terms.get(1)), booked(3));
        assertThat(amounts(node.all())).containsExactly(1L, 2L, 3L);
    }

    @Test
    @DisplayName("V30: the new owner of a shard fences the event store before it starts, even after a change of count")
    void shards() {
        Node node = new Node();
        Consumer<Shard> append = shard -> node.store.append("a", any(shard.fence()), booked(1));
        Shard first = ownLastShard(node, 2);
        append.accept(first);

        Shard second = ownLastShard(node, 2);
        assertStale(() -> append.accept(first));
        append.accept(second);

        Shard ofOtherCount = ownLastShard(node, 1);
        assertStale(() -> append.accept(second));
        append.accept(ofOtherCount);
        assertThat(node.all()).hasSize(3);
    }

    private static Fence lead(Node node, String election) {
        CompletableFuture<Fence> fence = new CompletableFuture<>();
        Candidacy candidacy = node.elections.join(election, new LeadershipListener() {
            @Override
            public void elected(LeaderTerm term) {
                fence.complete(term.fence());
            }

            @Override
            public void revoked(LeaderTerm term, RevocationReason reason) {}
        });
        try (candidacy) {
            assertThat(fence).succeedsWithin(BOUND);
            return fence.join();
        }
    }

    /** Joins the group as its only member, and leaves it again. */
    private Shard ownLastShard(Node node, int count) {
        ShardOptions options =
                ShardOptions.defaults().withSettleTime(Duration.ZERO).withFencedTopics(node.store.topic());
        try (SyncShards shards = SyncShards.using(node.service());
                ShardGroup group = shards.join(nodes.unique("group"), count, options, new ShardListener() {})) {
            return eventually().until(group::owned, all -> all.size() == count).stream()
                    .filter(shard -> shard.index() == count - 1)
                    .findAny()
                    .orElseThrow();
        }
    }

    /** Returns a handler that runs the action between its first load and the append. */
    private Aggregates<Long, Long, Event> overtakenBy(Runnable action) {
        AtomicBoolean first = new AtomicBoolean(true);
        Decider<Long, Long, Event> decider = Decider.of(
                0L,
                (balance, amount) -> {
                    if (first.getAndSet(false)) {
                        action.run();
                    }
                    return Accounts.decide(balance, amount);
                },
                (balance, event) -> balance + event.amount());
        return new Node().store.aggregates(decider);
    }

    private static Expected any(Fence fence) {
        return Expected.any().withFence(fence);
    }

    private static void assertStale(ThrowingCallable write) {
        assertThatThrownBy(write).isInstanceOf(StaleTokenException.class);
    }

    private static void assertStale(CompletableFuture<AppendResult> append) {
        assertThatThrownBy(append::join).hasCauseInstanceOf(StaleTokenException.class);
    }

    /** The appends that wait behind a held commit, so that the node sees them all at once. */
    private final class Backlog {

        private final Pause pause = new Pause();
        private final Node node = new Node(pause);
        private final List<CompletableFuture<AppendResult>> appends = new ArrayList<>();

        Backlog() {
            add("gate", Expected.exists(), 0);
            pause.awaitReached();
        }

        CompletableFuture<AppendResult> add(String stream, Expected expected, long amount) {
            CompletableFuture<AppendResult> append = node.store.appendAsync(stream, expected, booked(amount));
            appends.add(append);
            return append;
        }

        /** Releases the appends, and returns the stored amounts in the order of their positions. */
        List<Long> commit() {
            pause.release();
            eventually().until(() -> appends.stream().allMatch(CompletableFuture::isDone));
            List<Long> stored = amounts(node.all());
            assertThat(appends)
                    .filteredOn(append -> !append.isCompletedExceptionally())
                    .hasSameSizeAs(stored);
            return stored;
        }
    }
}
