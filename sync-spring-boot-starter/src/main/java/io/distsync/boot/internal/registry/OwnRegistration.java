package io.distsync.boot.internal.registry;

import io.distsync.boot.SyncOwnRegistration;
import io.distsync.boot.internal.AbstractLifecycle;
import io.distsync.internal.concurrent.EventLoops;
import io.distsync.internal.concurrent.ShutdownDeadline;
import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.registry.Registration;
import io.distsync.registry.RegistrationStatus;
import io.distsync.registry.ServiceInstance;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;

/**
 * Keeps the application registered while its context runs.
 *
 * <p>This bean starts after the web server, when the port is known. At shutdown, it drains the instance before the web
 * server's graceful shutdown (phase {@code DEFAULT_PHASE - 1024}) starts to reject requests. It removes the instance on
 * bean destruction, after the last request and before the registry and the service close.
 */
public final class OwnRegistration extends AbstractLifecycle implements SyncOwnRegistration, DisposableBean {

    /* Threads. The container never calls start and stop concurrently. Other threads only read. */

    static final int PHASE = DEFAULT_PHASE - 512;

    private final Supplier<ServiceInstance> instance;
    private final Function<ServiceInstance, Registration> register;
    private final Supplier<RegistrationParticipant> participant;
    private volatile @Nullable Registration registration;

    /**
     * Creates the lifecycle bean.
     *
     * @param instance describes the application; called after the web server has started
     * @param participant resolved lazily, because the participant may depend on this bean
     */
    public OwnRegistration(
            Supplier<ServiceInstance> instance,
            Function<ServiceInstance, Registration> register,
            Supplier<RegistrationParticipant> participant) {
        super(PHASE);
        this.instance = instance;
        this.register = register;
        this.participant = participant;
    }

    @Override
    public Registration current() {
        Registration existing = registration;
        if (existing == null) {
            throw new IllegalStateException("the application is not registered until its web server has started");
        }
        return existing;
    }

    @Override
    public void start() {
        destroy(); // Close the registration from before a restart, because the port may have changed.
        participant.get().register(instance.get(), described -> registration = register.apply(described));
        setRunning(true);
        onReadinessChange(); // It may have changed during the registration.
    }

    /** Writes the instance again if its status differs. Waits briefly, so that an application is usually listed once it is ready. */
    public void onReadinessChange() {
        Registration existing = registration;
        if (isRunning() && existing != null) {
            CompletableFuture<?> written =
                    existing.updateAsync(UnaryOperator.identity()).exceptionally(failure -> null);
            if (EventLoops.mayBlock() && existing.status() == RegistrationStatus.REGISTERED) {
                CloseAwaiter.await(written, Duration.ofSeconds(1));
            }
        }
    }

    @Override
    public void stop() {
        setRunning(false);
        participant.get().drain(() -> ShutdownDeadline.callStore(current()::drain));
    }

    @Override
    public void destroy() {
        Registration existing = registration;
        if (existing != null) {
            existing.close();
        }
    }
}
