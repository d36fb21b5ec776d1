package io.distsync.boot.internal.listener;

import io.distsync.Topic;
import io.distsync.boot.ErrorHandling;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncListenerErrorHandler;
import io.distsync.boot.autoconfigure.InvalidSyncListenerException;
import io.distsync.boot.internal.injection.TopicCatalog;
import io.distsync.boot.internal.method.BeanMethods;
import java.lang.reflect.Method;
import org.springframework.beans.factory.BeanNotOfRequiredTypeException;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;

/**
 * Finds the {@link SyncListener} methods of the context after all singletons are created. The scan inspects classes
 * rather than instances, so it validates lazy beans at startup without creating them.
 */
final class ListenerScanner implements SmartInitializingSingleton {

    private final ConfigurableListableBeanFactory beans;
    private final TopicCatalog topics;
    private final ListenerRegistry listeners;
    private final EmbeddedValueResolver valueResolver;

    ListenerScanner(ConfigurableListableBeanFactory beans, TopicCatalog topics, ListenerRegistry listeners) {
        this.beans = beans;
        this.topics = topics;
        this.listeners = listeners;
        this.valueResolver = new EmbeddedValueResolver(beans);
    }

    @Override
    public void afterSingletonsInstantiated() {
        BeanMethods.forEach(beans, SyncListener.class, this::add);
    }

    private void add(String beanName, Class<?> type, Method method, SyncListener annotation) {
        ListenerSignature signature = ListenerSignature.of(method, type);
        String location = signature.toString();
        String topicName = resolve(annotation.topic(), "topic", location);
        Topic<?> topic = topicName.isEmpty()
                ? topics.ofType(
                        signature.stateType(),
                        null,
                        "@SyncListener method " + location,
                        "or set the topic attribute of @SyncListener.")
                : topics.named(topicName, signature.stateType(), "@SyncListener method " + location);
        ListenerTarget target = new ListenerTarget(beans, beanName, signature);
        if (beans.containsSingleton(beanName)) {
            target.check();
        }
        String id = resolve(annotation.id(), "id", location);
        listeners.add(
                new ListenerContainer<>(
                        id.isEmpty() ? generatedId(beanName, method) : id,
                        topic,
                        annotation.delivery(),
                        target,
                        errorHandler(annotation, location),
                        autoStartup(annotation, location)),
                location);
    }

    private String generatedId(String beanName, Method method) {
        String id = beanName + "." + method.getName();
        for (int n = 2; listeners.ids().contains(id); n++) {
            id = beanName + "." + method.getName() + "-" + n;
        }
        return id;
    }

    private SyncListenerErrorHandler errorHandler(SyncListener annotation, String location) {
        String name = resolve(annotation.errorHandler(), "errorHandler", location);
        ErrorHandling handling = annotation.errorHandling();
        if (name.isEmpty()) {
            return (listener, error) -> handling;
        }
        try {
            return beans.getBean(name, SyncListenerErrorHandler.class);
        } catch (NoSuchBeanDefinitionException | BeanNotOfRequiredTypeException e) {
            throw new InvalidSyncListenerException(
                    location,
                    "names the error handler '" + name + "', which is not a bean of type SyncListenerErrorHandler.",
                    "Define the bean, or use the errorHandling attribute.");
        }
    }

    private boolean autoStartup(SyncListener annotation, String location) {
        String value = resolve(annotation.autoStartup(), "autoStartup", location);
        if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            throw new InvalidSyncListenerException(
                    location, "has autoStartup = '" + value + "'.", "Set autoStartup to true or false.");
        }
        return Boolean.parseBoolean(value);
    }

    private String resolve(String text, String attribute, String location) {
        try {
            String resolved = valueResolver.resolveStringValue(text);
            return resolved == null ? "" : resolved;
        } catch (RuntimeException e) {
            throw new InvalidSyncListenerException(
                    location,
                    "has " + attribute + " = '" + text + "', which cannot be resolved: " + e.getMessage(),
                    "Define the referenced property or bean, or add a default as in ${name:default}.");
        }
    }
}
