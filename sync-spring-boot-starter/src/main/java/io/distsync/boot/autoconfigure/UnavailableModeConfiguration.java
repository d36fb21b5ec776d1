package io.distsync.boot.autoconfigure;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.ResourceLoader;
import org.springframework.util.ClassUtils;

/** Reports the missing client library if no mode configuration has defined a backend. */
@Configuration(proxyBeanMethods = false)
class UnavailableModeConfiguration {

    @Bean
    @ConditionalOnMissingBean({SyncBackend.class, SyncService.class})
    SyncBackend syncBackend(SyncProperties properties, ResourceLoader resources) {
        SyncMode mode = properties.mode();
        for (String clientClass : mode.clientClasses()) {
            if (!ClassUtils.isPresent(clientClass, resources.getClassLoader())) {
                throw new ClientLibraryMissingException(mode, clientClass);
            }
        }
        throw new IllegalStateException(
                "no backend for sync.mode=" + mode + ": the auto-configuration of this mode is excluded");
    }
}
