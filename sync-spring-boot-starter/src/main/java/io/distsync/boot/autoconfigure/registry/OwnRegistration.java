package io.distsync.boot.autoconfigure.registry;

import io.distsync.boot.SyncOwnRegistration;
import io.distsync.internal.concurrent.ShutdownDeadline;
import io.distsync.registry.InstanceStatus;
import io.distsync.registry.Registration;
import io.distsync.registry.ServiceInstance;
import io.distsync.time.Scheduler;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.SmartLifecycle;

/**
 * Keeps the application registered while its context runs.
 *
 * <p>This bean starts after the web server, when the port is known. At shutdown, it drains the instance before the web
 * server's graceful shutdown (phase {@code DEFAULT_PHASE - 1024}) starts to reject requests. It removes the instance on
 * bean destruction, after the last request and before the registry and the service close.
 */
final class OwnRegistration implements SyncOwnRegistration, SmartLifecycle, DisposableBean {

    /* Threads. The container never calls start and stop concurrently. Other threads only read. */

    static final int PHASE = SmartLifecycle.DEFAULT_PHASE - 512;

    private final Supplier<ServiceInstance> instance;
    private final Function<ServiceInstance, Registration> register;
    private final Supplier<RegistrationParticipant> participant;
    private final @Nullable ApplicationAvailability availability;
    private volatile @Nullable Registration registration;
    private volatile boolean running;
    private @Nullable UnreadyInstanceWatch watch;

    /**
     * Creates the lifecycle bean.
     *
     * @param instance describes the application; called after the web server has started
     * @param participant resolved lazily, because the participant may depend on this bean
     * @param availability the readiness to compare with the registered status, or {@code null} if a health check sets that status
     */
    OwnRegistration(
            Supplier<ServiceInstance> instance,
            Function<ServiceInstance, Registration> register,
            Supplier<RegistrationParticipant> participant,
            @Nullable ApplicationAvailability availability) {
        this.instance = instance;
        this.register = register;
        this.participant = participant;
        this.availability = availability;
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
        running = true;
        if (availability != null) {
            watch = new UnreadyInstanceWatch(
                    () -> isUp() && availability.getReadinessState() == ReadinessState.REFUSING_TRAFFIC,
                    Scheduler.threaded("distsync-readiness-watch"));
            watch.start();
        }
    }

    private boolean isUp() {
        return running && current().instance().status() == InstanceStatus.UP;
    }

    @Override
    public void stop() {
        running = false;
        participant.get().drain(() -> ShutdownDeadline.callStore(current()::drain));
    }

    @Override
    public void destroy() {
        if (watch != null) {
            watch.close();
        }
        Registration existing = registration;
        if (existing != null) {
            existing.close();
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
