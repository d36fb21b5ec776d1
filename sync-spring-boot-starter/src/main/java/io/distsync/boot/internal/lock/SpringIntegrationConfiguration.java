package io.distsync.boot.internal.lock;

import io.distsync.boot.internal.ConditionalOnFlag;
import io.distsync.lock.SyncLocks;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.LockRegistry;

/** Configures a lock registry if Spring Integration is on the class path. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnFlag(value = "sync.lock.integration.enabled", matchIfMissing = true)
public class SpringIntegrationConfiguration {

    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    SyncLockRegistry syncLockRegistry(SyncLocks locks, LockLifecycle lifecycle) {
        return new SyncLockRegistry(locks, lifecycle);
    }
}
