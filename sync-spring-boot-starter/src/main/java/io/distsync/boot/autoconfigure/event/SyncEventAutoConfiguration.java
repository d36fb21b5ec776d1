package io.distsync.boot.autoconfigure.event;

import io.distsync.backend.BackendInfo;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.EndpointWritesConfiguration;
import io.distsync.boot.internal.Readiness;
import io.distsync.boot.internal.event.ConsumerBeans;
import io.distsync.boot.internal.event.EventMeters;
import io.distsync.boot.internal.event.HandlerStartup;
import io.distsync.boot.internal.event.ProjectionLifecycle;
import io.distsync.boot.internal.event.ProjectionsSection;
import io.distsync.boot.internal.event.ReadModelTransactions;
import io.distsync.boot.internal.event.ShutdownNotice;
import io.distsync.boot.internal.event.SyncProjectionsEndpoint;
import io.distsync.election.SyncElections;
import io.distsync.event.EventConsumer;
import io.distsync.event.EventStore;
import io.distsync.event.ProjectionStatus;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;

/** Auto-configuration that starts and monitors projections and event handlers. It applies only if the application has an {@link EventStore} bean. */
@AutoConfiguration(after = SyncAutoConfiguration.class)
@ConditionalOnBean({EventStore.class, SyncProperties.class})
public final class SyncEventAutoConfiguration {

    @Bean
    ProjectionLifecycle syncProjectionLifecycle(
            ObjectProvider<SyncElections> elections, Readiness readiness, ApplicationContext context) {

        return new ProjectionLifecycle(
                ConsumerBeans.in(context),
                elections,
                readiness,
                Stream.of(EventStore.class, EventConsumer.class)
                        .flatMap(type -> context.getBeansOfType(type, false, true).values().stream()));
    }

    @Bean
    static HandlerStartup syncEventHandlerStartup(ListableBeanFactory beans) {
        return new HandlerStartup(beans);
    }

    @Bean
    ShutdownNotice syncProjectionShutdownNotice(ApplicationContext context, ProjectionLifecycle lifecycle) {
        return new ShutdownNotice(context, lifecycle::beginShutdown);
    }

    @Bean
    @RegisterReflectionForBinding(ProjectionStatus.class)
    ProjectionsSection syncProjectionsSection(List<EventStore<?>> stores, ActiveService active, Readiness readiness) {
        return new ProjectionsSection(
                stores,
                readiness,
                () -> Optional.ofNullable(
                        active.service().status().backend().details().get(BackendInfo.FAILOVER_LOSES)));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({JdbcTransactionManager.class, PlatformTransactionManager.class})
    @ImportRuntimeHints(ReadModelTransactions.Hints.class)
    static class JdbcConfiguration {

        @Bean
        static ReadModelTransactions syncReadModelTransactions(ObjectProvider<PlatformTransactionManager> managers) {
            return new ReadModelTransactions(managers);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class MetricsConfiguration {

        @Bean
        EventMeters syncEventMeters(ObjectProvider<EventStore<?>> stores, ObjectProvider<EventConsumer> projections) {
            return new EventMeters(stores, projections);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Endpoint.class, ConditionalOnAvailableEndpoint.class})
    @Import(EndpointWritesConfiguration.class)
    static class EndpointConfiguration {

        @Bean
        @ConditionalOnMissingBean
        @ConditionalOnAvailableEndpoint
        SyncProjectionsEndpoint syncProjectionsEndpoint(ProjectionsSection section) {
            return new SyncProjectionsEndpoint(section::projections);
        }
    }
}
