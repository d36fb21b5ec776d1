package io.distsync.benchmarks.runner;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Runs the contenders of a comparison in this JVM. Each contender has one turn in each round. Every second round
 * reverses the order, which cancels out a drift in the speed of the machine.
 *
 * @param warmUp the number of initial rounds whose figures are discarded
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
        try (Fixture fixture = new Fixture()) {
            List<Entrant> entrants = comparison.contenders().stream()
                    .map(contender -> Entrant.setUp(comparison, contender, fixture))
                    .toList();
            List<Entrant> order = new ArrayList<>(entrants);
            for (int round = 0; round < warmUp + measured; round++) {
                order.forEach(entrant -> entrant.takeTurn(turn));
                Collections.reverse(order);
            }
            entrants.forEach(Entrant::verify);
            return new Figures(
                    comparison,
                    entrants.stream()
                            .map(entrant -> entrant.turns().stream()
                                    .skip(warmUp)
                                    .flatMap(List::stream)
                                    .toList())
                            .toList());
        }
    }

    /** A contender's trial and the figures of its turns. */
    private record Entrant(String label, Trial trial, List<List<Double>> turns) {

        static Entrant setUp(Comparison comparison, Contender contender, Fixture fixture) {
            String label = comparison.name() + ", " + contender.name();
            try {
                return new Entrant(label, contender.setUp().apply(fixture), new ArrayList<>());
            } catch (RuntimeException e) {
                throw new IllegalStateException(label + ": the set-up failed", e);
            }
        }

        void takeTurn(Duration turn) {
            try {
                turns.add(trial.figures(turn));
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
