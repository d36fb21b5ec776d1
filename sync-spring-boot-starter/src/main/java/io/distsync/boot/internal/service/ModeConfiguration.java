package io.distsync.boot.internal.service;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.autoconfigure.SyncModeProvider;
import io.distsync.boot.internal.RequiredLibraries;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.stereotype.Component;

/** Imports the configuration of the selected mode, unless the application defines its own backend or service. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMissingBean({SyncBackend.class, SyncService.class})
@Import(ModeConfiguration.Selector.class)
public class ModeConfiguration {

    /** Runs before the condition is evaluated, so an unknown mode fails the start of every application. */
    record Selector(Environment environment, ClassLoader classLoader) implements ImportSelector {

        @Override
        public String[] selectImports(AnnotationMetadata importer) {
            SyncModeProvider mode = SyncModeProvider.of(environment, classLoader);
            return RequiredLibraries.missingClass(mode.requiredLibraries(), classLoader)
                            .isPresent()
                    ? new String[] {MissingLibraryConfiguration.class.getName()}
                    : new String[] {configurationOf(mode).getName(), ModeCheck.Registrar.class.getName()};
        }

        private static Class<?> configurationOf(SyncModeProvider mode) {
            Class<?> configuration = mode.configuration();
            if (AnnotatedElementUtils.isAnnotated(configuration, Component.class)) {
                throw new SyncConfigurationException(
                        configuration.getName() + " is a component. A component scan would create the backend of mode '"
                                + mode.name() + "' even if sync.mode selects another mode.",
                        "Remove @Configuration or @Component from the class. Its @Bean methods work without them.");
            }
            return configuration;
        }
    }
}
