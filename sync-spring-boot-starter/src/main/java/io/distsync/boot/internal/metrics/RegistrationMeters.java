package io.distsync.boot.internal.metrics;

import io.distsync.registry.RegistrationStatus;
import io.distsync.registry.SyncRegistry;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;

/** Reports the number of registrations of this node by status. */
public final class RegistrationMeters implements MeterBinder {

    private final ObjectProvider<SyncRegistry> registries;

    public RegistrationMeters(ObjectProvider<SyncRegistry> registries) {
        this.registries = registries;
    }

    @Override
    public void bindTo(MeterRegistry meters) {
        for (RegistrationStatus status : List.of(RegistrationStatus.REGISTERED, RegistrationStatus.RETRYING)) {
            SyncMeter.REGISTRATIONS
                    .gauge(this, it -> it.countRegistrations(status))
                    .tags(Tags.of(SyncTag.REGISTRATION_STATUS.of(status)))
                    .register(meters);
        }
    }

    private long countRegistrations(RegistrationStatus status) {
        return registries.stream()
                .flatMap(registry -> registry.registrations().stream())
                .filter(registration -> registration.status() == status)
                .count();
    }
}
