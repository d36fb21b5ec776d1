package io.distsync.testsupport.history;

import java.util.List;
import java.util.stream.Collectors;

/** The result of a linearizability check. */
public sealed interface Verdict {

    /** Returns whether the checker found a valid order. An undecided search returns false. */
    boolean isLinearizable();

    /**
     * An order was found.
     *
     * @param order one sequential order that explains every answer; unanswered calls without effect are not in it
     */
    record Linearizable<I, O>(List<Operation<I, O>> order) implements Verdict {
        public Linearizable {
            order = List.copyOf(order);
        }

        @Override
        public boolean isLinearizable() {
            return true;
        }
    }

    /**
     * No order explains the history.
     *
     * @param longest the longest valid prefix
     * @param state the state after that prefix
     * @param stuck the calls in flight at that point, none of which can come next
     */
    record NotLinearizable<S, I, O>(List<Operation<I, O>> longest, S state, List<Operation<I, O>> stuck)
            implements Verdict {
        public NotLinearizable {
            longest = List.copyOf(longest);
            stuck = List.copyOf(stuck);
        }

        @Override
        public boolean isLinearizable() {
            return false;
        }

        @Override
        public String toString() {
            return "not linearizable: after\n"
                    + lines(longest.subList(Math.max(0, longest.size() - 20), longest.size())) + "\nthe state is "
                    + state + ", and none of these can come next\n" + lines(stuck);
        }

        private static <I, O> String lines(List<Operation<I, O>> operations) {
            return operations.stream().map(operation -> "  " + operation).collect(Collectors.joining("\n"));
        }
    }

    /** The search reached its limit without a result. */
    record Undecided(long configurations) implements Verdict {
        @Override
        public boolean isLinearizable() {
            return false;
        }
    }
}
