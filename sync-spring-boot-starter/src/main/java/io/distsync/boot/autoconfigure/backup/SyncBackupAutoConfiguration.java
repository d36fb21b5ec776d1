package io.distsync.boot.autoconfigure.backup;

import io.distsync.admin.SyncAdmin;
import io.distsync.backup.SyncBackups;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.autoconfigure.admin.SyncAdminAutoConfiguration;
import io.distsync.boot.internal.backup.BackupMeterBinder;
import io.distsync.boot.internal.backup.ReactiveDownloads;
import io.distsync.boot.internal.backup.ServletDownloads;
import io.distsync.boot.internal.backup.SyncBackupEndpoint;
import io.distsync.boot.internal.restore.BackupOrigins;
import io.distsync.time.TimeSource;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.endpoint.expose.EndpointExposure;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** Auto-configuration for {@link SyncBackups} and for the endpoint {@code syncbackup}. */
@AutoConfiguration(after = SyncAdminAutoConfiguration.class)
@ConditionalOnBean(ActiveService.class)
public final class SyncBackupAutoConfiguration {

    /** The bean is lazy, because a mock of the application's own service has no backend. */
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    SyncBackups syncBackups(ActiveService active, Environment environment) {
        return SyncBackups.of(active.service().backend())
                .withOrigin(BackupOrigins.of(environment))
                .withCodec(active.service().codec());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class MetersConfiguration {

        @Bean
        BackupMeterBinder syncBackupMeters(ObjectProvider<SyncBackups> backups, TimeSource time) {
            return new BackupMeterBinder(backups::getObject, time);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Endpoint.class, ConditionalOnAvailableEndpoint.class})
    static class ActuatorConfiguration {

        @Configuration(proxyBeanMethods = false)
        @ConditionalOnAvailableEndpoint(endpoint = SyncBackupEndpoint.class, exposure = EndpointExposure.WEB)
        @ConditionalOnBean(SyncAdmin.class)
        static class EndpointConfiguration {

            /** Each bean needs this property, so that the default access of all endpoints cannot open the endpoint. */
            private static final String ACCESS = "management.endpoint.syncbackup.access";

            @Bean
            @ConditionalOnProperty(value = ACCESS, havingValue = "unrestricted")
            @RegisterReflectionForBinding(SyncBackupEndpoint.Report.class)
            SyncBackupEndpoint syncBackupEndpoint(SyncBackups backups, SyncAdmin admin, TimeSource time) {
                return new SyncBackupEndpoint(backups, admin, time);
            }

            @Bean
            @ConditionalOnProperty(value = ACCESS, havingValue = "unrestricted")
            @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
            ServletDownloads syncServletDownloads(SyncBackupEndpoint endpoint) {
                return new ServletDownloads(endpoint);
            }

            @Bean
            @ConditionalOnProperty(value = ACCESS, havingValue = "unrestricted")
            @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
            ReactiveDownloads syncReactiveDownloads(SyncBackupEndpoint endpoint) {
                return new ReactiveDownloads(endpoint);
            }
        }
    }
}
