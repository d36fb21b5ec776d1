package io.distsync.boot.internal.lock;

import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.ConditionalOnFlag;
import io.distsync.lock.SyncLocks;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures a lock provider if ShedLock is on the class path. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(LockProvider.class)
@ConditionalOnBean(SyncProperties.class)
@ConditionalOnFlag(value = "sync.lock.shedlock.enabled", matchIfMissing = true)
public class ShedLockConfiguration {

    @Bean
    @ConditionalOnMissingBean(LockProvider.class)
    SyncLockProvider syncLockProvider(
            SyncLocks locks, MinimumHold minimumHold, LockLifecycle lifecycle, SyncProperties properties) {
        return new SyncLockProvider(
                locks, minimumHold, lifecycle, properties.lock().lease());
    }
}
