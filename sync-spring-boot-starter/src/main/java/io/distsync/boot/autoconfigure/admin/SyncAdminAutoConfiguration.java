package io.distsync.boot.autoconfigure.admin;

import io.distsync.admin.ResourceKind;
import io.distsync.admin.SyncAdmin;
import io.distsync.admin.internal.TopicInventory;
import io.distsync.backup.SyncBackups;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.internal.ProcessName;
import io.distsync.boot.internal.admin.ActionFields;
import io.distsync.boot.internal.admin.DeclaredTypes;
import io.distsync.boot.internal.admin.NodeLifecycle;
import io.distsync.boot.internal.admin.NodeOverview;
import io.distsync.boot.internal.admin.SyncAdminEndpoint;
import io.distsync.boot.internal.admin.SyncAdminEndpointActions;
import io.distsync.boot.internal.admin.SyncAdminEndpointProperties;
import io.distsync.boot.internal.restore.LossStatusSection;
import io.distsync.election.SyncElections;
import io.distsync.event.EventStore;
import io.distsync.internal.recipe.node.LossInventory;
import io.distsync.internal.recipe.node.NodeInventory;
import io.distsync.internal.recipe.node.StoredNode;
import io.distsync.time.TimeSource;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.endpoint.PropertiesEndpointAccessResolver;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.endpoint.expose.EndpointExposure;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** Auto-configuration for {@link SyncAdmin}, with every {@link ResourceKind} bean, and for the endpoint {@code syncadmin}. */
@AutoConfiguration(after = SyncAutoConfiguration.class)
@ConditionalOnBean(ActiveService.class)
@Lazy
public final class SyncAdminAutoConfiguration {

    private static final String IMPORT_DIRECTORY = "sync.restore.directory";

    @Bean
    @ConditionalOnMissingBean
    SyncAdmin syncAdmin(ActiveService active, ObjectProvider<ResourceKind> kinds, Environment environment) {
        return SyncAdmin.create(active.service(), kinds.orderedStream().toList(), ProcessName.of(environment));
    }

    /** Creates the admin at startup if a kind may come from the application, so that a duplicate name fails the start. */
    @Bean
    @Lazy(false)
    static SmartInitializingSingleton syncResourceKindCheck(ConfigurableListableBeanFactory beans) {
        return () -> {
            for (String kind : BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, ResourceKind.class)) {
                boolean isUnusedDefault = kind.matches("sync.+Inventory") && !beans.containsSingleton(kind);
                if (!isUnusedDefault && beans.containsBeanDefinition("syncAdmin")) {
                    beans.getBean("syncAdmin");
                }
            }
        };
    }

    @Bean
    @Lazy(false)
    static LossStatusSection syncLossSection(ActiveService active, Environment environment) {
        return new LossStatusSection(active.service(), ProcessName.of(environment));
    }

    @Bean
    ResourceKind syncLossInventory(LossStatusSection section) {
        return new LossInventory(section::watch);
    }

    @Bean
    ResourceKind syncNodeInventory(ActiveService active) {
        return new NodeInventory(active.service());
    }

    @Bean
    ResourceKind syncTopicInventory(ActiveService active, ApplicationContext context) {
        return TopicInventory.of(active.service(), new DeclaredTypes(context));
    }

    @Bean
    @ConditionalOnProperty(IMPORT_DIRECTORY)
    @Lazy(false)
    static ResourceKind syncImportInventory(ActiveService active, SyncBackups backups, ApplicationContext context) {
        String directory = context.getEnvironment().getRequiredProperty(IMPORT_DIRECTORY);
        if (directory.isBlank()) {
            throw new InvalidSyncPropertyException(IMPORT_DIRECTORY, directory, "must be a path");
        }
        DeclaredTypes declared = new DeclaredTypes(context);
        return backups.withTimeout(active.service().timeout())
                .inventory(
                        Path.of(directory),
                        topic -> active.service().findTopic(topic).or(() -> declared.apply(topic)));
    }

    /** It is declared here, because the auto-configuration for events applies only on a node with an event store. */
    @Bean
    @ConditionalOnSingleCandidate(SyncElections.class)
    ResourceKind syncProjectionInventory(
            ActiveService active, SyncElections elections, ObjectProvider<EventStore<?>> stores) {
        return EventStore.inventory(
                active.service(), elections, () -> stores.stream().iterator());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Endpoint.class, ConditionalOnAvailableEndpoint.class})
    static class ActuatorConfiguration {

        @Configuration(proxyBeanMethods = false)
        @ConditionalOnAvailableEndpoint(endpoint = SyncAdminEndpoint.class, exposure = EndpointExposure.WEB)
        @EnableConfigurationProperties(SyncAdminEndpointProperties.class)
        static class EndpointConfiguration {

            private static final String ACCESS = "management.endpoint.syncadmin.access";

            @Bean
            SyncAdminEndpoint syncAdminEndpoint(
                    SyncAdmin admin,
                    ActiveService active,
                    ObjectProvider<StatusSection> sections,
                    SyncAdminEndpointProperties properties,
                    ObjectProvider<EndpointAccessResolver> resolvers,
                    Environment environment) {
                Access access = resolvers
                        .getIfUnique(() -> new PropertiesEndpointAccessResolver(environment))
                        .accessFor(EndpointId.of(SyncAdminEndpoint.ID), Access.READ_ONLY);
                return new SyncAdminEndpoint(
                        admin,
                        new NodeOverview(active.service(), sections, ProcessName.of(environment)),
                        properties,
                        environment.containsProperty(ACCESS) ? access : Access.READ_ONLY);
            }

            @Bean
            ActionFields syncAdminActionFields() {
                return new ActionFields();
            }

            @Bean
            NodeLifecycle syncNodeLifecycle(
                    ActiveService active,
                    Environment environment,
                    TimeSource time,
                    ObjectProvider<StatusSection> sections,
                    ObjectProvider<ResourceKind> kinds) {
                return new NodeLifecycle(
                        active.service(),
                        environment,
                        time,
                        () -> Stream.concat(sections.stream(), kinds.stream())
                                .filter(StoredNode.Contributor.class::isInstance)
                                .map(StoredNode.Contributor.class::cast));
            }

            @Bean
            @ConditionalOnProperty(ACCESS)
            SyncAdminEndpointActions syncAdminEndpointActions(SyncAdmin admin) {
                return new SyncAdminEndpointActions(admin);
            }
        }
    }
}
