package io.distsync.boot.internal.cloud;

import io.distsync.boot.internal.AbstractLifecycle;
import io.distsync.boot.internal.registry.RegistrationParticipant;
import io.distsync.registry.ServiceInstance;
import java.util.function.Consumer;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.core.GenericTypeResolver;

/**
 * Publishes Spring Cloud's registration events and calls the {@link RegistrationLifecycle} beans in the same order as
 * {@code AbstractAutoServiceRegistration}. That class is not reused, because it requires a web server on the class
 * path.
 */
final class CloudAutoRegistration extends AbstractLifecycle
        implements AutoServiceRegistration, RegistrationParticipant {

    /** Starts after the application has registered and before it joins elections. */
    private static final int PHASE = DEFAULT_PHASE - 384;

    private final CloudRegistration registration;
    private final ObjectProvider<RegistrationLifecycle<?>> lifecycles;
    private final ApplicationEventPublisher events;

    CloudAutoRegistration(
            CloudRegistration registration,
            ObjectProvider<RegistrationLifecycle<?>> lifecycles,
            ApplicationEventPublisher events) {
        super(PHASE);
        this.registration = registration;
        this.lifecycles = lifecycles;
        this.events = events;
    }

    @Override
    public void register(ServiceInstance instance, Consumer<ServiceInstance> register) {
        registration.prepare(instance);
        events.publishEvent(new InstancePreRegisteredEvent(this, registration));
        forEachLifecycle(each -> each.postProcessBeforeStartRegister(registration));
        register.accept(registration.prepared());
        registration.registered();
        forEachLifecycle(each -> each.postProcessAfterStartRegister(registration));
        events.publishEvent(new InstanceRegisteredEvent<>(this, registration));
        setRunning(true);
    }

    @Override
    public void drain(Runnable drain) {
        try {
            forEachLifecycle(each -> each.postProcessBeforeStopRegister(registration));
        } finally {
            drain.run();
        }
        forEachLifecycle(each -> each.postProcessAfterStopRegister(registration));
    }

    private void forEachLifecycle(Consumer<RegistrationLifecycle<CloudRegistration>> step) {
        lifecycles
                .orderedStream()
                .filter(CloudAutoRegistration::supportsCloudRegistration)
                .forEach(each -> {
                    @SuppressWarnings("unchecked") // The filter has checked the type argument.
                    RegistrationLifecycle<CloudRegistration> lifecycle =
                            (RegistrationLifecycle<CloudRegistration>) each;
                    step.accept(lifecycle);
                });
    }

    /** Returns {@code false} for a bean that handles only the registration type of another library. */
    private static boolean supportsCloudRegistration(RegistrationLifecycle<?> lifecycle) {
        Class<?> type = GenericTypeResolver.resolveTypeArgument(lifecycle.getClass(), RegistrationLifecycle.class);
        return type == null || type.isAssignableFrom(CloudRegistration.class);
    }

    /**
     * Publishes the event if the application defines its own {@code SyncOwnRegistration}, which never calls {@link
     * #register}.
     */
    @Override
    public void start() {
        events.publishEvent(new InstanceRegisteredEvent<>(this, registration));
        setRunning(true);
    }
}
