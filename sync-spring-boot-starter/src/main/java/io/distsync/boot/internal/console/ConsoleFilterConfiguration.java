package io.distsync.boot.internal.console;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds the filter for the {@link ConsoleHeaders} to the web server that serves the {@link SyncConsoleEndpoint}. */
@ManagementContextConfiguration(proxyBeanMethods = false)
class ConsoleFilterConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @ConditionalOnBean(SyncConsoleEndpoint.class)
    static class ServletConfiguration {

        @Bean
        ServletConsoleFilter syncConsoleFilter(SyncConsoleEndpoint console, BeanFactory beans) {
            return new ServletConsoleFilter(console.paths(), beans);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    @ConditionalOnBean(SyncConsoleEndpoint.class)
    static class ReactiveConfiguration {

        @Bean
        ReactiveConsoleFilter syncConsoleFilter(SyncConsoleEndpoint console, BeanFactory beans) {
            return new ReactiveConsoleFilter(console.paths(), beans);
        }
    }
}
