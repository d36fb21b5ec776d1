package io.distsync.boot.internal.cloud;

import io.distsync.boot.SyncOwnRegistration;
import io.distsync.registry.InstanceStatus;
import io.distsync.registry.RegistrationStatus;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/**
 * Exposes the status of the application's registration to Spring Cloud. The application lifecycle creates and removes
 * the registration, so {@code register} only sets the status to {@code UP}, and {@code deregister} sets it to {@code
 * DRAINING}.
 */
final class SyncServiceRegistry implements ServiceRegistry<CloudRegistration> {

    private final SyncOwnRegistration ownRegistration;

    SyncServiceRegistry(SyncOwnRegistration ownRegistration) {
        this.ownRegistration = ownRegistration;
    }

    @Override
    public void register(@Nullable CloudRegistration registration) {
        updateStatus(InstanceStatus.UP);
    }

    @Override
    public void deregister(@Nullable CloudRegistration registration) {
        updateStatus(InstanceStatus.DRAINING);
    }

    /**
     * Sets the status.
     *
     * @param status {@code UP}, {@code DOWN}, {@code DRAINING} or its alias {@code OUT_OF_SERVICE}, case-insensitive
     * @throws IllegalArgumentException if the status is unknown
     */
    @Override
    public void setStatus(CloudRegistration registration, String status) {
        String name = status.toUpperCase(Locale.ROOT);
        updateStatus(name.equals("OUT_OF_SERVICE") ? InstanceStatus.DRAINING : InstanceStatus.valueOf(name));
    }

    private void updateStatus(InstanceStatus status) {
        RegistrationStatus unused = ownRegistration.current().update(instance -> instance.withStatus(status));
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"
    }) // The interface leaves the type to the implementation, which returns a String.
    public <T> T getStatus(CloudRegistration registration) {
        return (T) ownRegistration.current().instance().status().name();
    }

    @Override
    public void close() {}
}
