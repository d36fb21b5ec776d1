package io.distsync.soak;

import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.error.UndecodableStateException;
import io.distsync.lease.FencingToken;
import io.distsync.soak.EventCounts.Result;
import io.distsync.soak.Holders.Holder;
import io.distsync.version.Version;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The shared context of a run: the servers, the statistics and the expected state of the store. */
final class RunContext {

    /* Threads. All fields are thread-safe. */

    private final Plan plan;
    private final Servers servers;
    private final Violations violations = new Violations();
    private final EventCounts operations = new EventCounts();
    private final EventCounts faults = new EventCounts();
    private final EventCounts observations = new EventCounts();
    private final Map<String, ExpectedCount> sums = new ConcurrentHashMap<>();
    private final Map<String, Holders> holders = new ConcurrentHashMap<>();
    private final Map<String, AtomicReference<Version>> newest = new ConcurrentHashMap<>();

    RunContext(Plan plan, Servers servers) {
        this.plan = plan;
        this.servers = servers;
    }

    /** An action of a worker or a periodic task. */
    interface Action {
        void run() throws InterruptedException;
    }

    Plan plan() {
        return plan;
    }

    Servers servers() {
        return servers;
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

    /** Returns the counts of notifications and other observations. */
    EventCounts observations() {
        return observations;
    }

    /** Runs an action and counts its result. An unexpected exception is a violation. */
    Result act(String kind, Action action) throws InterruptedException {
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
    void count(String kind, String name, Action action) throws InterruptedException {
        ExpectedCount sum = sum(name);
        sum.begin();
        switch (act(kind, action)) {
            case DONE -> sum.acknowledge();
            case NOT_APPLIED -> sum.markNotApplied();
            case UNKNOWN -> {} // raises only the upper bound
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
