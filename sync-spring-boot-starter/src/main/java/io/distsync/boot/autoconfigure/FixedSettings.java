package io.distsync.boot.autoconfigure;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Excludes the starter's properties from Spring Cloud's refresh. The properties are records, which cannot be rebound.
 * Spring Cloud Context 5.0.2 tries anyway and logs a stack trace for each record. It finds the beans with a
 * post-processor, so this class marks them as synthetic, which exempts them from post-processing.
 */
final class FixedSettings implements BeanFactoryPostProcessor {

    private static final String STARTER = FixedSettings.class.getPackageName();

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        for (String name : beans.getBeanDefinitionNames()) {
            if (beans.getBeanDefinition(name) instanceof AbstractBeanDefinition definition
                    && definition.hasBeanClass()
                    && isFixed(definition.getBeanClass())) {
                definition.setSynthetic(true);
            }
        }
    }

    private static boolean isFixed(Class<?> type) {
        return type.isRecord()
                && type.getPackageName().startsWith(STARTER)
                && type.isAnnotationPresent(ConfigurationProperties.class);
    }
}
