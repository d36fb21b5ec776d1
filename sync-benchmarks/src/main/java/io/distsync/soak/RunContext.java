package io.distsync.soak;

import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.error.SyncException;
import io.distsync.error.UndecodableStateException;
import io.distsync.lease.FencingToken;
import io.distsync.soak.EventCounts.Result;
import io.distsync.soak.Holders.Holder;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The shared context of a run: the servers, the statistics and the expected state of the store. */
final class RunContext {

    /* Threads. All fields are thread-safe. */

    /** Longer than any fault plus the expiry of all leases after the fault. */
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Plan plan;
    private final Store store;
    private final Violations violations = new Violations();
    private final EventCounts operations = new EventCounts();
    private final EventCounts faults = new EventCounts();
    private final EventCounts procedures = new EventCounts();
    private final EventCounts observations = new EventCounts();
    private final Map<String, ExpectedCount> sums = new ConcurrentHashMap<>();
    private final Map<String, Holders> holders = new ConcurrentHashMap<>();
    private final Map<String, AtomicReference<Version>> newest = new ConcurrentHashMap<>();
    private final AtomicLongArray table = new AtomicLongArray(CacheRecipe.ROWS);
    private final Progress dueTimes = new Progress(violations, "The job", false);
    private final Progress handledEvents = new Progress(violations, "The handler of", true);
    private final BasketVerifier baskets = new BasketVerifier(violations);
    private final Set<ExpiryVerifier> expiryVerifiers = ConcurrentHashMap.newKeySet();

    RunContext(Plan plan, Store store) {
        this.plan = plan;
        this.store = store;
    }

    /** An action of a worker or a periodic task. */
    interface Step {
        void run() throws InterruptedException;
    }

    Plan plan() {
        return plan;
    }

    Store store() {
        return store;
    }

    Violations violations() {
        return violations;
    }

    EventCounts operations() {
        return operations;
    }

    EventCounts faults() {
        return faults;
    }

    EventCounts procedures() {
        return procedures;
    }

    /** Returns the versions of the rows behind the cache. */
    AtomicLongArray table() {
        return table;
    }

    BasketVerifier baskets() {
        return baskets;
    }

    /** Returns the listeners of the running nodes for expiring entries. */
    Set<ExpiryVerifier> expiryVerifiers() {
        return expiryVerifiers;
    }

    Progress dueTimes() {
        return dueTimes;
    }

    Progress handledEvents() {
        return handledEvents;
    }

    /** Returns the counts of notifications and other observations. */
    EventCounts observations() {
        return observations;
    }

    /** Runs an action and counts its result. An unexpected exception is a violation. */
    Result act(String kind, Step action) throws InterruptedException {
        Result result;
        try {
            action.run();
            result = Result.DONE;
        } catch (RejectedException | UndecodableStateException e) {
            violations.report(kind, e);
            result = Result.NOT_APPLIED;
        } catch (NotAppliedException e) {
            result = Result.NOT_APPLIED;
        } catch (OutcomeUnknownException e) {
            result = Result.UNKNOWN;
        } catch (RuntimeException | Error e) {
            violations.report(kind, e);
            result = Result.UNKNOWN;
        }
        operations.add(kind, result);
        return result;
    }

    /** Runs an increment and updates the expected range of the counter. */
    Result count(String kind, String name, Step increment) throws InterruptedException {
        ExpectedCount sum = sum(name);
        sum.begin();
        Result result = act(kind, increment);
        sum.end(result);
        return result;
    }

    /** Runs an increment that returns {@code false} after a conflict. */
    void countIf(String kind, String name, BooleanSupplier increment) throws InterruptedException {
        ExpectedCount sum = sum(name);
        sum.begin();
        AtomicBoolean conflict = new AtomicBoolean();
        Result result = act(kind, () -> conflict.set(!increment.getAsBoolean()));
        sum.end(conflict.get() ? Result.NOT_APPLIED : result);
    }

    /** Waits until the condition holds, and reports a violation after {@link #TIMEOUT}. A failed request counts as false. */
    void eventually(String what, BooleanSupplier condition) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        String failure = "";
        while (!violations.hasAny()) {
            try {
                if (condition.getAsBoolean()) {
                    return;
                }
            } catch (SyncException e) {
                failure = "; last failure: " + e;
            }
            if (System.nanoTime() - end > 0) {
                violations.report("Condition not met within " + TIMEOUT + ": " + what + failure);
            }
            pause(PAUSE);
        }
    }

    /** Repeats a request until it succeeds. */
    void repeat(String what, Runnable request) {
        eventually(what, () -> {
            request.run();
            return true;
        });
    }

    static void pause(Duration duration) {
        long end = System.nanoTime() + duration.toNanos();
        for (long left = duration.toNanos(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
            if (Thread.currentThread().isInterrupted()) {
                return;
            }
        }
    }

    ExpectedCount sum(String name) {
        return sums.computeIfAbsent(name, ExpectedCount::new);
    }

    Holders holders(String name, int limit) {
        return holders.computeIfAbsent(name, key -> new Holders(key, limit));
    }

    /** Records an acquisition and reports any violation. */
    Holder enter(Holders of, Holder holder, @Nullable FencingToken token) {
        String violation = of.enter(holder, token);
        if (violation != null) {
            violations.report(violation);
        }
        return holder;
    }

    /** Returns the newest version of a topic that the store has returned to any worker. */
    Version newest(String topic) {
        return Objects.requireNonNull(known(topic).get());
    }

    /**
     * Records a version from the store and verifies that the topic did not go back.
     *
     * @param knownBefore the newest version known before the request
     */
    void recordVersion(String topic, Version knownBefore, Version version) {
        if (knownBefore.isNewerThan(version)) {
            violations.report("topic '" + topic + "' was at " + knownBefore + ", and is at " + version + " afterwards");
        }
        known(topic).accumulateAndGet(version, (one, other) -> other.isNewerThan(one) ? other : one);
    }

    private AtomicReference<Version> known(String topic) {
        return newest.computeIfAbsent(topic, key -> new AtomicReference<>(Version.ABSENT));
    }
}
