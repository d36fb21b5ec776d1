package io.distsync.internal.write;

import io.distsync.CasResult;
import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.error.RejectedException;
import io.distsync.internal.backend.LeaseChoice;
import io.distsync.internal.call.TopicClient;
import io.distsync.internal.context.Budget;
import io.distsync.internal.context.SwapResult;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.message.Text;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A write of one key that needs no function of the application.
 *
 * @param <T> the type of the topic's values
 * @param <R> the type of the result
 */
abstract class ValueWrite<T, R> extends Write<R> {

    final TopicFormat<T> format;
    final String key;

    ValueWrite(TopicClient<T> client, String spanName, String key, boolean readsEntry) {
        super(client, spanName, List.of(Limits.checkKey(key)), readsEntry ? 1 : 0);
        this.format = client.format();
        this.key = key;
    }

    /** A write of a given value. It takes the payload during the call, because the caller may change the object afterwards. */
    private abstract static class OfValue<T, R> extends ValueWrite<T, R> {

        final LeaseChoice lease;

        /** Is {@code null} in an asynchronous call, whose result must not be the caller's object. */
        private final @Nullable T value;

        private @Nullable Payload payload;

        OfValue(
                TopicClient<T> client,
                String spanName,
                String key,
                boolean readsEntry,
                T value,
                LeaseChoice lease,
                boolean isBlocking) {
            super(client, spanName, key, readsEntry);
            Objects.requireNonNull(
                    value, () -> "a state of topic '" + client.givenName() + "' must not be null; delete it instead");
            this.lease = lease;
            this.value = isBlocking ? value : null;
            try {
                payload = format.payload(value, null);
                valueBytes = Budget.sizeOf(payload);
            } catch (RuntimeException e) {
                refusal = e;
            }
        }

        final Payload payload() {
            return Objects.requireNonNull(payload);
        }

        final Versioned<T> written(Plan.Applied applied) {
            return applied.versioned(value != null ? value : payload().value(format), format);
        }
    }

    /** Overwrites a value unconditionally. */
    static final class Put<T> extends OfValue<T, Versioned<T>> {

        Put(TopicClient<T> client, String key, T value, LeaseChoice lease, boolean isBlocking) {
            super(client, "send", key, lease.dependsOnEntry(), value, lease, isBlocking);
        }

        @Override
        Plan<Versioned<T>> planFrom(List<Guess> guesses) {
            LeaseRule rule =
                    lease.ruleFor(guesses.isEmpty() ? null : guesses.get(0).payload());
            return Plan.of(Mutation.put(key, payload(), rule), this::written);
        }
    }

    /** Writes a value if the entry has exactly the expected version. It reads an existing entry, which may have unknown properties. */
    static final class CompareAndSet<T> extends OfValue<T, CasResult<T>> {

        private final Version expected;

        CompareAndSet(
                TopicClient<T> client, String key, Version expected, T value, LeaseChoice lease, boolean isBlocking) {
            super(client, "compare_and_set", key, true, value, lease, isBlocking);
            this.expected = Objects.requireNonNull(expected, "expected");
            this.assumption = expected.isAbsent() ? Guess.of(null, 0) : null;
            this.isConditional = true;
        }

        @Override
        Plan<CasResult<T>> planFrom(List<Guess> guesses) {
            Guess stored = guesses.get(0);
            if (expected.isAbsent() ? stored.isPresent() : !stored.version().equals(expected)) {
                return Plan.of(null, applied -> new CasResult.Conflict<>(applied.versioned(valueOf(stored), format)));
            }
            return Plan.of(
                    Mutation.put(key, format.replacement(payload(), stored.payload()), lease.ruleFor(stored.payload())),
                    applied -> new CasResult.Committed<>(written(applied)));
        }

        @SuppressWarnings("NullAway") // the value of an absent entry may be null
        private T valueOf(Guess stored) {
            return stored.isPresent() ? stored.payload().value(format) : format.initialValue();
        }
    }

    /** A write or a removal whose condition sees the stored payload. If the condition fails, the entry keeps its value and its lease. */
    static final class Swap<T> extends ValueWrite<T, SwapResult> {

        private final @Nullable Predicate<@Nullable Payload> condition;
        private final @Nullable Payload value;
        private final LeaseChoice lease;

        Swap(
                TopicClient<T> client,
                String key,
                @Nullable Predicate<@Nullable Payload> condition,
                @Nullable Payload value,
                LeaseChoice lease) {
            super(client, "update", key, true);
            this.valueBytes = Budget.sizeOf(value);
            this.condition = condition;
            this.value = value;
            this.lease = lease;
        }

        @Override
        Plan<SwapResult> planFrom(List<Guess> guesses) {
            Guess entry = guesses.get(0);
            Payload stored = entry.payload();
            boolean applies = condition == null || condition.test(stored);
            Mutation mutation = null;
            if (applies && value != null) {
                mutation = Mutation.put(
                        key, condition == null ? value : format.replacement(value, stored), lease.ruleFor(stored));
            } else if (applies && stored != null) {
                mutation = Mutation.delete(key);
            }
            return Plan.of(mutation, applied -> {
                Version after =
                        applies ? Objects.requireNonNull(applied.entry()).version() : Version.ABSENT;
                return new SwapResult(stored, entry.versionOrEarlier(), applies, after);
            });
        }
    }

    /** Gives an existing entry a time to live, and keeps its value. */
    static final class Expire<T> extends ValueWrite<T, Boolean> {

        private final LeaseRule lease;

        Expire(TopicClient<T> client, String key, LeaseRule lease) {
            super(client, "update", key, true);
            this.lease = lease;
            this.dependsOnLease = true;
        }

        @Override
        Plan<Boolean> planFrom(List<Guess> guesses) {
            Payload stored = guesses.get(0).payload();
            if (guesses.get(0).hasRenewableLease()) {
                throw new RejectedException("entry '" + Text.quote(key) + "' of topic '" + format.givenName()
                        + "' has a renewable lease, which expire would take from its holder; renew it with keepAlive");
            }
            return Plan.of(stored == null ? null : Mutation.put(key, stored, lease), applied -> stored != null);
        }
    }

    /** A deletion or an addition, whose result follows from its change. */
    static final class Blind<T, R> extends ValueWrite<T, R> {

        private final Mutation mutation;
        private final Function<@Nullable Change, R> result;

        Blind(TopicClient<T> client, Mutation mutation, Function<@Nullable Change, R> result) {
            super(client, mutation instanceof Mutation.Add ? "commit" : "delete", Plan.keyOf(mutation), false);
            this.mutation = mutation;
            this.result = result;
            this.takesTurns = !(mutation instanceof Mutation.Add); // An addition never conflicts.
        }

        @Override
        Plan<R> planFrom(List<Guess> guesses) {
            return Plan.of(mutation, applied -> result.apply(applied.changes().get(0)));
        }
    }
}
