package io.distsync.boot.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncLifecycleProperties;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.autoconfigure.endpoint.SyncEndpointAutoConfiguration;
import io.distsync.boot.autoconfigure.registry.SyncRegistrationAutoConfiguration;
import io.distsync.boot.autoconfigure.registry.SyncRegistrationProperties;
import io.distsync.boot.internal.endpoint.SyncEndpointProperties;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;

@ExtendWith(OutputCaptureExtension.class)
class FixedSettingsTest {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    SyncRegistrationAutoConfiguration.class,
                    SyncEndpointAutoConfiguration.class,
                    ConfigurationPropertiesRebinderAutoConfiguration.class))
            .withPropertyValues(
                    "spring.application.name=orders",
                    "sync.registry.register=true",
                    "sync.timeout=7s",
                    "management.endpoints.web.exposure.include=sync");

    @Test
    void springCloudRefreshLogsNothing(CapturedOutput output) {
        runner.run(context -> {
            assertThat(context)
                    .hasSingleBean(SyncLifecycleProperties.class)
                    .hasSingleBean(SyncRegistrationProperties.class)
                    .hasSingleBean(SyncEndpointProperties.class);

            context.publishEvent(
                    new EnvironmentChangeEvent(context.getSourceApplicationContext(), Set.of("sync.timeout")));

            assertThat(context.getBean(SyncProperties.class).timeout()).hasSeconds(7);
            assertThat(output).doesNotContain("ConfigurationPropertiesRebinder", "Exception");
        });
    }

    @Test
    void settingsAreStillReportedAsConfigurationProperties() {
        runner.run(context -> assertThat(ConfigurationPropertiesBean.getAll(context.getSourceApplicationContext())
                        .values())
                .extracting(ConfigurationPropertiesBean::getInstance)
                .hasAtLeastOneElementOfType(SyncProperties.class)
                .hasAtLeastOneElementOfType(SyncLifecycleProperties.class));
    }
}
