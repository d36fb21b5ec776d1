package io.distsync.internal.write;

import io.distsync.Versioned;
import io.distsync.backend.Check;
import io.distsync.backend.CommitResult.Conflict;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.error.StaleTokenException;
import io.distsync.internal.backend.LeaseChoice;
import io.distsync.internal.call.TopicClient;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.message.Text;
import io.distsync.internal.text.TokenFormat;
import io.distsync.internal.value.Mutability;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A write of one key whose value comes from a function of the application.
 *
 * @param <T> the type of the topic's values
 * @param <R> the type of the result
 */
abstract class FunctionWrite<T, R> extends Write<R> {

    final TopicFormat<T> format;
    final String key;
    private final LeaseChoice lease;

    FunctionWrite(TopicClient<T> client, String key, LeaseChoice lease) {
        super(client, "update", List.of(Limits.checkKey(key)), 1);
        this.format = client.format();
        this.key = key;
        this.lease = lease;
        this.hasFunction = true;
        this.dependsOnLease = lease.onReplace() instanceof LeaseRule.None;
    }

    /** Returns the mutation that stores a run, or {@code null} if the entry stays as it is. Without a run, the entry is to be absent. */
    final @Nullable Mutation mutationOf(@Nullable UpdateRun<T> run, Guess stored) {
        if (run == null) {
            return stored.isPresent() ? Mutation.delete(key) : null;
        }
        LeaseRule rule = lease.ruleFor(stored.payload());
        Payload payload = stored.isLeaseChangedBy(rule) ? run.payload(format, stored.payload()) : run.changed();
        return payload == null ? null : Mutation.put(key, payload, rule);
    }

    /** Replaces a value with the result of a function. */
    static class Update<T> extends FunctionWrite<T, Versioned<T>> {

        private final UnaryOperator<T> function;

        /** Whether the last run has built a result. A function that returns its input, or stops a count at zero, means to change nothing. */
        private boolean buildsValue;

        Update(TopicClient<T> client, String key, UnaryOperator<T> function, LeaseChoice lease) {
            super(client, key, lease);
            this.function = Objects.requireNonNull(function, "update");
        }

        @Override
        Plan<Versioned<T>> planFrom(List<Guess> guesses) {
            UpdateRun<T> run = runOn(guesses.get(0).payload());
            T result = run.result();
            return Plan.of(mutationOf(run, guesses.get(0)), applied -> applied.versioned(result, format));
        }

        final UpdateRun<T> runOn(@Nullable Payload stored) {
            UpdateRun<T> run = UpdateRun.of(format, key, stored, before -> {
                onInput(stored, before);
                T after = FunctionCaller.call(client(), function, before);
                buildsValue = after != before && !(after instanceof Number);
                return after;
            });
            boolean createsEntry = stored == null
                    && run.changed() == null
                    && buildsValue
                    && !key.isEmpty()
                    && client().isOfApplication();
            return createsEntry ? new UpdateRun<>(run.result(), run.payload(format, null)) : run;
        }

        /** Precedes each call of the function. */
        void onInput(@Nullable Payload stored, T before) {}
    }

    /** Updates a value, and returns the input of the function's last run. */
    static final class GetAndUpdate<T> extends Update<T> {

        private @Nullable T input;

        GetAndUpdate(TopicClient<T> client, String key, UnaryOperator<T> function) {
            super(client, key, function, LeaseChoice.KEEP);
        }

        /** The function may change a mutable value in place. */
        @Override
        void onInput(@Nullable Payload stored, T before) {
            if (Mutability.isImmutable(before)) {
                input = before;
            } else {
                input = stored == null ? format.decodedCopy(before) : stored.value(format);
            }
        }

        @Override
        Plan<Versioned<T>> planFrom(List<Guess> guesses) {
            Guess stored = guesses.get(0);
            return Plan.of(
                    mutationOf(runOn(stored.payload()), stored),
                    applied -> new Versioned<>(
                            Objects.requireNonNull(input), stored.versionOrEarlier(), stored.isPresent()));
        }
    }

    /** Creates, changes, removes or leaves an entry, as a function decides. */
    static final class Compute<T> extends FunctionWrite<T, Optional<Versioned<T>>> {

        private final UnaryOperator<Optional<T>> function;

        Compute(TopicClient<T> client, String key, UnaryOperator<Optional<T>> function, LeaseChoice lease) {
            super(client, key, lease);
            this.function = Objects.requireNonNull(function, "function");
        }

        @Override
        Plan<Optional<Versioned<T>>> planFrom(List<Guess> guesses) {
            UpdateRun<T> run = runOn(guesses.get(0).payload());
            return Plan.of(
                    mutationOf(run, guesses.get(0)),
                    applied -> run == null ? Optional.empty() : Optional.of(applied.versioned(run.result(), format)));
        }

        private @Nullable UpdateRun<T> runOn(@Nullable Payload stored) {
            if (stored == null) {
                return FunctionCaller.call(client(), function, Optional.<T>empty())
                        .map(created -> new UpdateRun<>(created, format.payload(created, null)))
                        .orElse(null);
            }
            return UpdateRun.orRemoval(
                    format,
                    key,
                    stored,
                    before -> FunctionCaller.call(client(), function, Optional.of(before))
                            .orElse(null));
        }
    }

    /** An update of the single state that also checks fencing tokens. */
    static final class FencedUpdate<T> extends FunctionWrite<T, Versioned<T>> {

        private final UnaryOperator<T> function;

        FencedUpdate(TopicClient<T> client, Map<String, Version> tokens, UnaryOperator<T> function) {
            super(client, "", LeaseChoice.KEEP);
            this.function = Objects.requireNonNull(function, "update");
            this.checks = new ArrayList<>();
            tokens.forEach((name, token) -> checks.add(Check.fence(name, token)));
            setDeadline(client.context().deadlineNanos());
        }

        /** Stores an absent state even if the function leaves it unchanged. A function that throws raises no fence. */
        @Override
        Plan<Versioned<T>> planFrom(List<Guess> guesses) {
            Payload stored = guesses.get(0).payload();
            UpdateRun<T> run =
                    UpdateRun.of(format, key, stored, before -> FunctionCaller.call(client(), function, before));
            Payload payload = stored == null ? run.payload(format, null) : run.changed();
            return new Plan<>(
                    checks,
                    payload == null ? List.of() : List.of(Mutation.put(key, payload, LeaseRule.keep())),
                    applied -> applied.versioned(run.result(), format));
        }

        @Override
        Versioned<T> onFailedChecks(Conflict own) {
            Check.Fence fence = (Check.Fence) own.failed().get(0).check();
            Version newest = Objects.requireNonNull(own.failed().get(0).fence());
            throw new StaleTokenException(
                    "topic '" + format.givenName() + "' was not written: fence '" + Text.printable(fence.name())
                            + "' has seen a newer token than " + TokenFormat.format(fence.token()) + ": "
                            + TokenFormat.format(newest),
                    newest);
        }
    }
}
