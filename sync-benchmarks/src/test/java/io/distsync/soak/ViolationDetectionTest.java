package io.distsync.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Delivery;
import io.distsync.Versioned;
import io.distsync.lease.FencingToken;
import io.distsync.soak.Holders.Holder;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Verifies that the soak checks detect each kind of violation. */
class ViolationDetectionTest {

    private static final Holder VALID = new Holder(() -> true, false, 1);

    @Test
    void detectsResourceGrowth() {
        List<Sample> first = List.of(Samples.sample(20, 1));

        assertThat(passes(20, first, List.of(Samples.sample(27, 1)))).isTrue();
        assertThat(passes(20, first, List.of(Samples.sample(29, 1)))).isFalse();
        assertThat(passes(19, first, List.of(Samples.sample(29, 1))))
                .as("a run that is too short to level off")
                .isTrue();
    }

    @Test
    void comparesThePeaksOfTheDiskAndTheIdleValuesOfTheHeap() {
        List<Sample> first = List.of(Samples.sample(20, 40), Samples.sample(20, 2));

        assertThat(passes(20, first, List.of(Samples.sample(90, 2), Samples.sample(20, 45))))
                .isTrue();
        assertThat(passes(20, first, List.of(Samples.sample(20, 80), Samples.sample(20, 2))))
                .isFalse();
    }

    private static boolean passes(int minutes, List<Sample> firstHalf, List<Sample> secondHalf) {
        return Samples.outcome(Duration.ofMinutes(minutes), firstHalf, secondHalf)
                .passed();
    }

    @Test
    void detectsSkippedAndReorderedSteps() {
        assertThat(progress(false, 7, 8, 8, 9)).isEmpty();
        assertThat(progress(false, 7, 9)).singleElement().asString().endsWith("is at 9 after 7");
        assertThat(progress(false, 7, 8, 7)).hasSize(1);
        assertThat(progress(true, 7, 8, 7, 9)).isEmpty();
        assertThat(progress(true, 7, 8, 7, 10)).hasSize(1);
    }

    private static List<String> progress(boolean replays, long... steps) {
        Violations violations = new Violations();
        Progress progress = new Progress(violations, "The job", replays);
        LongStream.of(steps).forEach(step -> progress.reach("a", step));
        return violations.reasons();
    }

    @Test
    void detectsTwoHolders() {
        Holders holders = new Holders("lock", 1);
        AtomicBoolean first = new AtomicBoolean(true);

        assertThat(holders.enter(new Holder(first::get, false, 1), new FencingToken(1, 1)))
                .isNull();
        assertThat(holders.enter(VALID, new FencingToken(1, 2))).contains("2 valid holders");
    }

    @Test
    void detectsNonIncreasingToken() {
        Holders holders = new Holders("lock", 1);
        AtomicBoolean first = new AtomicBoolean(true);
        assertThat(holders.enter(new Holder(first::get, false, 1), new FencingToken(1, 2)))
                .isNull();
        first.set(false);

        assertThat(holders.enter(VALID, new FencingToken(1, 2))).contains("granted before");
        assertThat(holders.enter(new Holder(() -> false, false, 1), new FencingToken(1, 1)))
                .as("a holder that expired before it was notified")
                .isNull();
    }

    @Test
    void detectsTooManyPermits() {
        Holders holders = new Holders("semaphore", 3);

        assertThat(holders.enter(new Holder(() -> true, false, 2), null)).isNull();
        assertThat(holders.enter(VALID, null)).isNull();
        assertThat(holders.enter(VALID, null)).contains("4 valid holders");
    }

    @Test
    void detectsWriterAmongReaders() {
        Holders holders = new Holders("shared lock", 1);

        assertThat(holders.enter(new Holder(() -> true, true, 1), null)).isNull();
        assertThat(holders.enter(new Holder(() -> true, true, 1), null)).isNull();
        assertThat(holders.enter(VALID, null)).contains("3 valid holders");
    }

    @Test
    void detectsLostOrDuplicateIncrements() {
        ExpectedCount sum = new ExpectedCount("counter");
        for (int i = 0; i < 5; i++) {
            sum.begin();
        }
        sum.end(EventCounts.Result.DONE);
        sum.end(EventCounts.Result.DONE);
        sum.end(EventCounts.Result.NOT_APPLIED);
        sum.end(EventCounts.Result.UNKNOWN);

        assertThat(sum.check(() -> 1)).isNotNull();
        assertThat(sum.check(() -> 2)).isNull();
        assertThat(sum.check(() -> 4)).isNull();
        assertThat(sum.check(() -> 5)).isNotNull();
    }

    @Test
    void detectsSkippedChanges() {
        assertThat(violations(Delivery.EVERY, 1, 2, 3)).isEmpty();
        assertThat(violations(Delivery.LATEST, 1, 3)).isEmpty();
        assertThat(violations(Delivery.EVERY, 1, 3)).isNotEmpty();
    }

    @Test
    void detectsDuplicateOrReorderedChanges() {
        assertThat(violations(Delivery.EVERY, 1, 1)).isNotEmpty();
        assertThat(violations(Delivery.LATEST, 3, 2)).isNotEmpty();
    }

    @Test
    void detectsVersionRegression() {
        RunContext context = context();
        context.recordVersion("topic", Version.ABSENT, new Version(1, 5, 0));
        assertThat(context.violations().reasons()).isEmpty();

        context.recordVersion("topic", context.newest("topic"), new Version(1, 4, 0));

        assertThat(context.violations().reasons()).hasSize(1);
    }

    @Test
    void detectsUnexpectedException() throws Exception {
        RunContext context = context();

        var unused = context.act("action", () -> {
            throw new IllegalStateException("unexpected");
        });

        assertThat(context.violations().reasons()).singleElement().asString().contains("unexpected");
    }

    @Test
    void detectsObjectThatTwoReadersShare() {
        Basket shared = new Basket().add("a");

        assertThat(received(new Basket().add("a"), new Basket().add("a"))).isEmpty();
        assertThat(received(shared, shared)).first().asString().contains("a change that no write has made");
    }

    @Test
    void detectsShallowCopies() {
        List<BiConsumer<Basket, Basket>> sharings = List.of(
                (original, copy) -> copy.setOrders(original.getOrders()),
                (original, copy) -> copy.setLines(original.getLines()),
                (original, copy) -> copy.getLines().putAll(original.getLines()));

        assertThat(sharings).allSatisfy(sharing -> {
            Basket original = new Basket().add("a");
            Basket copy = new Basket().add("a");
            sharing.accept(original, copy);
            assertThat(received(original, copy)).first().asString().contains("a change that no write has made");
        });
    }

    @Test
    void detectsTwoContentsOfOneVersion() {
        assertThat(received(new Basket().add("a"), new Basket().add("b")))
                .singleElement()
                .asString()
                .contains("received [b]", "which was [a]");
    }

    private static List<String> received(Basket... baskets) {
        RunContext context = context();
        for (Basket basket : baskets) {
            context.baskets().checkAndSpoil("reader", new Versioned<>(basket, new Version(1, 1, 0), true));
        }
        return context.violations().reasons();
    }

    @Test
    void detectsTraceOfAnAttemptThatConflicted() {
        RunContext context = context();
        StateVerifier<Basket> listener = new StateVerifier<>(context, "listener", Delivery.EVERY, Basket::items);

        listener.onChange(new Versioned<>(new Basket().add("a"), new Version(1, 1, 0), true));
        listener.onChange(new Versioned<>(new Basket().add("a").add("conflict").add("b"), new Version(1, 2, 0), true));

        assertThat(context.violations().reasons()).singleElement().asString().contains("count 3 after count 1");
    }

    @Test
    void detectsTraceOfAFunctionThatThrew() {
        Basket cached = new Basket();

        assertThat(abandonedTwice(function -> function.apply(new Basket()).spoil()))
                .isEmpty();
        assertThat(abandonedTwice(function -> function.apply(cached).spoil()))
                .singleElement()
                .asString()
                .contains("a change that no write has made");
    }

    @Test
    void detectsSwallowedOrReplacedException() {
        assertThat(abandonedTwice(function -> {})).first().asString().contains("did not receive the exception");
        assertThat(abandonedTwice(function -> {
                    throw new IllegalStateException("of another caller");
                }))
                .first()
                .asString()
                .contains("another exception");
    }

    private static List<String> abandonedTwice(Consumer<UnaryOperator<Basket>> update) {
        RunContext context = context();
        context.baskets().abandon("first", update);
        context.baskets().abandon("second", update);
        return context.violations().reasons();
    }

    @Test
    void detectsRunThatLacksAPartOfTheLoad() {
        EventCounts observations = new EventCounts();
        assertThat(Coverage.missing(Plan.Mode.REDIS, observations))
                .containsExactly(Coverage.TURNS, Coverage.LARGE_WRITES, Coverage.EXPIRIES, Coverage.EXTENSIONS);
        assertThat(Coverage.missingWhileIdle(observations)).containsExactly(Coverage.LARGE_COPIES, Coverage.BURSTS);

        Coverage.missing(Plan.Mode.REDIS, observations).forEach(observations::add);

        assertThat(Coverage.missing(Plan.Mode.REDIS, observations)).isEmpty();
        assertThat(Coverage.missing(Plan.Mode.POSTGRESQL, observations))
                .containsExactly(Coverage.STAGED, Coverage.ROLLED_BACK);
    }

    private static List<String> violations(Delivery delivery, long... revisions) {
        RunContext context = context();
        StateVerifier<Long> verifier = new StateVerifier<>(context, "listener", delivery, count -> count);
        for (long revision : revisions) {
            verifier.onChange(new Versioned<>(revision, new Version(1, revision, 0), true));
        }
        return context.violations().reasons();
    }

    @SuppressWarnings("NullAway") // these tests need no servers
    private static RunContext context() {
        return new RunContext(Plan.of(Plan.Mode.REDIS, Duration.ofMinutes(1), 1), null);
    }
}
