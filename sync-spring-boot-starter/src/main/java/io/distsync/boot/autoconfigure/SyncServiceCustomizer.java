package io.distsync.boot.autoconfigure;

import io.distsync.SyncService;

/**
 * Callback that customizes the builder of the auto-configured {@link SyncService}. Customizer beans run in order, after
 * the properties are applied.
 */
@FunctionalInterface
public interface SyncServiceCustomizer {

    /** Changes the builder before the starter builds the service. */
    void customize(SyncService.Builder builder);
}
