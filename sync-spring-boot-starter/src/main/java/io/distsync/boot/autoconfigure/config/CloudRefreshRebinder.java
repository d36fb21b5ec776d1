package io.distsync.boot.autoconfigure.config;

import io.distsync.boot.internal.config.binding.PropertiesType;
import io.distsync.boot.internal.config.importing.LiveEnvironment;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.bind.BindMethod;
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

    /* Threads. Stored changes arrive one at a time. Other events can arrive on any thread, and only discard knowledge. */

    private static final Logger log = LoggerFactory.getLogger(CloudRefreshRebinder.class);

    private final LiveEnvironment live;
    private final ApplicationContext context;
    private final Map<String, PropertiesType> types = new ConcurrentHashMap<>();
    private final LogLimiter logLimiter = new LogLimiter();

    /** The inputs of the latest binding of each bean. */
    private volatile Map<String, List<String>> boundInputs = new ConcurrentHashMap<>();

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
            boundInputs = new ConcurrentHashMap<>();
            rebinder.onApplicationEvent(event);
        }
    }

    private void rebindAffected(ConfigurationPropertiesRebinder rebinder, StoredChange change) {
        Map<String, List<String>> bound = boundInputs;
        List<String> exposed = new ArrayList<>();
        rebinder.getErrors().clear();
        for (String name : rebinder.getBeanNames()) {
            PropertiesType type = types.get(name);
            List<String> inputs = change.inputs.get(name);
            if (type == null || inputs == null) {
                rebinder.rebind(name);
                continue;
            }
            // The injected values and the callbacks of a bean that is not simple may depend on any property.
            boolean affected = !inputs.equals(bound.remove(name)) || !type.simple();
            if (affected
                    && rebinder.rebind(name)
                    && type.method() == BindMethod.JAVA_BEAN
                    && logLimiter.isFirst(LogEvent.CONFIG_REBOUND, name)) {
                exposed.add(type.type().getName());
            }
            bound.put(name, inputs);
        }
        if (!exposed.isEmpty()) {
            LogEvent.CONFIG_REBOUND
                    .on(log)
                    .log(
                            "Spring Cloud has rebound {}. Other threads can see null or default values in such a bean during a"
                                    + " change. Read it through LiveProperties, and set sync.config.publish-event=false",
                            exposed);
        }
    }
}
