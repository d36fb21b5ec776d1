package io.distsync.boot.internal.config;

import io.distsync.boot.internal.config.binding.PropertiesType;
import io.distsync.boot.internal.config.importing.LiveEnvironment;
import io.distsync.boot.internal.config.validation.BindingPolicy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ApplicationEventMulticaster;
import org.springframework.context.support.AbstractApplicationContext;

/**
 * Receives events in place of Spring Cloud's rebinder, and keeps it from the beans that a stored change does not affect. The
 * rebinder resets a bean to its defaults before it binds it, while other threads are reading that bean.
 */
final class CloudRefreshRebinder implements ApplicationListener<EnvironmentChangeEvent>, SmartInitializingSingleton {

    /* Threads. Stored changes arrive one at a time. Other events can arrive on any thread. */

    private final LiveEnvironment live;
    private final ApplicationContext context;
    private final Map<String, PropertiesType> types = new ConcurrentHashMap<>();

    /** The inputs of each bean at the latest stored change. */
    private final Map<String, List<String>> boundInputs = new ConcurrentHashMap<>();

    private volatile @Nullable ConfigurationPropertiesRebinder replaced;

    /** A change of the stored configuration, with what the binding of each bean now reads. */
    static final class StoredChange extends EnvironmentChangeEvent {

        private static final long serialVersionUID = 1L;

        private final transient Map<String, List<String>> inputs;

        StoredChange(ApplicationContext context, Set<String> keys, Map<String, List<String>> inputs) {
            super(context, keys);
            this.inputs = inputs;
        }
    }

    CloudRefreshRebinder(LiveEnvironment live, ApplicationContext context) {
        this.live = live;
        this.context = context;
    }

    @Override
    public void afterSingletonsInstantiated() {
        for (PropertiesType type : live.types()) {
            types.put(type.beanName(), type);
            live.originalInputs(type).ifPresent(inputs -> boundInputs.put(type.beanName(), inputs));
        }
        context.getBeansOfType(ConfigurationPropertiesRebinder.class, false, false)
                .forEach((name, rebinder) -> {
                    if (replaced == null
                            && rebinder.getClass()
                                    == ConfigurationPropertiesRebinder.class) { // A subclass has its own rules.
                        replaced = rebinder;
                        ApplicationEventMulticaster events = context.getBean(
                                AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME,
                                ApplicationEventMulticaster.class);
                        events.removeApplicationListenerBean(name);
                        events.removeApplicationListener(rebinder);
                    }
                });
    }

    @Override
    public void onApplicationEvent(EnvironmentChangeEvent event) {
        ConfigurationPropertiesRebinder rebinder = replaced;
        if (rebinder == null) {
            return;
        }
        if (event instanceof StoredChange change && context.equals(event.getSource())) {
            rebindAffected(rebinder, change);
        } else {
            rebinder.onApplicationEvent(event);
        }
    }

    private void rebindAffected(ConfigurationPropertiesRebinder rebinder, StoredChange change) {
        rebinder.getErrors().clear();
        for (String name : rebinder.getBeanNames()) {
            PropertiesType type = types.get(name);
            List<String> inputs = change.inputs.get(name);
            List<String> before = inputs == null ? null : boundInputs.put(name, inputs);
            // The inputs also show a change that reaches the prefix through a placeholder.
            boolean isAffected = (before != null && !before.equals(inputs))
                    || (type != null && change.getKeys().stream().anyMatch(key -> BindingPolicy.covers(type, key)));
            if (isAffected) {
                rebinder.rebind(name);
            }
        }
    }
}
