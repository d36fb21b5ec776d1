package io.distsync.boot;

import io.distsync.registry.Registration;

/**
 * Provides the registration of this application when {@code sync.registry.register} is enabled. Use the registration to
 * change weight, metadata and status at runtime. Thread-safe.
 */
public interface SyncOwnRegistration {

    /**
     * Returns the registration. It is closed automatically when the application shuts down.
     *
     * @throws IllegalStateException if the web server has not started yet
     */
    Registration current();
}
