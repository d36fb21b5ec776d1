package io.distsync.boot.internal.service;

import io.distsync.boot.autoconfigure.SyncModeProvider;
import java.util.regex.Pattern;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;

/**
 * Excludes the properties of the starter and the mode from Spring Cloud's refresh. The properties are records, which cannot be rebound.
 * Spring Cloud Context 5.0.2 tries anyway and logs a stack trace for each record. It finds the beans with a
 * post-processor, so this class marks them as synthetic, which exempts them from post-processing.
 */
public final class FixedSettings implements BeanFactoryPostProcessor {

    private static final Pattern STARTER = Pattern.compile("io\\.distsync\\.boot\\.(autoconfigure|internal).*");

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        SyncModeProvider mode = SyncModeProvider.of(beans.getBean(Environment.class), beans.getBeanClassLoader());
        for (String name : beans.getBeanDefinitionNames()) {
            if (beans.getBeanDefinition(name) instanceof AbstractBeanDefinition definition
                    && definition.hasBeanClass()
                    && isFixed(definition.getBeanClass(), "sync." + mode.name())) {
                definition.setSynthetic(true);
            }
        }
    }

    private static boolean isFixed(Class<?> type, String modePrefix) {
        ConfigurationProperties properties =
                type.isRecord() ? AnnotatedElementUtils.getMergedAnnotation(type, ConfigurationProperties.class) : null;
        return properties != null
                && (STARTER.matcher(type.getPackageName()).matches()
                        || properties.prefix().equals(modePrefix));
    }
}
