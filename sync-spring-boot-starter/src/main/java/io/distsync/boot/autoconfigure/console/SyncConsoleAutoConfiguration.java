package io.distsync.boot.autoconfigure.console;

import io.distsync.SyncService;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.internal.config.importing.ImportListener;
import io.distsync.boot.internal.console.ConsolePaths;
import io.distsync.boot.internal.console.PageFiles;
import io.distsync.boot.internal.console.ServletSecurity;
import io.distsync.boot.internal.console.SyncConsoleEndpoint;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.endpoint.expose.EndpointExposure;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ImportRuntimeHints;

/** Auto-configuration for the Actuator endpoint {@code syncconsole}. */
@AutoConfiguration(after = SyncAutoConfiguration.class)
@ConditionalOnClass({Endpoint.class, ConditionalOnAvailableEndpoint.class})
@ConditionalOnWebApplication
@ConditionalOnBean(SyncService.class)
@ImportRuntimeHints({PageFiles.class, ServletSecurity.Hints.class})
public final class SyncConsoleAutoConfiguration {

    @Bean
    @ConditionalOnAvailableEndpoint(exposure = EndpointExposure.WEB)
    SyncConsoleEndpoint syncConsoleEndpoint(ObjectProvider<PathMappedEndpoints> endpoints, ApplicationContext context) {
        return new SyncConsoleEndpoint(
                new ConsolePaths(endpoints::getObject),
                context.getEnvironment(),
                context.containsBean(ImportListener.BEAN_NAME));
    }
}
