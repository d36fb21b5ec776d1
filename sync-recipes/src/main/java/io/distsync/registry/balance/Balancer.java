package io.distsync.registry.balance;

import io.distsync.internal.concurrent.Futures;
import io.distsync.internal.recipe.CallResults;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.balance.OutlierDetector.Ejected;
import io.distsync.time.TimeSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Distributes calls over the instances of one service. A {@link LoadBalancer strategy} chooses among the instances that
 * are up, have a positive weight and are not ejected. If all of them are ejected, the balancer ignores the ejections,
 * because the fault is then probably in the caller or the network. Instances that are down or draining never receive
 * calls.
 *
 * <p>This class is thread-safe. It performs no I/O and starts no threads.
 */
public final class Balancer {

    /*
     * Threads. The first caller that sees a changed instance list or ejection set builds the next view while the other
     * callers wait. A delayed thread may restore an older list for one call.
     */

    private final Supplier<? extends List<ServiceInstance>> instances;
    private final LoadBalancer strategy;
    private final JobCounts jobs;
    private final OutlierOptions options;
    private final OutlierDetector outliers;
    private volatile View view = new View(List.of(), Ejected.NONE, Candidates.of(List.of()));

    private Balancer(
            Supplier<? extends List<ServiceInstance>> instances,
            LoadBalancer strategy,
            OutlierOptions options,
            TimeSource time) {
        this.instances = instances;
        this.strategy = strategy;
        this.jobs = Objects.requireNonNullElseGet(strategy.jobCounts(), JobCounts::inProcess);
        this.options = options;
        this.outliers = new OutlierDetector(options, time);
    }

    /** Creates a balancer with {@link OutlierOptions#defaults()}. */
    public static Balancer of(Supplier<? extends List<ServiceInstance>> instances, LoadBalancer strategy) {
        return of(instances, strategy, OutlierOptions.defaults(), TimeSource.system());
    }

    /**
     * Creates a balancer.
     *
     * @param instances supplies the current instances from memory, for every choice. It must return the same immutable
     *     list until the instances change
     * @param strategy a strategy that no other balancer uses
     * @param time the clock for ejections
     */
    public static Balancer of(
            Supplier<? extends List<ServiceInstance>> instances,
            LoadBalancer strategy,
            OutlierOptions outliers,
            TimeSource time) {
        return new Balancer(instances, strategy, outliers, time);
    }

    /**
     * Returns the instance for the next call, or {@code null} if none is available. The balancer does not track the
     * call.
     */
    public @Nullable ServiceInstance choose() {
        return strategy.choose(candidates(), null);
    }

    /** Returns the instance for the next call with the given key, or {@code null} if none is available. */
    public @Nullable ServiceInstance choose(String key) {
        return strategy.choose(candidates(), key);
    }

    /** Begins a call. The result is empty if no instance is available. */
    public Optional<Attempt> begin() {
        return begun(choose());
    }

    /** Begins a call with the given key. The result is empty if no instance is available. */
    public Optional<Attempt> begin(String key) {
        return begun(choose(key));
    }

    private Optional<Attempt> begun(@Nullable ServiceInstance instance) {
        return Optional.ofNullable(instance).map(chosen -> new Attempt(chosen, jobs.begin(chosen), outliers));
    }

    /**
     * Runs a call on this thread, counts it as a job, and records its outcome (see {@link
     * OutlierOptions#withFailures}). A call that returns a {@link CompletionStage} ends with that stage. The balancer does not retry.
     *
     * @throws NoInstanceException if no instance is available; the call did not run
     * @throws E if the call throws
     */
    public <T extends @Nullable Object, E extends Exception> T call(Call<T, E> call) throws E {
        return runAndRecord(begin(), call);
    }

    /** Works like {@link #call(Call)}, with a key for strategies that use one. */
    public <T extends @Nullable Object, E extends Exception> T call(String key, Call<T, E> call) throws E {
        return runAndRecord(begin(key), call);
    }

    private <T extends @Nullable Object, E extends Exception> T runAndRecord(Optional<Attempt> begun, Call<T, E> call)
            throws E {
        Attempt attempt = begun.orElseThrow(() -> new NoInstanceException("no instance takes calls"));
        try {
            T result = call.to(attempt.instance());
            if (CallResults.isStage(result, "Balancer.call") && result instanceof CompletionStage<?> stage) {
                stage.whenComplete((value, failure) -> end(attempt, failure == null ? null : Futures.unwrap(failure)));
            } else {
                attempt.succeeded();
            }
            return result;
        } catch (Throwable e) {
            end(attempt, e);
            throw e;
        }
    }

    private void end(Attempt attempt, @Nullable Throwable thrown) {
        if (thrown != null && isFailure(thrown)) {
            attempt.failed();
        } else {
            attempt.succeeded();
        }
    }

    private boolean isFailure(Throwable thrown) {
        try {
            return options.isFailure(thrown);
        } catch (Throwable e) {
            if (e != thrown) {
                thrown.addSuppressed(e);
            }
            return true;
        }
    }

    /** Returns the current ejections. */
    public List<Ejection> ejections() {
        return outliers.ejections();
    }

    /** Returns the job counts of the instances. */
    public JobCounts jobCounts() {
        return jobs;
    }

    private Candidates candidates() {
        List<ServiceInstance> present = instances.get();
        Ejected ejected = outliers.ejected();
        View last = view;
        return last.isOf(present, ejected) ? last.candidates : rebuild(present);
    }

    private synchronized Candidates rebuild(List<ServiceInstance> present) {
        if (view.instances != present) {
            outliers.setInstances(present);
        }
        Ejected ejected = outliers.ejected();
        if (!view.isOf(present, ejected)) {
            view = new View(present, ejected, Candidates.of(present).without(ejected.ids()));
        }
        return view.candidates;
    }

    /** A call to an instance. */
    @FunctionalInterface
    public interface Call<T extends @Nullable Object, E extends Exception> {

        /** Calls the instance that the balancer has chosen, and returns the result. */
        T to(ServiceInstance instance) throws E;
    }

    /** The candidates and their two inputs, which are compared by identity. */
    private record View(List<ServiceInstance> instances, Ejected ejected, Candidates candidates) {

        private boolean isOf(List<ServiceInstance> otherInstances, Ejected otherEjected) {
            return instances == otherInstances && ejected == otherEjected;
        }
    }
}
