package io.distsync.simulation;

import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Compares the outcomes that the callers of one topic receive with the changes that the store makes. */
final class WriteLedger {

    private static final class Write {

        final SimulatedNode node;
        final String key;
        Version stored = Version.ABSENT;
        boolean ended;
        boolean notApplied;

        Write(SimulatedNode node, String key) {
            this.node = node;
            this.key = key;
        }
    }

    private final Simulation world;
    private final String topic;
    private final Journal journal;

    /** The writes by their number minus one. */
    private final List<Write> writes = new ArrayList<>();

    private final Map<Version, Value> values = new HashMap<>();
    private boolean expectsSuccess;

    WriteLedger(Simulation world, String topic) {
        this.world = world;
        this.topic = topic;
        this.journal = world.store.journal(topic);
        journal.observe(this::onStored);
    }

    void expectSuccess() {
        expectsSuccess = true;
    }

    /** Passes the next number to a call, which stores it in {@link Value#write}. The result is {@code null} after a failure. */
    CompletableFuture<@Nullable Versioned<Value>> write(
            SimulatedNode node, String key, LongFunction<CompletableFuture<Versioned<Value>>> call) {
        Write write = new Write(node, key);
        writes.add(write);
        long number = writes.size();
        boolean mustSucceed = expectsSuccess;
        world.log.note(topic, node.name, "starts write %d to '%s'", number, key);
        CompletableFuture<@Nullable Versioned<Value>> outcome = new CompletableFuture<>();
        var unused = call.apply(number).whenComplete((result, failure) -> {
            write.ended = true;
            if (failure == null) {
                onAcknowledged(write, number, result);
            } else {
                onFailed(write, number, failure instanceof CompletionException ? failure.getCause() : failure);
                check(!mustSucceed, node, "S38: write %d fails on a healthy store", number);
            }
            outcome.complete(result);
        });
        return outcome;
    }

    private void onAcknowledged(Write write, long number, Versioned<Value> result) {
        world.log.note(topic, write.node.name, "receives %s for write %d", result.version(), number);
        check(result.value().write() == number, write.node, "S25: write %d returns the value of another", number);
        checkIsStored(write.node, write.key, result);
    }

    private void onFailed(Write write, long number, @Nullable Throwable failure) {
        world.log.note(topic, write.node.name, "receives for write %d: %s", number, String.valueOf(failure));
        write.notApplied = failure instanceof NotAppliedException;
        check(
                write.notApplied || failure instanceof OutcomeUnknownException,
                write.node,
                "B51: the failure of write %d states no outcome",
                number);
        check(!write.notApplied || !isStored(write), write.node, "B51: write %d is stored, but not applied", number);
    }

    private void onStored(Change change) {
        if (change.isTombstone()) {
            return;
        }
        Value value = Value.writtenBy(change);
        values.put(change.version(), value);
        long number = value.write();
        Write write = writes.get((int) number - 1);
        check(!isStored(write), write.node, "S13: write %d is stored twice", number);
        check(!write.notApplied, write.node, "B51: write %d is not applied, but stored", number);
        write.stored = change.version();

        Value before = values.getOrDefault(change.previous(), Value.INITIAL);
        if (value.updates() > 0) {
            check(value.updates() == before.updates() + 1, write.node, "S1: write %d loses an update", number);
        }
        if (before.write() > number && !write.ended) {
            Write later = writes.get((int) before.write() - 1);
            check(later.node != write.node, write.node, "S33: write %d has overtaken write %d", before.write(), number);
        }
    }

    private boolean isStored(Write write) {
        return !write.stored.isAbsent() && !journal.isLost(write.stored);
    }

    /** Checks that the store has held this value under this key and version. */
    void checkIsStored(SimulatedNode node, String key, Versioned<Value> read) {
        Change change = journal.find(read.version());
        check(
                !read.present()
                        || (change != null
                                && change.key().equals(key)
                                && read.value().equals(values.get(read.version()))),
                node,
                "S36: the store has never held the value of '%s' at %s",
                key,
                read.version());
    }

    /** Checks that a view shows an acknowledged write of its node, or a later change of that key. */
    void checkShowsOwnWrite(SimulatedNode node, String key, Version written, @Nullable Versioned<Value> shown) {
        if (journal.isLost(written)) {
            return;
        }
        boolean visible = (shown != null && shown.present())
                ? !written.isNewerThan(shown.version())
                : journal.after(written).stream()
                        .anyMatch(later -> later.isTombstone() && later.key().equals(key));
        check(
                visible || world.store.hasLostCommitsSince(written),
                node,
                "a view hides the acknowledged write of '%s' at %s",
                key,
                written);
    }

    void checkAllEnded() {
        for (int i = 0; i < writes.size(); i++) {
            Write write = writes.get(i);
            check(write.ended || write.node.process.isDead(), write.node, "B51: write %d never ends", i + 1);
        }
    }

    private void check(boolean holds, SimulatedNode node, String problem, Object... arguments) {
        world.check(holds, topic, node.name, problem, arguments);
    }
}
