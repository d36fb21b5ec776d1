package io.distsync.boot.internal.service;

import io.distsync.admin.ResourceKind;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.ProcessName;
import io.distsync.counter.SyncCounters;
import io.distsync.election.CandidateOptions;
import io.distsync.election.SyncElections;
import io.distsync.internal.deployment.Disagreements;
import io.distsync.lease.HoldMetrics;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.RegistrationOptions;
import io.distsync.registry.SyncRegistry;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.time.TimeSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/**
 * Configures locks, semaphores, counters, elections and the registry. A recipe starts no thread until its first use.
 * Recipes close before the service, so they can still release their entries in the store.
 */
@Configuration(proxyBeanMethods = false)
public class RecipeConfiguration {

    @Bean
    @ConditionalOnMissingBean
    SyncLocks syncLocks(
            ActiveService active,
            SyncProperties properties,
            TimeSource time,
            Environment environment,
            ObjectProvider<HoldMetrics> metrics) {
        return SyncLocks.builder(active.service())
                .defaults(LockOptions.defaults().withLease(properties.lock().lease()))
                .owner(ProcessName.of(environment))
                .time(time)
                .metrics(metrics.getIfUnique(() -> HoldMetrics.NONE))
                .build();
    }

    @Bean
    @ConditionalOnMissingBean
    SyncSemaphores syncSemaphores(
            ActiveService active,
            SyncProperties properties,
            TimeSource time,
            Environment environment,
            @Qualifier("syncSemaphoreMetrics") ObjectProvider<HoldMetrics> metrics) {
        return SyncSemaphores.builder(active.service())
                .lease(properties.semaphore().lease())
                .owner(ProcessName.of(environment))
                .time(time)
                .metrics(metrics.getIfUnique(() -> HoldMetrics.NONE))
                .build();
    }

    @Bean
    @ConditionalOnMissingBean
    SyncCounters syncCounters(ActiveService active, SyncProperties properties, TimeSource time) {
        return SyncCounters.builder(active.service())
                .lease(properties.counter().lease())
                .time(time)
                .build();
    }

    @Bean
    @ConditionalOnMissingBean
    SyncElections syncElections(
            ActiveService active, SyncProperties properties, TimeSource time, Environment environment) {
        return SyncElections.builder(active.service())
                .defaults(CandidateOptions.defaults()
                        .withLease(properties.election().lease()))
                .owner(ProcessName.of(environment))
                .time(time)
                .build();
    }

    @Bean
    @ConditionalOnMissingBean
    SyncRegistry syncRegistry(ActiveService active, SyncProperties properties, TimeSource time) {
        return SyncRegistry.builder(active.service())
                .defaults(RegistrationOptions.defaults()
                        .withLease(properties.registry().lease()))
                .time(time)
                .build();
    }

    // An application may define several beans of a recipe. The inventory then covers the default prefix.

    @Bean
    @Lazy
    ResourceKind syncLockInventory(ActiveService active, ObjectProvider<SyncLocks> locks) {
        return locks.getIfUnique(() -> SyncLocks.using(active.service())).inventory();
    }

    @Bean
    @Lazy
    ResourceKind syncSemaphoreInventory(ActiveService active, ObjectProvider<SyncSemaphores> semaphores) {
        return semaphores
                .getIfUnique(() -> SyncSemaphores.using(active.service()))
                .inventory();
    }

    @Bean
    @Lazy
    ResourceKind syncElectionInventory(ActiveService active, ObjectProvider<SyncElections> elections) {
        return elections
                .getIfUnique(() -> SyncElections.using(active.service()))
                .inventory();
    }

    @Bean
    @Lazy
    ResourceKind syncInstanceInventory(ActiveService active, ObjectProvider<SyncRegistry> registry) {
        return registry.getIfUnique(() -> SyncRegistry.using(active.service())).inventory();
    }

    @Bean
    StatusSection syncDeploymentSection(ActiveService active) {
        return new DeploymentStatusSection(Disagreements.of(active.service().backend()));
    }
}
