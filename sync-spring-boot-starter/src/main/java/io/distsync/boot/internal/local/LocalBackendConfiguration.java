package io.distsync.boot.internal.local;

import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.time.TimeSource;
import org.springframework.context.annotation.Bean;

/** Configures local mode. */
class LocalBackendConfiguration {

    @Bean
    LocalSyncBackend syncBackend(SyncProperties properties, TimeSource time) {
        return LocalSyncBackend.builder()
                .time(time)
                .sweep(properties.lease().sweep())
                .maxPayloadBytes(Math.toIntExact(properties.maxPayloadSize().toBytes()))
                .build();
    }
}
