package io.distsync.boot.internal.service;

import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.boot.autoconfigure.SyncLifecycleProperties;
import io.distsync.boot.internal.Readiness;
import io.distsync.boot.internal.ShutdownTimes;
import io.distsync.boot.internal.load.GatedAvailability;
import io.distsync.boot.internal.load.LoadGate;
import io.distsync.boot.internal.load.PendingLoads;
import io.distsync.boot.internal.load.StartupPatience;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/** Ties the library to the life of the application. Each context of a hierarchy has its own beans. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(SyncLifecycleProperties.class)
public class LifecycleConfiguration {

    @Bean
    @Lazy(false)
    Readiness syncReadiness(ApplicationContext context, SyncLifecycleProperties properties, StartupPatience patience) {
        var readiness = new Readiness(context, properties.readinessTimeout(), Scheduler.threaded("distsync-readiness"));
        readiness.whenReady(patience::close);
        return readiness;
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static StartupPatience syncStartupPatience(Environment environment) {
        return new StartupPatience(Binder.get(environment)
                .bindOrCreate("sync.lifecycle", SyncLifecycleProperties.class)
                .loadWait());
    }

    @Bean
    @Lazy(false)
    LoadGate syncLoadGate(
            ConfigurableApplicationContext context,
            ObjectProvider<ActiveService> active,
            ObjectProvider<TimeSource> time,
            SyncLifecycleProperties properties) {
        var loads = new PendingLoads(
                context.getBeanFactory(),
                () -> active.getObject().service(),
                () -> time.getIfUnique(TimeSource::system),
                properties.loadStallTimeout());
        return new LoadGate(context, loads, properties.loadWait(), Scheduler.threaded("distsync-first-loads"));
    }

    /** A lazy service would check its store only at the first call. */
    @Bean
    static LazyInitializationExcludeFilter syncEagerRequiredStore(Environment environment) {
        return (name, definition, type) ->
                type == ActiveService.class && environment.containsProperty("sync.lifecycle.require-store-within");
    }

    /** Takes the place and the name of Spring Boot's bean. */
    @Bean
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    GatedAvailability applicationAvailability() {
        return new GatedAvailability();
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ContextLifetime syncContextLifetime(ApplicationContext context) {
        return new ContextLifetime(context);
    }

    @Bean
    ShutdownTimes syncShutdownTimes(SyncLifecycleProperties properties, Environment environment) {
        return ShutdownTimes.of(properties.shutdownTimeout(), environment);
    }

    @Bean
    StatusSection syncStartupSection(Readiness readiness) {
        return new StartupSection(readiness);
    }

    private record StartupSection(Readiness readiness) implements StatusSection {

        private static final Map<String, String> DETAILS = Map.of(
                "problem", "scheduled runs, event handlers and projection switches wait for the application's runners");

        @Override
        public String name() {
            return "startup";
        }

        @Override
        public @Nullable Object describe(int limit) {
            return readiness.isLate() ? DETAILS : null;
        }

        @Override
        public @Nullable Report health() {
            return readiness.isLate() ? new Report(Level.DEGRADED, DETAILS) : null;
        }
    }
}
