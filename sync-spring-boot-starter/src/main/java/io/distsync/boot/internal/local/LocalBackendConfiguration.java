package io.distsync.boot.internal.local;

import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.time.TimeSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures local mode. */
@Configuration(proxyBeanMethods = false)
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
