package io.distsync.boot.internal.service;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.autoconfigure.SyncModeProvider;
import io.distsync.boot.internal.StoreOrigin;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.EnvironmentAware;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.StringUtils;

/**
 * Verifies that {@code sync.mode} still names the mode whose beans were defined. AOT processing fixes the beans, and thus
 * the mode, at build time.
 */
record ModeCheck(String defined) implements EnvironmentAware {

    @Override
    public void setEnvironment(Environment environment) {
        String configured = ModeProviders.configuredName(environment);
        if (!ModeProviders.canonical(configured).equals(ModeProviders.canonical(defined))) {
            throw new SyncConfigurationException(
                    "sync.mode is '" + configured + "', but AOT processing built the application for mode '" + defined
                            + "'.",
                    "Rebuild the application with sync.mode=" + configured
                            + " set during AOT processing. Nodes in different modes do not form one cluster.");
        }
    }

    /** Defines the check, and makes the backend that the mode has just defined depend on it. */
    record Registrar(Environment environment, ClassLoader classLoader, BeanFactory beans)
            implements ImportBeanDefinitionRegistrar {

        @Override
        public void registerBeanDefinitions(AnnotationMetadata importer, BeanDefinitionRegistry registry) {
            registry.registerBeanDefinition(
                    StoreOrigin.MODE_CHECK,
                    BeanDefinitionBuilder.rootBeanDefinition(ModeCheck.class)
                            .addConstructorArgValue(SyncModeProvider.of(environment, classLoader)
                                    .name())
                            .getBeanDefinition());
            for (String name : ((ListableBeanFactory) beans).getBeanNamesForType(SyncBackend.class, true, false)) {
                BeanDefinition backend = registry.getBeanDefinition(name);
                backend.setDependsOn(StringUtils.addStringToArray(backend.getDependsOn(), StoreOrigin.MODE_CHECK));
            }
        }
    }
}
