package io.distsync.benchmarks.runner;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Runs the contenders of a comparison in this JVM. Each contender has one turn in each round. Every second round
 * reverses the order, which cancels out a drift in the speed of the machine.
 *
 * @param warmUp the number of initial rounds whose figures are discarded. Unless it is 0, a {@link CompilerWarmUp} follows them
 * @param measured the number of rounds whose figures count
 * @param turn the duration of one turn
 */
public record Rounds(int warmUp, int measured, Duration turn) {

    /**
     * Sets up, measures, verifies and closes the contenders.
     *
     * @throws IllegalStateException if a contender fails or has a wrong result; the message names the contender
     */
    public Figures run(Comparison comparison) {
        return run(comparison, turn, warmUp, round -> round < warmUp + measured);
    }

    /** Runs rounds for the given time, and keeps the figures of all of them. */
    public static Timeline timeline(Comparison comparison, Duration turn, Duration length) {
        List<Long> starts = new ArrayList<>();
        Figures figures = run(comparison, turn, 0, round -> {
            long now = System.nanoTime();
            return (round == 0 || now - starts.get(0) < length.toNanos()) && starts.add(now);
        });
        return new Timeline(
                comparison.metric(),
                comparison.contenders().stream().map(Contender::name).toList(),
                starts.stream().map(start -> (start - starts.get(0)) / 1e9).toList(),
                figures.values());
    }

    private static Figures run(Comparison comparison, Duration turn, int skipped, IntPredicate startsRound) {
        try (Fixture fixture = new Fixture()) {
            List<Entrant> entrants = comparison.contenders().stream()
                    .map(contender -> Entrant.setUp(comparison, contender, fixture))
                    .toList();
            List<Entrant> order = new ArrayList<>(entrants);
            for (int round = 0; startsRound.test(round); round++) {
                if (round == skipped && skipped > 0) {
                    CompilerWarmUp.OF_THIS_JVM.run(
                            order.stream()
                                    .<Runnable>map(entrant -> () -> entrant.takeTurn(turn, false))
                                    .toList(),
                            turn);
                }
                boolean counts = round >= skipped;
                order.forEach(entrant -> entrant.takeTurn(turn, counts));
                Collections.reverse(order);
            }
            entrants.forEach(Entrant::verify);
            return new Figures(
                    comparison,
                    entrants.stream().map(Entrant::turns).toList(),
                    entrants.stream()
                            .flatMap(entrant -> entrant.costs().stream().reduce(Cost::plus).stream())
                            .toList());
        }
    }

    /** A contender's trial and the figures of its measured turns. */
    private record Entrant(String label, Trial trial, List<Double> turns, List<Cost> costs) {

        static Entrant setUp(Comparison comparison, Contender contender, Fixture fixture) {
            String label = comparison.name() + ", " + contender.name();
            try {
                return new Entrant(label, contender.setUp().apply(fixture), new ArrayList<>(), new ArrayList<>());
            } catch (RuntimeException e) {
                throw new IllegalStateException(label + ": the set-up failed", e);
            }
        }

        void takeTurn(Duration turn, boolean counts) {
            try {
                double figure = trial.run(turn);
                if (counts) {
                    turns.add(figure);
                    trial.cost().ifPresent(costs::add);
                }
            } catch (RuntimeException e) {
                throw new IllegalStateException(label + ": a turn failed", e);
            }
        }

        void verify() {
            try {
                trial.verify();
            } catch (RuntimeException e) {
                throw new IllegalStateException(label + ": the result is wrong", e);
            }
        }
    }
}
