package io.distsync.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that a contender with a wrong outcome fails the run before any report is written. */
class WrongContenderTest {

    private static final Timing SHORT = new Timing(5, 5);
    private static final SharedServers NO_SERVERS = new SharedServers("none", "none");

    @TempDir
    Path directory;

    @Test
    void correctContenderIsMeasured() {
        assertThat(UpdateRate.measure(new Counting(), 2, SHORT)).isPositive();
        assertThat(propagation(new Counting())).isPositive();
        assertThat(reading(new Counting())).isPositive();
        assertThat(topics(counter -> counter)).isPositive();
    }

    @Test
    void lostUpdateFailsTheRun() {
        assertThatThrownBy(() -> UpdateRate.measure(Counting.losing(1), 2, SHORT))
                .hasMessageStartingWith("Check failed: counter ");
        assertThatThrownBy(() -> propagation(Counting.losing(1))).hasMessageStartingWith("Check failed: counter ");
        assertThatThrownBy(() -> reading(Counting.losing(1))).hasMessage("Check failed: counter is 2, expected 3");
    }

    @Test
    void duplicateDeliveryFailsTheRun() {
        Counting repeating = new Counting();
        repeating.distortion = counter -> counter == 3 ? 2 : counter;

        assertThatThrownBy(() -> propagation(repeating)).hasMessageEndingWith("received 2 after 2");
    }

    @Test
    void skippedDeliveryFailsTheRun() {
        Counting skipping = new Counting();
        skipping.distortion = counter -> counter >= 3 ? counter + 1 : counter;

        assertThatThrownBy(() -> propagation(skipping)).hasMessageEndingWith("received 4 after 2");
        assertThatThrownBy(() -> topics(counter -> counter >= 3 ? counter + 1 : counter))
                .hasMessageEndingWith("received 4 after 2");
    }

    @Test
    void wrongReadFailsTheRun() {
        Counting changing = new Counting();
        AtomicLong reads = new AtomicLong();

        assertThatThrownBy(() -> ReadLatency.measure(
                        changing,
                        () -> reads.incrementAndGet() < 5 ? changing.localCounter() : changing.localCounter() - 1,
                        SHORT))
                .hasMessageStartingWith("Check failed: sum of all counters read");
    }

    @Test
    void failedRunNamesTheContenderAndWritesNothing() throws Exception {
        Competitor right = competitor("right", 0);
        Competitor wrong = competitor("wrong", 1);
        Path document = directory.resolve("benchmarks.md");
        Files.writeString(document, Overview.SECTION.alone("before"));
        Overview overview = new Overview(List.of(question(right, wrong)), 1, true);

        assertThatThrownBy(() -> overview.write(directory, overview.measure(NO_SERVERS)))
                .hasMessage("round 1, name, wrong, #2")
                .cause()
                .hasMessageStartingWith("Check failed: counter ");
        assertThat(document).hasContent(Overview.SECTION.alone("before"));
        assertThat(directory.resolve("benchmarks")).doesNotExist();
    }

    @Test
    void successfulRunIsWrittenBetweenTheMarkers() throws Exception {
        Path document = directory.resolve("benchmarks.md");
        Files.writeString(document, "before\n" + Overview.SECTION.alone("old") + "after\n");
        Overview overview = new Overview(List.of(question(competitor("right", 0))), 1, true);

        List<Findings> findings = overview.measure(NO_SERVERS);
        overview.write(directory, findings);
        String once = Files.readString(document);
        overview.write(directory, findings);

        assertThat(once)
                .startsWith("before\n<!-- overview:begin -->\n")
                .endsWith("\n<!-- overview:end -->\nafter\n")
                .contains("Smoke run", "### A title", "| right | ", "(benchmarks/overview-name.svg)")
                .doesNotContain("old");
        assertThat(document).hasContent(once);
        assertThat(directory.resolve("benchmarks/overview-name.svg")).isNotEmptyFile();
        assertThat(directory.resolve("benchmarks/overview.csv")).content().contains("name;right;2;PER_SECOND;1;");
    }

    private static double propagation(Counting state) {
        return PropagationLatency.ofState(state, List.of(state), 2, 10, SHORT);
    }

    private static double reading(Counting state) {
        return ReadLatency.measure(state, state::localCounter, SHORT);
    }

    private static double topics(LongUnaryOperator distortion) {
        try (CountingTopics topics = new CountingTopics(distortion)) {
            return PropagationLatency.ofTopics(topics, topics, 2, SHORT);
        }
    }

    private static Competitor competitor(String label, int lost) {
        return new Competitor(label, Family.BY_HAND, List.of(1, 2), (sharedServers, point, timing) -> {
            return UpdateRate.measure(Counting.losing(point == 2 ? lost : 0), point, timing);
        });
    }

    private static Question question(Competitor... competitors) {
        return new Question(
                "name",
                "A title",
                Unit.PER_SECOND,
                "threads",
                point -> "#" + point,
                List.of(),
                List.of(1, 2),
                List.of(competitors));
    }

    /** A fake state that notifies synchronously and can lose updates or deliver wrong counters. */
    private static final class Counting implements SharedState {

        private final AtomicLong counter = new AtomicLong();
        private long lost;
        private LongUnaryOperator distortion = counter -> counter;
        private LongConsumer listener = counter -> {};

        static Counting losing(long lost) {
            Counting state = new Counting();
            state.lost = lost;
            return state;
        }

        @Override
        public void increment() {
            listener.accept(distortion.applyAsLong(counter.incrementAndGet()));
        }

        @Override
        public void incrementWithNote(String note) {
            increment();
        }

        @Override
        public void listen(LongConsumer wanted) {
            listener = wanted;
        }

        @Override
        public long localCounter() {
            return counter.get() - lost;
        }

        @Override
        public void check(long updates) {
            Checks.requireEqual("counter", localCounter(), updates);
        }

        @Override
        public void close() {}
    }

    /** Two fake topics that notify synchronously and can deliver wrong counters. */
    private static final class CountingTopics implements SharedTopics {

        private final long[] counters = new long[2];
        private final Listener[] listeners = {(topic, counter) -> {}, (topic, counter) -> {}};
        private final LongUnaryOperator distortion;

        CountingTopics(LongUnaryOperator distortion) {
            this.distortion = distortion;
        }

        @Override
        public CompletionStage<?> increment(int topic) {
            counters[topic]++;
            listeners[topic].onState(topic, distortion.applyAsLong(counters[topic]));
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<?> follow(int topic, Listener listener) {
            listeners[topic] = listener;
            listener.onState(topic, counters[topic]);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<Long> counter(int topic) {
            return CompletableFuture.completedFuture(counters[topic]);
        }

        @Override
        public void close() {}
    }
}
