package io.distsync.boot.internal.health;

import java.util.Map;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Adds {@code DEGRADED} to the health status order, unless the application configures the order. Spring Boot ignores
 * unlisted statuses during aggregation, so a stale view would otherwise be reported as UP. No HTTP mapping is needed,
 * because unmapped statuses default to 200.
 */
public final class DegradedStatusOrder implements BeanFactoryPostProcessor {

    private static final String PROPERTY_SOURCE = "distsyncDefaults";
    private static final String ORDER = "management.endpoint.health.status.order";

    /** Runs after the configuration classes were read, because their {@code @PropertySource} annotations add properties. */
    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        ConfigurableEnvironment environment = beans.getBean(ConfigurableEnvironment.class);
        if (!Binder.get(environment).bind(ORDER, Bindable.listOf(String.class)).isBound()) {
            environment
                    .getPropertySources()
                    .addLast(new MapPropertySource(
                            PROPERTY_SOURCE, Map.of(ORDER, "DOWN,OUT_OF_SERVICE,DEGRADED,UP,UNKNOWN")));
        }
    }
}
