package io.distsync.boot.internal.registry;

import io.distsync.registry.ServiceInstance;
import java.util.function.Consumer;

/** Runs code before and after the application registers itself, and before and after it drains. */
public interface RegistrationParticipant {

    /** Registers and drains without additional steps. */
    RegistrationParticipant NONE = new RegistrationParticipant() {

        @Override
        public void register(ServiceInstance instance, Consumer<ServiceInstance> register) {
            register.accept(instance);
        }

        @Override
        public void drain(Runnable drain) {
            drain.run();
        }
    };

    /**
     * Registers the instance, optionally after modifying it. Called after the web server has started.
     *
     * @param instance the instance that the properties describe
     * @param register performs the registration; must be called exactly once
     */
    void register(ServiceInstance instance, Consumer<ServiceInstance> register);

    /**
     * Drains the instance. Called when the application begins to stop.
     *
     * @param drain sets the status to {@code DRAINING}; must be called exactly once
     */
    void drain(Runnable drain);
}
