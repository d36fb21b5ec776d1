package io.distsync.boot.autoconfigure.lock;

import io.distsync.SyncService;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.SyncLockedGrants;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.internal.annotation.AnnotationPostProcessor;
import io.distsync.boot.internal.annotation.AnnotationSupport;
import io.distsync.boot.internal.annotation.MethodAdvice;
import io.distsync.boot.internal.lock.LockLifecycle;
import io.distsync.boot.internal.lock.LockedInterceptor;
import io.distsync.boot.internal.lock.LockedMethod;
import io.distsync.boot.internal.lock.LockedMethods;
import io.distsync.boot.internal.lock.MinimumHold;
import io.distsync.boot.internal.lock.ShedLockConfiguration;
import io.distsync.boot.internal.lock.SpringIntegrationConfiguration;
import io.distsync.boot.internal.lock.ThreadGrants;
import io.distsync.boot.internal.method.AnnotationCheck;
import io.distsync.boot.internal.method.InterceptedMethod;
import io.distsync.internal.recipe.queue.MinimumHoldMarkers;
import io.distsync.lock.SyncLocks;
import io.distsync.time.TimeSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;

/** Auto-configuration for {@link SyncLocked} methods and the ShedLock and Spring Integration adapters. */
@AutoConfiguration(after = SyncAutoConfiguration.class)
@ConditionalOnBean({SyncService.class, SyncLocks.class})
@Import({AnnotationPostProcessor.class, ShedLockConfiguration.class, SpringIntegrationConfiguration.class})
public final class SyncLockAutoConfiguration {

    /** Child contexts share this bean, so that locks are reentrant across contexts. */
    @Bean
    @ConditionalOnMissingBean
    ThreadGrants syncThreadGrants() {
        return new ThreadGrants();
    }

    /** Exposes the grants as a separate bean, so that {@link SyncLocked} methods still work if a test mocks it. */
    @Bean
    SyncLockedGrants syncLockedGrants(ThreadGrants grants) {
        return grants::current;
    }

    @Bean
    LockLifecycle syncLockLifecycle() {
        return new LockLifecycle();
    }

    @Bean
    MinimumHold syncMinimumHold(
            SyncService service, ObjectProvider<ActiveService> active, ObjectProvider<TimeSource> time) {
        return new MinimumHold(
                new MinimumHoldMarkers(ActiveService.of(active, service), time.getIfUnique(TimeSource::system)));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static LockedMethods syncLockedMethods(ConfigurableBeanFactory beans) {
        return new LockedMethods(beans);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AnnotationCheck<SyncLocked> syncLockedCheck() {
        return AnnotationCheck.of(
                SyncLocked.class,
                candidate -> LockedMethod.of(
                        InterceptedMethod.of(SyncLocked.class, candidate.method(), candidate.beanType()),
                        candidate.method(),
                        candidate.annotation(),
                        candidate::resolve));
    }

    /** The bean is lazy, because an application without locked methods may have several {@link SyncLocks}. */
    @Bean
    @Lazy
    LockedInterceptor syncLockedInterceptor(
            LockedMethods methods,
            ThreadGrants grants,
            SyncLocks locks,
            MinimumHold minimumHold,
            LockLifecycle lifecycle) {
        return new LockedInterceptor(methods, grants, locks, minimumHold, lifecycle);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @Lazy
    static AnnotationSupport syncLockedSupport(
            LockedMethods methods, ObjectProvider<LockedInterceptor> interceptor, ConfigurableBeanFactory beans) {
        return new MethodAdvice<>(methods.methods(), interceptor::getObject, beans)
                .aroundBody(it -> it::invokeBody)
                .dependingOn("syncLockedInterceptor");
    }
}
