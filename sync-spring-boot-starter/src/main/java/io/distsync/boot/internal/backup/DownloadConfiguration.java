package io.distsync.boot.internal.backup;

import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds the filter that sends backups to the web server that serves the {@link SyncBackupEndpoint}. */
@ManagementContextConfiguration(proxyBeanMethods = false)
class DownloadConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBean(name = "syncServletDownloads")
    static class ServletConfiguration {

        @Bean
        ServletDownloads.Sender syncBackupSender() {
            return new ServletDownloads.Sender();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBean(name = "syncReactiveDownloads")
    static class ReactiveConfiguration {

        @Bean
        ReactiveDownloads.Sender syncBackupSender() {
            return new ReactiveDownloads.Sender();
        }
    }
}
