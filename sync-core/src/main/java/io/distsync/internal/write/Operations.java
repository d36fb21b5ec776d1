package io.distsync.internal.write;

import io.distsync.CasResult;
import io.distsync.Versioned;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Payload;
import io.distsync.error.NotAppliedException;
import io.distsync.error.SyncException;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Version;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The four kinds of {@link BatchableOperation}. */
final class Operations {

    private Operations() {}

    private static <T> T nonNull(T value, TopicClient<T> client) {
        return Objects.requireNonNull(
                value, () -> "a state of topic '" + client.givenName() + "' must not be null; delete it instead");
    }

    /** Replaces a value with the result of a function. */
    static final class Update<T> extends BatchableOperation<T, Versioned<T>> {

        private final FunctionCaller caller;
        private final UnaryOperator<T> function;
        private final LeaseRule lease;
        private @Nullable T value;

        Update(TopicClient<T> client, FunctionCaller caller, String key, UnaryOperator<T> function, LeaseRule lease) {
            super(client, key);
            this.caller = caller;
            this.function = Objects.requireNonNull(function, "update");
            this.lease = lease;
        }

        @Override
        String spanName() {
            return "update";
        }

        @Override
        String requiredKey() {
            return key();
        }

        @Override
        @Nullable
        Throwable apply(Draft<T> draft, DraftEntry entry) {
            draft.check(entry);
            TopicFormat<T> format = format();
            Payload payload;
            try {
                T before = format.startingValue(key(), entry.payload());
                T after = caller.call(function, before);
                payload = format.payloadIfChanged(before, after, entry.payload());
                value = after;
            } catch (Throwable e) {
                return e;
            }
            if (payload != null) {
                draft.put(entry, payload, lease);
            }
            return null;
        }

        @Override
        void onCommitted(Committed committed) {
            succeed(versioned(storedValue(Objects.requireNonNull(value)), committed));
        }
    }

    /** Overwrites a value unconditionally. */
    static final class Send<T> extends BatchableOperation<T, Versioned<T>> {

        private final T value;
        private final LeaseRule lease;

        Send(TopicClient<T> client, String key, T value, LeaseRule lease) {
            super(client, key);
            this.value = nonNull(value, client);
            this.lease = lease;
        }

        @Override
        String spanName() {
            return "send";
        }

        @Override
        @Nullable
        Throwable apply(Draft<T> draft, DraftEntry entry) {
            try {
                draft.put(entry, format().payload(value, null), lease);
                return null;
            } catch (IllegalArgumentException e) {
                return e;
            }
        }

        @Override
        void onCommitted(Committed committed) {
            succeed(versioned(storedValue(value), committed));
        }
    }

    /** Deletes an entry and returns whether it existed. */
    static final class Delete<T> extends BatchableOperation<T, Boolean> {

        Delete(TopicClient<T> client, String key) {
            super(client, key);
        }

        @Override
        String spanName() {
            return "delete";
        }

        @Override
        @Nullable
        Throwable apply(Draft<T> draft, DraftEntry entry) {
            draft.delete(entry);
            return null;
        }

        @Override
        void onCommitted(Committed committed) {
            succeed(change(committed) != null);
        }
    }

    /** Writes a value if the entry has exactly the expected version. */
    static final class CompareAndSet<T> extends BatchableOperation<T, CasResult<T>> {

        private final Version expected;
        private final T value;
        private boolean matched;
        private @Nullable Payload previous;

        CompareAndSet(TopicClient<T> client, String key, Version expected, T value) {
            super(client, key);
            this.expected = Objects.requireNonNull(expected, "expected");
            this.value = nonNull(value, client);
        }

        @Override
        String spanName() {
            return "compare_and_set";
        }

        /** The stored value may have unknown properties, even if this node has not read one yet. */
        @Override
        @Nullable
        String requiredKey() {
            return format().limits().serializes() && !expected.isAbsent() ? key() : null;
        }

        @Override
        @Nullable
        Throwable apply(Draft<T> draft, DraftEntry entry) {
            try {
                matched = draft.hasVersion(entry, expected);
                previous = entry.payload();
                if (matched) {
                    draft.put(entry, format().replacement(value, previous), LeaseRule.keep());
                }
                return null;
            } catch (IllegalArgumentException | NotAppliedException e) {
                return e;
            }
        }

        @Override
        void onCommitted(Committed committed) {
            try {
                succeed(
                        matched
                                ? new CasResult.Committed<>(versioned(value, committed))
                                : new CasResult.Conflict<>(versioned(previousValue(), committed)));
            } catch (SyncException e) {
                fail(e);
            }
        }

        @SuppressWarnings("NullAway") // the value of an absent entry may be null
        private T previousValue() {
            return previous == null ? format().initial().get() : previous.value(format());
        }
    }
}
