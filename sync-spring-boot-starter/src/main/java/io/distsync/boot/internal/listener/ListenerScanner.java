package io.distsync.boot.internal.listener;

import io.distsync.Delivery;
import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.Topic;
import io.distsync.boot.ErrorHandling;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncListenerErrorHandler;
import io.distsync.boot.internal.injection.TopicCatalog;
import io.distsync.boot.internal.method.BeanMethods;
import io.distsync.boot.internal.method.Ownership;
import io.distsync.internal.context.MethodListener.Calls;
import io.distsync.internal.context.MethodListener.Demand;
import io.distsync.internal.message.Text;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanNotOfRequiredTypeException;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.annotation.MergedAnnotations;

/**
 * Finds the {@link SyncListener} methods of the context after all singletons are created. The scan inspects classes
 * rather than instances, so it validates lazy beans at startup without creating them.
 */
final class ListenerScanner implements SmartInitializingSingleton {

    private static final Set<String> THREAD_BOUND_SCOPES = Set.of("request", "session", "websocket", "step", "job");

    private final ConfigurableListableBeanFactory beans;
    private final TopicCatalog topics;
    private final ListenerRegistry listeners;
    private final UncalledListeners uncalled;
    private final EmbeddedValueResolver valueResolver;
    private final KeyConversion keys;

    ListenerScanner(
            ConfigurableListableBeanFactory beans,
            TopicCatalog topics,
            ListenerRegistry listeners,
            UncalledListeners uncalled) {
        this.beans = beans;
        this.topics = topics;
        this.listeners = listeners;
        this.uncalled = uncalled;
        this.valueResolver = new EmbeddedValueResolver(beans);
        this.keys = new KeyConversion(beans);
    }

    @Override
    public void afterSingletonsInstantiated() {
        BeanMethods.forEach(beans, SyncListener.class, this::add);
        uncalled.scanned(name -> beans.containsSingleton(name) && !(beans.getSingleton(name) instanceof FactoryBean));
    }

    private void add(String beanName, Class<?> type, Method method, SyncListener annotation) {
        ListenerSignature signature = ListenerSignature.of(method, type);
        String location = signature.toString();
        ListenerAttributes attributes = ListenerAttributes.of(annotation, signature, valueResolver);
        String prefix = attributes.prefix();
        ListenerTarget target = new ListenerTarget(beans, beanName, signature, keys.of(signature, prefix));
        Topic<?> topic = attributes.topicIn(topics, signature);
        if (beans.containsSingleton(beanName)) {
            target.check();
        }
        if (signature.isForMap()) {
            checkMapListener(prefix, location);
        } else {
            checkStateListener(topic, signature);
        }
        checkScope(beanName, location);
        checkSingleAnnotation(method, location);
        uncalled.registered(beanName, method);
        String id = attributes.id();
        listeners.add(
                new ListenerContainer<>(
                        id.isEmpty() ? generatedId(beanName, method) : id,
                        topic,
                        new Demand(
                                calls(signature, annotation),
                                prefix,
                                signature.takesPrevious(),
                                annotation.laterOnly()),
                        ownerships(signature, annotation),
                        target,
                        errorHandler(attributes, annotation.errorHandling(), location),
                        attributes.autoStartup()),
                location);
    }

    private static Calls calls(ListenerSignature signature, SyncListener annotation) {
        if (signature.isForMap()) {
            return signature.form() == ListenerSignature.Form.CHANGES ? Calls.COMMIT : Calls.CHANGE;
        }
        return annotation.delivery() == Delivery.EVERY ? Calls.STATE : Calls.LATEST_STATE;
    }

    /** Uses the sources of this context only, because each context advises its own beans. */
    private List<Ownership> ownerships(ListenerSignature signature, SyncListener annotation) {
        List<Ownership> ownerships = beans.getBeansOfType(Ownership.Source.class, false, false).values().stream()
                .flatMap(source -> source.of(signature.method(), signature.beanType()).stream())
                .toList();
        if (annotation.laterOnly() && !ownerships.isEmpty()) {
            throw ListenerCheck.invalid(
                    signature.toString(),
                    "has laterOnly = true, so it would miss the changes between two leaders or two owners of a shard.",
                    "Remove laterOnly, and let the method remove each entry that it has handled.");
        }
        return ownerships;
    }

    private static void checkSingleAnnotation(Method method, String location) {
        if (MergedAnnotations.from(method).stream(SyncListener.class).count() > 1) {
            UncalledListeners.report(
                    location,
                    "is called for only one of its listener annotations",
                    "Declare a method for each annotation");
        }
    }

    private static void checkMapListener(String prefix, String location) {
        if (prefix.endsWith("*") || prefix.contains("${")) {
            UncalledListeners.report(
                    location,
                    "receives only keys that literally start with '" + Text.quote(prefix) + "'",
                    "Remove the wildcard, or define the property of the placeholder");
        }
    }

    /** Only warns about a map, because one topic can hold both a state and entries. */
    private void checkStateListener(Topic<?> topic, ListenerSignature signature) {
        String remedy = "To listen to a map, declare " + ListenerSignature.MAP_PARAMETERS;
        Class<?> type = signature.stateType().toClass();
        if (topics.isInjectedOnlyAsMap(topic) || type == MapChange.class || type == MapEntry.class) {
            UncalledListeners.report(
                    signature.toString(), "is never called for the entries of map '" + topic.name() + "'", remedy);
        }
    }

    private void checkScope(String beanName, String location) {
        String target = ScopedProxyUtils.getTargetBeanName(beanName);
        String name = beans.containsBeanDefinition(target) ? target : beanName;
        String scope = beans.containsBeanDefinition(name)
                ? beans.getMergedBeanDefinition(name).getScope()
                : null;
        if (scope != null && THREAD_BOUND_SCOPES.contains(scope)) {
            UncalledListeners.report(
                    location,
                    "is never called, because the scope '" + scope + "' is not active on a listener's thread",
                    "Move the method to a singleton");
        }
    }

    private String generatedId(String beanName, Method method) {
        String id = beanName + "." + method.getName();
        for (int n = 2; listeners.ids().contains(id); n++) {
            id = beanName + "." + method.getName() + "-" + n;
        }
        return id;
    }

    private SyncListenerErrorHandler errorHandler(
            ListenerAttributes attributes, ErrorHandling handling, String location) {
        String name = attributes.errorHandler();
        if (name.isEmpty()) {
            return (listener, error) -> handling;
        }
        try {
            return beans.getBean(name, SyncListenerErrorHandler.class);
        } catch (NoSuchBeanDefinitionException | BeanNotOfRequiredTypeException e) {
            throw attributes.unknownErrorHandler(location);
        }
    }
}
