package io.distsync.simulation;

import io.distsync.CasResult;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Compares the outcomes that the callers of one topic receive with the changes that the store makes. Each write has a number, which
 * it stores in {@link Value#write}.
 */
final class WriteLedger {

    /** Receives the result of each write, with or without an effect, when the caller learns of it. */
    interface Acknowledgements {
        /** Receives the key, and a moment that is no later than the result. */
        void accept(SimulatedNode node, String key, int moment);
    }

    private final class Write {

        final long number = writes.size() + 1L;
        final int start = journal.now();
        final SimulatedNode node;
        final String key;
        Version stored = Version.ABSENT;
        boolean ended;
        boolean notApplied;

        /** The version that a {@code compareAndSet} expects. */
        @Nullable
        Version expected;

        /** The argument and the result of the last run of the function of a {@code compute}. */
        @Nullable
        Run lastRun;

        Write(SimulatedNode node, String key) {
            this.node = node;
            this.key = key;
        }

        boolean isStored() {
            return !stored.isAbsent() && !journal.isLost(stored);
        }

        void check(boolean holds, String guarantee, String problem, @Nullable Object... arguments) {
            if (!holds) {
                world.check(false, topic, node.name, guarantee + ": write " + number + " " + problem, arguments);
            }
        }
    }

    /** One run of the function of a {@code compute}. An absent entry is {@code null}. */
    private record Run(@Nullable Value before, @Nullable Value after) {}

    /** The exception of a function that has seen this value. */
    private static final class Refusal extends RuntimeException {

        private static final long serialVersionUID = 1L;

        final transient Value seen;

        Refusal(Value seen) {
            this.seen = seen;
        }
    }

    private final Simulation world;
    private final String topic;
    private final Journal journal;
    private final Acknowledgements acknowledgements;

    /** The writes by their number minus one. */
    private final List<Write> writes = new ArrayList<>();

    private final Map<Version, Value> values = new HashMap<>();
    private final Set<Value> deletedValues = new HashSet<>();
    private boolean expectsSuccess;

    WriteLedger(Simulation world, String topic, Acknowledgements acknowledgements) {
        this.world = world;
        this.topic = topic;
        this.journal = world.store.journal(topic);
        this.acknowledgements = acknowledgements;
        journal.observe(this::onStored);
    }

    void expectSuccess() {
        expectsSuccess = true;
    }

    // --- calls ------------------------------------------------------------------------------------------------------

    /** Makes a call that stores the given number. The result completes normally when the call has ended in any way. */
    CompletableFuture<?> write(SimulatedNode node, String key, LongFunction<CompletableFuture<Versioned<Value>>> call) {
        Write write = begin(node, key, "write");
        return await(write, call.apply(write.number), result -> onWritten(write, result));
    }

    void compareAndSet(
            SimulatedNode node,
            String key,
            Version expected,
            Function<Value, CompletableFuture<CasResult<Value>>> call) {
        Write write = begin(node, key, "compareAndSet");
        write.expected = expected;
        var unused = await(write, call.apply(new Value(write.number, 0, "")), result -> {
            if (result.isCommitted()) {
                world.reach(Situation.COMMITTED_COMPARE_AND_SET);
                onWritten(write, result.current());
            } else {
                onRefused(write, expected, result.current());
            }
        });
    }

    /** @param function receives the number of the write, and the stored value */
    void compute(
            SimulatedNode node,
            SyncMap<Value> map,
            String key,
            BiFunction<Long, Optional<Value>, Optional<Value>> function) {
        Write write = begin(node, key, "compute");
        CompletableFuture<Optional<Versioned<Value>>> call = map.computeAsync(key, before -> {
            Version seen = before.map(value -> writeOf(value).stored).orElse(Version.ABSENT);
            if (!seen.isAbsent()
                    && !journal.hasHeld(key, seen, write.start)
                    && !node.link.feed(topic).hasRequestSince(key, journal.momentOf(seen))) {
                world.reach(Situation.FUNCTION_ON_LAGGING_VIEW);
            }
            if (before.isPresent() && (write.number + before.get().write()) % 7 == 0) {
                throw new Refusal(before.get());
            }
            Optional<Value> after = function.apply(write.number, before);
            write.lastRun = new Run(before.orElse(null), after.orElse(null));
            return after;
        });
        var unused = await(write, call, result -> onComputed(write, result.orElse(null)));
    }

    void remove(SimulatedNode node, SyncMap<Value> map, String key) {
        Write write = begin(node, key, "remove");
        var unused = await(write, map.removeAsync(key), existed -> {
            if (existed) {
                onRemoved(write, write.start);
            } else {
                onUnchanged(write, null);
            }
        });
    }

    private Write begin(SimulatedNode node, String key, String kind) {
        Write write = new Write(node, key);
        writes.add(write);
        world.log.note(topic, node.name, "starts write %d: %s of '%s'", write.number, kind, key);
        return write;
    }

    private <R> CompletableFuture<?> await(Write write, CompletableFuture<R> call, Consumer<R> onResult) {
        boolean mustSucceed = expectsSuccess;
        return call.handle((result, failure) -> {
                    write.ended = true;
                    if (failure == null) {
                        onResult.accept(result);
                    } else if (failure instanceof Refusal refusal) {
                        onThrown(write, refusal.seen);
                    } else {
                        onFailed(write, failure instanceof CompletionException ? failure.getCause() : failure);
                        write.check(!mustSucceed, "S38", "fails on a healthy store");
                    }
                    return write;
                })
                .whenComplete((ended, broken) -> write.check(broken == null, "test", "breaks a check: %s", broken));
    }

    // --- outcomes ---------------------------------------------------------------------------------------------------

    private void onWritten(Write write, Versioned<Value> result) {
        world.log.note(topic, write.node.name, "receives %s for write %d", result.version(), write.number);
        write.check(result.present() && result.value().write() == write.number, "S25", "returns the value of another");
        checkIsStored(write.node, write.key, result);
        acknowledgements.accept(write.node, write.key, journal.momentOf(result.version()));
    }

    /** @param since a moment before the removal */
    private void onRemoved(Write write, int since) {
        world.log.note(topic, write.node.name, "has removed the entry with write %d", write.number);
        int moment = journal.firstMomentOfEntry(write.key, Version.ABSENT, since);
        write.check(moment != Journal.NEVER, "S29", "reports a removal that the store has not made");
        acknowledgements.accept(write.node, write.key, Math.max(since, moment));
    }

    /** A result without a change must be a state that the entry has had during the call. */
    private void onUnchanged(Write write, @Nullable Versioned<Value> result) {
        Version version = Observer.versionOf(result);
        world.log.note(topic, write.node.name, "finds %s with write %d, and leaves it", version, write.number);
        write.notApplied = true;
        write.check(!write.isStored(), "B7", "is stored, but reports no change");
        write.check(journal.hasHeld(write.key, version, write.start), "S26", "returns the stale state %s", version);
        if (result != null) {
            checkIsStored(write.node, write.key, result);
        }
        int moment = journal.firstMomentOfEntry(write.key, version, write.start);
        acknowledgements.accept(write.node, write.key, Math.max(write.start, moment));
    }

    private void onRefused(Write write, Version expected, Versioned<Value> current) {
        onUnchanged(write, current);
        write.check(!Observer.versionOf(current).equals(expected), "S12", "is refused although %s matches", expected);
        if (current.present() && writeOf(current.value()).node != write.node) {
            world.reach(Situation.COMPARE_AND_SET_REFUSED_BY_OTHER_NODE);
        } else if (current.present() && expected.isAbsent() && current.value().write() == write.number - 1) {
            world.reach(Situation.COMPARE_AND_SET_REFUSED_BY_OWN_WRITE);
        }
    }

    private void onComputed(Write write, @Nullable Versioned<Value> result) {
        Run run = Objects.requireNonNull(write.lastRun);
        Value before = run.before();
        write.check(
                Objects.equals(run.after(), result == null ? null : result.value()),
                "S41",
                "does not return the result of its function");
        if (Objects.equals(before, run.after())) {
            onUnchanged(write, result);
        } else if (result != null) {
            onWritten(write, result);
        } else if (before != null) {
            world.reach(Situation.COMPUTED_REMOVAL);
            write.check(deletedValues.contains(before), "S41", "removes another value than its function has seen");
            onRemoved(write, Math.max(write.start, journal.momentOf(writeOf(before).stored)));
        }
    }

    /** A write that a failover has lost can be stored again, so a value can have several versions. */
    private void onThrown(Write write, Value seen) {
        world.reach(Situation.EXCEPTION_OF_FUNCTION);
        write.notApplied = true;
        write.check(!write.isStored(), "B7", "is stored, but throws");
        boolean wasStored = values.entrySet().stream()
                .anyMatch(stored ->
                        stored.getValue().equals(seen) && journal.hasHeld(write.key, stored.getKey(), write.start));
        write.check(wasStored, "S26", "throws because of the stale value of write %d", seen.write());
    }

    private void onFailed(Write write, @Nullable Throwable failure) {
        world.log.note(topic, write.node.name, "receives for write %d: %s", write.number, String.valueOf(failure));
        write.notApplied = failure instanceof NotAppliedException;
        write.check(write.notApplied || failure instanceof OutcomeUnknownException, "B51", "fails without an outcome");
        write.check(!write.notApplied || !write.isStored(), "B51", "is stored, but not applied");
    }

    // --- changes of the store ---------------------------------------------------------------------------------------

    private void onStored(Change change) {
        Value before = valueAt(change.previous());
        if (change.isTombstone()) {
            if (change.cause() == Change.Cause.DELETE && before != null) {
                deletedValues.add(before);
            }
            return;
        }
        if (Value.UNDECODABLE.equals(change.payload())) {
            return;
        }
        Value value = Value.writtenBy(change);
        values.put(change.version(), value);
        if (value.write() == 0) {
            return;
        }
        Write write = writeOf(value);
        write.check(!write.isStored(), "S13", "is stored twice");
        write.check(!write.notApplied, "B51", "is not applied, but stored");
        write.stored = change.version();
        checkCondition(write, change, value, before);
        if (before != null && before.write() > write.number && !write.ended) {
            write.check(writeOf(before).node != write.node, "S33", "was overtaken by write %d", before.write());
        }
    }

    private void checkCondition(Write write, Change change, Value value, @Nullable Value before) {
        if (value.updates() > 0) {
            write.check(value.updates() == (before == null ? 0 : before.updates()) + 1, "S1", "loses an update");
        }
        if (write.expected != null) {
            write.check(
                    change.previous().equals(write.expected),
                    write.expected.isAbsent() ? "S9" : "S8",
                    "expects %s, but replaces %s",
                    write.expected,
                    change.previous());
        }
        if (write.lastRun != null) {
            write.check(
                    Objects.equals(write.lastRun.before(), before),
                    "S41",
                    "replaces another value than its function has seen");
        }
    }

    private Write writeOf(Value value) {
        return writes.get((int) value.write() - 1);
    }

    /** Returns the value that a change has written, or {@code null} if it has written none. */
    @Nullable
    Value valueAt(Version version) {
        return values.get(version);
    }

    /** Checks that the store has held this value under this key and version. */
    void checkIsStored(SimulatedNode node, String key, Versioned<Value> read) {
        Change change = journal.find(read.version());
        if (read.present()
                && (change == null || !change.key().equals(key) || !read.value().equals(valueAt(read.version())))) {
            world.check(
                    false,
                    topic,
                    node.name,
                    "S36: the store has never held the value of '%s' at %s",
                    key,
                    read.version());
        }
    }

    void checkAllEnded() {
        writes.forEach(write -> write.check(write.ended || write.node.process.isDead(), "B51", "never ends"));
    }
}
