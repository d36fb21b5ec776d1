package io.distsync.registry;

import io.distsync.SyncMap;
import io.distsync.backend.Subscription;
import io.distsync.error.RejectedException;
import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.internal.recipe.RecipeRuntime;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The registration of one instance. It renews its lease, and registers the instance again if the entry is lost.
 * Thread-safe.
 *
 * <p>The registration keeps the desired instance in memory and writes it as soon as possible. An update therefore never
 * fails because the store is unavailable.
 */
public final class Registration implements AutoCloseable {

    private final Registrant registrant;
    private final RecipeRuntime runtime;

    Registration(
            RecipeRuntime runtime, SyncMap<StoredInstance> map, ServiceInstance instance, RegistrationOptions options) {
        this.runtime = runtime;
        registrant = new Registrant(runtime, map, instance, options);
    }

    /** Returns the instance as the store has it or will have it. While it is not ready or its health checks fail, DOWN replaces UP. */
    public ServiceInstance instance() {
        return registrant.instance();
    }

    /** Returns the current status. */
    public RegistrationStatus status() {
        return registrant.status();
    }

    /**
     * Registers a listener that receives the current status and then each new status. Calls run on callback threads and
     * never overlap. Changes during a call are coalesced into one further call.
     */
    public Subscription onStatus(Consumer<RegistrationStatus> listener) {
        return registrant.onStatus(Objects.requireNonNull(listener, "listener"));
    }

    /**
     * Updates the instance, for example its weight, metadata or status. Waits until the store has applied the update or
     * the attempt has failed. After a failed attempt, retries continue in the background.
     *
     * @param update a pure function, which may run more than once and must not change the service or the id
     * @return {@link RegistrationStatus#REGISTERED} if the store has the update, or {@link RegistrationStatus#RETRYING}
     *     if it will be written later. Any other status means that the registration has ended and writes nothing
     * @throws IllegalArgumentException if the result has another service or id, too much metadata, or a host that is
     *     invalid for the health check; the update is not applied
     * @throws RejectedException if the store rejects the update; it is not applied
     * @throws io.distsync.error.OutcomeUnknownException if the thread is interrupted; the interrupt flag stays set and
     *     the update is still written
     * @throws io.distsync.error.ServiceClosedException if the registry or the service is closed
     */
    public RegistrationStatus update(UnaryOperator<ServiceInstance> update) {
        return SyncRegistry.await(
                updateAsync(update),
                () -> {},
                "the update of instance '" + instance().id() + "'");
    }

    /** Performs {@link #update} asynchronously. The future completes on a callback thread. */
    public CompletableFuture<RegistrationStatus> updateAsync(UnaryOperator<ServiceInstance> update) {
        return registrant.update(update);
    }

    /**
     * Sets the status to {@link InstanceStatus#DRAINING}, so the instance receives no new calls. Returns and throws
     * like {@link #update}. The registration must still be closed.
     */
    public RegistrationStatus drain() {
        return update(instance -> instance.withStatus(InstanceStatus.DRAINING));
    }

    /**
     * Deregisters the instance and waits at most five seconds for the store. Never throws. If the store is unreachable,
     * the instance stays listed until its lease expires.
     */
    @Override
    public void close() {
        CloseAwaiter.await(closeAsync());
    }

    /** Performs {@link #close} asynchronously. The future completes on a callback thread and never fails. */
    public CompletableFuture<Void> closeAsync() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        registrant.close();
        var unused = whenEnded().thenRun(() -> runtime.callbacks().execute(() -> closed.complete(null)));
        return closed;
    }

    @Override
    public String toString() {
        return "registration of '" + instance().id() + "' for service '"
                + instance().service() + "', " + status();
    }

    // The registry uses the following methods.

    /** Starts the registration and returns its status after the first attempt. */
    CompletableFuture<RegistrationStatus> start() {
        return registrant.start();
    }

    /** Closes a registration whose caller has stopped waiting. */
    void withdraw() {
        registrant.close();
    }

    /** Returns a future that completes on any thread when the registration has ended and has no write left. */
    CompletableFuture<Void> whenEnded() {
        return registrant.whenEnded();
    }

    /** Returns how long the entry stays valid without a heartbeat, or zero if it is not valid. Visible for tests. */
    Duration remaining() {
        return registrant.remaining();
    }
}
