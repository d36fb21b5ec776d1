package io.distsync.counter;

import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.RecipeConformance;
import io.distsync.RecipeNodes;
import io.distsync.Topic;
import io.distsync.backend.Selection;
import io.distsync.error.NotAppliedException;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.prerequisite.Needs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies the guarantees of {@link SyncCounters} on a backend. */
@Tag("counters")
public abstract class CounterConformance extends RecipeConformance {

    private static final Duration LEASE = Duration.ofSeconds(6);
    private static final long LARGEST = (1L << 53) - 1;

    private static final class Node extends RecipeNodes.Node {

        private final String prefix;
        private final SyncCounters counters;

        Node(RecipeNodes nodes) {
            this(nodes, LEASE);
        }

        Node(RecipeNodes nodes, Duration lease) {
            super(nodes);
            prefix = "counter:" + nodes.unique("");
            counters = SyncCounters.builder(service())
                    .prefix(prefix)
                    .lease(lease)
                    .interval(Duration.ofMillis(5))
                    .time(time())
                    .build();
        }

        SyncCounter counter() {
            return counters.counter("x");
        }

        LeasedCounter leased() {
            return counters.leased("jobs");
        }

        /** Returns the stored shares of all nodes. */
        List<Long> stored() {
            return service()
                    .map(Topic.of(prefix + "leased:jobs", Long.class))
                    .read(Selection.first("", 100))
                    .entries()
                    .stream()
                    .map(entry -> entry.versioned().value())
                    .toList();
        }

        @Override
        protected void closeRecipe() {
            counters.close();
        }
    }

    // --- counters ---------------------------------------------------------------------------------------------------

    @Test
    @DisplayName("C1: concurrent increments on two nodes return each number once")
    void sums() throws Exception {
        Node[] both = {new Node(nodes), new Node(nodes)};
        List<Future<List<Long>>> all = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(6);
        try {
            for (int i = 0; i < 6; i++) {
                SyncCounter counter = both[i % 2].counter();
                all.add(threads.submit(() -> LongStream.range(0, 50)
                        .map(n -> counter.increment())
                        .boxed()
                        .toList()));
            }
            List<Long> numbers = new ArrayList<>();
            for (Future<List<Long>> each : all) {
                assertThat(each.get()).isSorted();
                numbers.addAll(each.get());
            }
            assertThat(numbers)
                    .containsExactlyInAnyOrderElementsOf(
                            LongStream.rangeClosed(1, 300).boxed().toList());
        } finally {
            threads.shutdownNow();
        }
        assertThat(both[0].counter().get()).isEqualTo(300);
    }

    @Test
    @DisplayName("C1: a counter starts at 0, accepts any delta and returns the new value")
    void steps() {
        SyncCounter counter = new Node(nodes).counter();
        assertThat(counter.get()).isZero();
        assertThat(counter.add(41)).isEqualTo(41);
        assertThat(counter.decrement()).isEqualTo(40);
        CompletableFuture<Long> later = counter.addAsync(-50);
        assertThat(later).succeedsWithin(BOUND).isEqualTo(-10L);
        assertThat(counter.get()).isEqualTo(-10);
    }

    @Test
    @DisplayName("C2: an addition that exceeds the range is rejected and changes nothing")
    void range() {
        SyncCounter counter = new Node(nodes).counter();
        assertThat(counter.add(LARGEST)).isEqualTo(LARGEST);
        assertThatThrownBy(counter::increment).isInstanceOf(NotAppliedException.class);
        assertThat(counter.get()).isEqualTo(LARGEST);
        assertThat(counter.decrement()).isEqualTo(LARGEST - 1);
    }

    @Test
    @DisplayName("C9: additions that share a commit each receive their own sum or their own rejection")
    void sharedCommits() {
        SyncCounter counter = new Node(nodes).counter();
        assertOwnOutcomes(counter, 1, 2, 3, 4, -5, -6, 0, 7, 1L << 40, 8);
        assertOwnOutcomes(counter, LARGEST - 3 - counter.get(), 1, 1, 2, 1, 1, -9);
        assertOwnOutcomes(counter, 0, 0, Long.MAX_VALUE, Long.MAX_VALUE, 2, Long.MIN_VALUE);
    }

    private static void assertOwnOutcomes(SyncCounter counter, long... deltas) {
        long sum = counter.get();
        List<CompletableFuture<Long>> outcomes =
                LongStream.of(deltas).mapToObj(counter::addAsync).toList();
        for (int i = 0; i < deltas.length; i++) {
            if (deltas[i] > LARGEST - sum || deltas[i] < -LARGEST - sum) {
                assertThatThrownBy(outcomes.get(i)::join).hasCauseInstanceOf(RejectedException.class);
            } else {
                sum += deltas[i];
                assertThat(outcomes.get(i)).succeedsWithin(BOUND).isEqualTo(sum);
            }
        }
        assertThat(counter.get()).isEqualTo(sum);
    }

    // --- leased counters --------------------------------------------------------------------------------------------

    @Test
    @DisplayName("C8: any non-empty string is a valid name, and two names never share a plain or leased counter")
    void names() {
        SyncCounters a = new Node(nodes).counters;
        SyncCounters b = new Node(nodes).counters;
        List<String> names = new ArrayList<>(NAMES);
        NAMES.forEach(name -> names.add("leased:" + name));
        for (int i = 0; i < names.size(); i++) {
            a.counter(names.get(i)).add(i + 1);
        }
        for (String name : NAMES) {
            a.leased(name).add("", 1_000 + name.length());
        }
        for (int i = 0; i < names.size(); i++) {
            SyncCounter counter = b.counter(names.get(i));
            assertThat(counter.name()).isEqualTo(names.get(i));
            assertThat(counter.get()).isEqualTo(i + 1);
        }
        for (String name : NAMES) {
            LeasedCounter counter = b.leased(name);
            eventually().until(() -> counter.total() == 1_000 + name.length());
        }
        assertThatIllegalArgumentException().isThrownBy(() -> a.counter(""));
        assertThatIllegalArgumentException().isThrownBy(() -> a.leased(""));
    }

    @Test
    @DisplayName("C3: the shares of all nodes are summed by key, and the local share counts immediately")
    void totals() {
        LeasedCounter a = new Node(nodes).leased();
        LeasedCounter b = new Node(nodes).leased();
        a.add("one", 2);
        assertThat(a.total("one")).isEqualTo(2);
        b.add("one", 3);
        b.add("two/with/slashes", 1);
        assertThat(b.total("one")).isGreaterThanOrEqualTo(3);
        for (LeasedCounter each : List.of(a, b)) {
            eventually().until(() -> each.total("one") == 5 && each.total("two/with/slashes") == 1);
        }
        a.add("one", -2);
        eventually().until(() -> b.total("one") == 3);
        assertThat(b.total("never")).isZero();
    }

    @Test
    @DisplayName("C4: changes are coalesced into few writes, and a share of 0 leaves no entry")
    void coalesced() {
        Node a = new Node(nodes);
        LeasedCounter b = new Node(nodes).leased();
        for (int i = 0; i < 1_000; i++) {
            a.leased().add("x", 1);
        }
        eventually().until(() -> b.total("x") == 1_000);
        for (int i = 0; i < 1_000; i++) {
            a.leased().add("x", -1);
        }
        eventually().until(() -> b.total("x") == 0);
        assertThat(a.stored()).isEmpty();
        assertThat(a.service()
                        .map(Topic.of(a.prefix + "leased:jobs", Long.class))
                        .read(Selection.none())
                        .head()
                        .revision())
                .as("writes")
                .isLessThan(500);
    }

    @Test
    @DisplayName("C5: the share of a paused node counts until its lease expires, and again after the node resumes")
    @Needs(STORE_TIME)
    void pausedNode() {
        Node a = new Node(nodes);
        LeasedCounter b = new Node(nodes).leased();
        a.leased().add("x", 7);
        b.add("x", 1);
        eventually().until(() -> b.total("x") == 8);
        eventually().until(() -> a.leased().total("x") == 8);
        Set<Long> seen = new HashSet<>();
        eventually().until(() -> {
            long now = b.total("x");
            if (now == 8
                    && !seen.contains(
                            1L)) { // The poll can miss the expiry, because the node rewrites a lost share within
                // milliseconds.
                nodes.advance(LEASE);
                a.wakeAfter(LEASE);
            }
            seen.add(now);
            return now == 8 && seen.contains(1L);
        });
        assertThat(seen).containsOnly(8L, 1L);
        eventually().untilAsserted(() -> {
            assertThat(a.leased().total("x")).isEqualTo(8);
            assertThat(a.stored()).containsExactlyInAnyOrder(7L, 1L);
        });
    }

    @Test
    @DisplayName("C6: closing removes the node's share immediately")
    void closing() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        a.leased().add("x", 7);
        b.leased().add("x", 1);
        // A total includes the node's own share before the store has it, so both nodes must see both shares.
        eventually().until(() -> a.leased().total("x") == 8 && b.leased().total("x") == 8);
        LeasedCounter closed = a.leased();
        a.closeRecipe();
        assertThat(b.stored()).containsExactly(1L);
        eventually().until(() -> b.leased().total("x") == 1);
        assertThatThrownBy(() -> closed.add("x", 1))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("'jobs'");
    }

    @Test
    @DisplayName("C6: closing on an interrupted thread removes the share and keeps the interrupt flag")
    void closingWhileInterrupted() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        a.leased().add("x", 7);
        eventually().until(() -> b.leased().total("x") == 7);
        Thread.currentThread().interrupt();
        a.closeRecipe();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(b.stored()).isEmpty();
    }

    @Test
    @DisplayName("C7: during an outage the known totals remain, and additions are written afterwards")
    @Needs(CONNECTION)
    void outage() {
        Node a = new Node(nodes);
        LeasedCounter b = new Node(nodes).leased();
        a.leased().add("x", 1);
        b.add("x", 1);
        eventually().until(() -> b.total("x") == 2);
        eventually().until(() -> a.leased().total("x") == 2);
        a.cut();
        a.leased().add("x", 5);
        assertThat(a.leased().total("x")).isEqualTo(7);
        a.heal();
        eventually().untilAsserted(() -> {
            assertThat(b.total("x")).isEqualTo(7);
            assertThat(a.leased().total("x")).isEqualTo(7);
        });
    }

    @Test
    @DisplayName("C7: a share that returns to its old value during an outage is still written")
    @Needs(CONNECTION)
    void shareReturnsToItsOldValue() {
        Duration lease = Duration.ofSeconds(1);
        Node a = new Node(nodes, lease);
        LeasedCounter b = new Node(nodes).leased();
        a.leased().add("x", 5);
        eventually().until(() -> b.total("x") == 5 && a.leased().total("x") == 5);
        a.cut();
        a.leased().add("x", -5);
        eventually().during(Duration.ofMillis(300)).until(() -> a.leased().total("x") == 0);
        a.leased().add("x", 5);
        eventually().during(Duration.ofMillis(300)).until(() -> a.leased().total("x") == 5);
        a.heal();
        eventually().until(() -> b.total("x") == 5);
        eventually().during(lease.plusMillis(300)).until(() -> a.stored().equals(List.of(5L)));
    }

    @Test
    @DisplayName("C4: all keys are written even if they exceed one commit")
    void manyKeys() {
        Node a = new Node(nodes);
        LeasedCounter b = new Node(nodes).leased();
        for (int i = 0; i < 1_000; i++) {
            a.leased().add("key" + i, 1);
        }
        eventually().untilAsserted(() -> {
            assertThat(b.total()).isEqualTo(1_000);
            assertThat(b.total("key999")).isEqualTo(1);
        });
    }
}
