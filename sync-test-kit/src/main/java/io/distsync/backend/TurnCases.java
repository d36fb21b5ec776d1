package io.distsync.backend;

import static io.distsync.testsupport.prerequisite.Prerequisite.TIME;
import static io.distsync.testsupport.prerequisite.Prerequisite.TURNS;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link Turns}. */
@Needs(TURNS)
abstract class TurnCases {

    @BeforeEach
    void requireTurns(TopicUnderTest topic) {
        topic.put("a", "connected");
        assumeTrue(
                AdminUnderTest.isBuiltIn(topic.client())
                        || topic.client().turns().isPresent(),
                "the backend has no turns");
    }

    @Test
    @DisplayName("B84, B89: the first place receives its entries, and changes nothing")
    void firstPlaceHasTheTurn(TopicUnderTest topic) {
        topic.put("", "state");
        topic.put("a b\n\u0000\u00e4", "leased", "lease", Duration.ofHours(1));
        Version head = topic.head();
        Map<String, Entry> before = topic.entries();

        Page page = Answers.answer(new Waiter(topic, "", "absent", "a b\n\u0000\u00e4").turn);

        assertThat(page.head()).isEqualTo(head).isEqualTo(topic.head());
        assertThat(page.entries())
                .extracting(entry -> TopicUnderTest.text(entry.payload()) + " " + entry.leaseId())
                .containsExactlyInAnyOrder("state null", "leased lease");
        assertThat(page.entries()).allMatch(entry -> entry.version().equals(topic.version(entry.key())));
        assertThat(topic.entries()).containsOnlyKeys(before.keySet());
    }

    @ParameterizedTest
    @ValueSource(strings = {"update", "confirmation", "delete", "leave"})
    @DisplayName("B84: the next place receives the turn and the current entry when the holder commits or leaves")
    void turnPassesOn(String end, StoreUnderTest store) {
        beforeAnyExpiry(store, (one, other) -> {
            Version version = one.put("", "1");
            Waiter holder = new Waiter(one, "");
            Answers.answer(holder.turn);
            Waiter next = queued(other, "next");
            Waiter last = queued(other, "last");
            one.put("unrelated", "1");
            one.conflict(List.of(Check.absent("")));
            assertThat(next.turn).isNotDone();

            List<Check> unchanged = List.of(Check.versionIs("", version));
            switch (end) {
                case "update" -> one.committed(unchanged, TopicUnderTest.putText("", "2"));
                case "confirmation" -> one.committed(unchanged);
                case "delete" -> one.delete("");
                default -> holder.leave();
            }

            assertThat(Answers.answer(next.turn).entries().stream()
                            .map(Entry::version)
                            .findAny()
                            .orElse(Version.ABSENT))
                    .isEqualTo(one.version(""));
            assertThat(last.turn).isNotDone();
            next.leave();
            Answers.answer(last.turn);
        });
    }

    @Test
    @DisplayName("B89: a commit out of turn is applied, and its sender learns which of its keys are contended")
    void turnRefusesNoCommit(StoreUnderTest store) {
        beforeAnyExpiry(store, (one, other) -> {
            Version version = other.put("", "1");
            Answers.answer(new Waiter(one, "", "a").turn);

            other.committed(List.of(Check.versionIs("", version)), TopicUnderTest.putText("", "2"));
            other.apply(TopicUnderTest.put("a"), TopicUnderTest.put("b"));

            assertThat(List.of("", "a", "b"))
                    .filteredOn(key -> isContended(other, key))
                    .containsExactly("", "a");
            Answers.answer(new Waiter(other, "b").turn);
            one.put("a", "in turn");
            other.put("", "3");
            assertThat(isContended(other, "")).isFalse();
        });
    }

    @Test
    @Needs(TIME)
    @DisplayName("B84: a place expires without requests")
    void placeExpires(StoreUnderTest store, TopicUnderTest topic) {
        Answers.answer(new Waiter(topic, "").turn);
        Waiter next = new Waiter(new TopicUnderTest(store, store.open(), topic.name()), "");

        store.advance(Turns.PLACE_LIFETIME.plus(Turns.MAX_WAIT));

        assertThat(Answers.answer(next.turn).entries()).isEmpty();
    }

    /** Runs the scenario with two nodes. A run in which a place may have expired proves nothing, and is repeated. */
    private static void beforeAnyExpiry(StoreUnderTest store, BiConsumer<TopicUnderTest, TopicUnderTest> scenario) {
        SyncBackend second = store.open();
        eventually("a run within the lifetime of a place")
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(() -> {
                    TopicUnderTest one = store.topic(UUID.randomUUID().toString());
                    TopicUnderTest other = new TopicUnderTest(store, second, one.name());
                    one.put("first", "1");
                    other.head();
                    long deadline = System.nanoTime() + Turns.PLACE_LIFETIME.toNanos();
                    Throwable failure = catchThrowable(() -> scenario.accept(one, other));
                    boolean inTime = System.nanoTime() - deadline < 0;
                    if (inTime && failure != null) {
                        throw new AssertionError(failure);
                    }
                    return inTime;
                });
    }

    /** Returns a waiter for the single state, once the store reports the second key of its place. */
    private static Waiter queued(TopicUnderTest topic, String ownKey) {
        Waiter waiter = new Waiter(topic, "", ownKey);
        eventually().pollInterval(Duration.ofMillis(1)).pollInSameThread().until(() -> {
            topic.conflict(List.of(Check.exists(ownKey)));
            return isContended(topic, ownKey) || waiter.turn.isDone();
        });
        return waiter;
    }

    private static boolean isContended(TopicUnderTest topic, String key) {
        return topic.client().turns().orElseThrow().isContended(topic.name(), key);
    }

    /** Requests a place until it has the turn. */
    private static final class Waiter {

        private final Turns turns;
        private final Turns.Place place;
        final CompletableFuture<Page> turn;

        Waiter(TopicUnderTest topic, String... keys) {
            turns = topic.client().turns().orElseThrow();
            place = new Turns.Place(topic.name(), topic.request(List.of()).request(), List.of(keys));
            turn = request().toCompletableFuture();
        }

        private CompletionStage<Page> request() {
            return turns.request(place)
                    .thenCompose(page -> page.isPresent() ? CompletableFuture.completedFuture(page.get()) : request());
        }

        void leave() {
            turns.leave(place);
        }
    }
}
