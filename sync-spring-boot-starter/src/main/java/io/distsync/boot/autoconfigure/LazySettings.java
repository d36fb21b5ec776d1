package io.distsync.boot.autoconfigure;

import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.context.ConfigurableApplicationContext;

/** The settings of lazy beans. An invalid value fails the start, even if the application does not use its feature. */
record LazySettings(ConfigurableApplicationContext context) {

    /** The lazy beans that validate further settings when they are created, by the prefix of these settings. */
    private static final Map<String, String> VALIDATING_RECIPES =
            Map.of("sync.jobs", "syncJobs", "sync.cache.redis", "syncCaches");

    /** Creates the beans for which the environment has a setting. */
    void validate() {
        for (String name : context.getBeanDefinitionNames()) {
            int end = name.lastIndexOf('-'); // Spring Boot names the bean after its prefix and its class.
            if (name.startsWith("sync")
                    && end > 0
                    && maybeSet(name.substring(0, end))
                    && context.findAnnotationOnBean(name, ConfigurationProperties.class, false) != null) {
                context.getBean(name);
            }
        }
        VALIDATING_RECIPES.forEach((prefix, name) -> {
            if (maybeSet(prefix) && context.containsBeanDefinition(name)) {
                context.getBean(name);
            }
        });
    }

    private boolean maybeSet(String prefix) {
        ConfigurationPropertyName root = ConfigurationPropertyName.adapt(prefix, '.');
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(context.getEnvironment())) {
            if (source.containsDescendantOf(root) != ConfigurationPropertyState.ABSENT) {
                return true;
            }
        }
        return false;
    }
}
