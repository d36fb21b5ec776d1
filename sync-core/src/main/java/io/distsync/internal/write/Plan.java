package io.distsync.internal.write;

import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.Mutation;
import io.distsync.internal.call.Operation;
import io.distsync.internal.context.Budget;
import io.distsync.internal.context.TopicFormat;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The checks, the mutations and the outcome of a write whose guesses are right.
 *
 * @param <R> the type of the write's result
 */
final class Plan<R> {

    private static final int UNWRITTEN = -1;

    /**
     * The result of a plan that the store has applied.
     *
     * @param entry the state of the first key after the write, or {@code null} if the write has neither read nor changed it
     * @param changes the change of each mutation, or {@code null} for one without effect
     */
    record Applied(@Nullable Guess entry, List<@Nullable Change> changes, Committed reply) {

        <T> Versioned<T> versioned(T value, TopicFormat<T> format) {
            return Objects.requireNonNull(entry).versioned(value, format);
        }
    }

    /** The checks that the caller has chosen. The commit also checks the inputs. */
    final List<Check> checks;

    final List<Mutation> mutations;

    /** Decodes the result, or throws the failure that the caller receives. */
    final Function<Applied, R> outcome;

    /** The size of the payloads. */
    final long payloadBytes;

    /** Whether the outcome is an exception. */
    boolean fails;

    private List<Guess> inputs = List.of();

    // These arrays have an element for each key of the write.
    private @Nullable Guess[] outputs = {};
    private int[] lastMutations = {};

    Plan(List<Check> checks, List<Mutation> mutations, Function<Applied, R> outcome) {
        this.checks = checks;
        this.mutations = mutations;
        this.outcome = outcome;
        long bytes = 0;
        for (int i = 0; i < mutations.size(); i++) {
            bytes += Budget.sizeOf(mutations.get(i).payload());
        }
        this.payloadBytes = bytes;
    }

    /** Returns a plan with at most one mutation. */
    static <R> Plan<R> of(@Nullable Mutation mutation, Function<Applied, R> outcome) {
        return new Plan<>(List.of(), mutation == null ? List.of() : List.of(mutation), outcome);
    }

    /** Returns a plan that fails once the store has confirmed its inputs and checks (S26). */
    static <R> Plan<R> failing(List<Check> checks, Throwable failure) {
        Plan<R> plan = new Plan<>(checks, List.of(), applied -> {
            throw Operation.rethrow(failure);
        });
        plan.fails = true;
        return plan;
    }

    /** Returns the key of a put, an addition or a delete. */
    static String keyOf(Mutation mutation) {
        if (mutation instanceof Mutation.Put put) {
            return put.key();
        }
        return mutation instanceof Mutation.Add add ? add.key() : ((Mutation.Delete) mutation).key();
    }

    /**
     * Derives the guesses from which later writes start.
     *
     * @param guesses the inputs, which belong to the first keys
     * @param latestGrant the newest grant so far. A result is only as new as its inputs, and a holder must not see one that a check may refuse
     */
    Plan<R> startingFrom(List<String> keys, List<Guess> guesses, long latestGrant) {
        inputs = guesses;
        outputs = new Guess[keys.size()];
        lastMutations = new int[keys.size()];
        Arrays.fill(lastMutations, UNWRITTEN);
        long grant = checks.isEmpty() ? latestGrant : 0;
        for (int i = 0; i < guesses.size(); i++) {
            outputs[i] = guesses.get(i);
            grant = Math.min(grant, guesses.get(i).grant);
        }
        int key = 0;
        for (int i = 0; i < mutations.size(); i++) {
            if (!(mutations.get(i) instanceof Mutation.PutSequential)) {
                while (!keys.get(key).equals(keyOf(mutations.get(i)))) { // Most plans have the order of their keys.
                    key = (key + 1) % keys.size();
                }
                outputs[key] = Guess.after(mutations.get(i), outputs[key], grant);
                lastMutations[key] = i;
            }
        }
        return this;
    }

    List<Guess> inputs() {
        return inputs;
    }

    /** Returns the state of a key after the write, or {@code null} if the write neither reads nor changes it. */
    @Nullable
    Guess output(int key) {
        return key < outputs.length ? outputs[key] : null;
    }

    /** Returns the index of the last mutation of a key, or a negative number if there is none. */
    int lastMutation(int key) {
        return lastMutations[key];
    }

    /** Returns whether a full store accepts the plan. */
    boolean storesNothing() {
        return mutations.stream().allMatch(Mutation.Delete.class::isInstance);
    }
}
