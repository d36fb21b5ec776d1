package io.distsync.boot.internal.cloud;

import io.distsync.boot.SyncOwnRegistration;
import io.distsync.registry.ServiceInstance;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.Registration;

/**
 * Adapts the application's registration to Spring Cloud. It is available after the web server has started. Its metadata
 * can be changed before and after the instance is registered.
 */
final class CloudRegistration implements Registration {

    private final SyncOwnRegistration ownRegistration;

    /** The instance that is about to be registered; {@code null} at any other time. */
    private final AtomicReference<@Nullable ServiceInstance> prepared = new AtomicReference<>();

    private final Map<String, String> metadata =
            new CloudMetadata(() -> snapshot().metadata(), this::updateMetadata);

    CloudRegistration(SyncOwnRegistration ownRegistration) {
        this.ownRegistration = ownRegistration;
    }

    /** Sets the instance that is about to be registered. */
    void prepare(ServiceInstance instance) {
        prepared.set(instance);
    }

    /** Returns the prepared instance with all changes that were made to it. */
    ServiceInstance prepared() {
        return Objects.requireNonNull(prepared.get());
    }

    /** Ends the preparation. Later changes are written to the registry. */
    void registered() {
        prepared.set(null);
    }

    private CloudInstance snapshot() {
        ServiceInstance next = prepared.get();
        return CloudInstance.of(next == null ? ownRegistration.current().instance() : next);
    }

    private void updateMetadata(Consumer<Map<String, String>> change) {
        UnaryOperator<ServiceInstance> update = instance -> {
            Map<String, String> changed =
                    new LinkedHashMap<>(CloudInstance.of(instance).metadata());
            change.accept(changed);
            return CloudInstance.withMetadata(instance, changed);
        };
        if (prepared.updateAndGet(next -> next == null ? null : update.apply(next)) == null) {
            var unused = ownRegistration.current().updateAsync(update);
        }
    }

    @Override
    public String getInstanceId() {
        return snapshot().getInstanceId();
    }

    @Override
    public String getServiceId() {
        return snapshot().getServiceId();
    }

    @Override
    public String getHost() {
        return snapshot().getHost();
    }

    @Override
    public int getPort() {
        return snapshot().getPort();
    }

    @Override
    public boolean isSecure() {
        return snapshot().isSecure();
    }

    @Override
    public URI getUri() {
        return snapshot().getUri();
    }

    @Override
    public Map<String, String> getMetadata() {
        return metadata;
    }

    @Override
    public String getScheme() {
        return snapshot().getScheme();
    }
}
