package io.distsync.boot.test;

import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.SyncListenerRegistry;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncServiceCustomizer;
import io.distsync.boot.internal.StoreResetListener;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;

/** Auto-configuration for the in-memory store of {@link AutoConfigureSync} tests. */
@AutoConfiguration(before = SyncAutoConfiguration.class)
public final class SyncTestAutoConfiguration {

    /** Takes precedence over a backend that the application defines. */
    @Bean
    @Primary
    LocalSyncBackend syncTestBackend() {
        return LocalSyncBackend.create();
    }

    @Bean
    SyncTestStore syncTestStore(
            LocalSyncBackend syncTestBackend,
            ObjectProvider<SyncListenerRegistry> listeners,
            ObjectProvider<StoreResetListener> recipes) {
        return new SyncTestStore(syncTestBackend, listeners, recipes);
    }

    /** Makes in-memory tests fail for types that Redis could not store. */
    @Bean
    SyncServiceCustomizer syncTestStrictTypes() {
        return builder -> builder.strictTypes(true);
    }
}
