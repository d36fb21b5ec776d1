package io.distsync.backend.faults;

import static io.distsync.backend.faults.FaultRun.LEDGER;
import static io.distsync.backend.faults.FaultRun.MIXED;

import io.distsync.CasResult;
import io.distsync.Versioned;
import io.distsync.backend.faults.FaultRun.Addition;
import io.distsync.backend.faults.LedgerModel.Input;
import io.distsync.backend.faults.LedgerModel.Output;
import io.distsync.backend.faults.LedgerModel.Stored;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.SyncException;
import io.distsync.testsupport.history.Operation;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/** A worker that makes random calls on one node, one at a time, until its {@link FaultRun} stops. */
final class Worker implements Runnable {

    /** Makes the updates of different nodes overlap on a fast machine too, so that the nodes take turns. */
    private static final long FUNCTION_NANOS = Duration.ofMillis(1).toNanos();

    private final FaultRun run;
    private final Node node;
    private final int number;
    private final String name;
    private final Random random;
    private final Map<String, Version> seen = new LinkedHashMap<>();
    private int written;

    Worker(FaultRun run, Node node, int number, Random random) {
        this.run = run;
        this.node = node;
        this.number = number;
        this.name = "w" + number;
        this.random = random;
    }

    @Override
    public void run() {
        while (run.isRunning()) {
            run.acquirePermit();
            int roll = random.nextInt(10);
            if (roll < 3) {
                call(LEDGER, new Input.Update(name, nextId()));
            } else if (roll < 5) {
                add();
            } else {
                String topic = MIXED.get(random.nextInt(MIXED.size()));
                call(topic, choose(topic));
            }
        }
    }

    private String nextId() {
        written++;
        return name + ":" + written;
    }

    private Input choose(String topic) {
        int roll = random.nextInt(20);
        if (roll < 7) {
            return new Input.Update(name, nextId());
        }
        if (roll < 11) {
            return new Input.Read();
        }
        if (roll < 15) {
            return new Input.CompareAndSet(seen(topic).revision(), nextId());
        }
        return roll < 18 ? new Input.Send(nextId()) : new Input.Delete();
    }

    private Version seen(String topic) {
        return seen.getOrDefault(topic, Version.ABSENT);
    }

    private void call(String topic, Input input) {
        long start = System.nanoTime();
        long called = run.nextTimestamp();
        Output output = null;
        Version version = null;
        Throwable failure = null;
        try {
            if (input instanceof Input.Update update) {
                Versioned<Ledger> after = node.service().optimisticUpdate(topic, state -> {
                    LockSupport.parkNanos(FUNCTION_NANOS);
                    return state.plus(update.worker(), update.id());
                });
                version = after.version();
                output = stored(topic, after);
            } else if (input instanceof Input.Send send) {
                Versioned<Ledger> after = node.service().send(topic, new Ledger(send.id(), Map.of()));
                version = after.version();
                output = stored(topic, after);
            } else if (input instanceof Input.CompareAndSet compare) {
                CasResult<Ledger> result =
                        node.service().compareAndSet(topic, seen(topic), new Ledger(compare.id(), Map.of()));
                version = result.isCommitted() ? result.current().version() : null;
                Stored current = stored(topic, result.current());
                output = result.isCommitted() ? current : new LedgerModel.Rejected(current);
            } else if (input instanceof Input.Delete) {
                output = new LedgerModel.Deleted(node.service().delete(topic));
                seen.put(topic, Version.ABSENT);
            } else {
                output = read(topic);
            }
        } catch (SyncException e) {
            failure = e;
        }
        Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
        long returned = run.nextTimestamp();
        Operation<Input, Output> operation = output == null
                ? Operation.unanswered(number, input, called)
                : Operation.answered(number, input, output, called, returned);
        run.record(new Call(topic, name, operation, version, elapsed, failure));
        if (version != null) {
            node.countAcknowledged();
        }
    }

    private Stored read(String topic) {
        if (random.nextBoolean()) {
            return stored(topic, node.service().optimisticUpdate(topic, state -> state));
        }
        return node.service()
                .fetchLatest(topic)
                .map(state -> stored(topic, state))
                .orElse(Stored.ABSENT);
    }

    private Stored stored(String topic, Versioned<Ledger> state) {
        if (!state.present()) {
            seen.put(topic, Version.ABSENT);
            return Stored.ABSENT;
        }
        seen.put(topic, state.version());
        return new Stored(true, state.version().revision(), state.value());
    }

    private void add() {
        long start = System.nanoTime();
        Long sum = null;
        Version version = null;
        Throwable failure = null;
        try {
            Versioned<Long> after = node.service().incrementSum(name);
            sum = after.value();
            version = after.version();
            node.countAcknowledged();
        } catch (NotAppliedException | OutcomeUnknownException e) {
            failure = e;
        }
        run.record(new Addition(name, sum, version, Duration.ofNanos(System.nanoTime() - start), failure));
    }
}
