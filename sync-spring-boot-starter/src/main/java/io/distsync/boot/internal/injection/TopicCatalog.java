package io.distsync.boot.internal.injection;

import io.distsync.SyncMap;
import io.distsync.SyncTopic;
import io.distsync.Topic;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.ResolvableType;

/**
 * Resolves the topics of listeners and injection points. The catalog records the first use of each topic, so that a
 * type mismatch fails startup and reports both locations. A {@link Topic} bean takes precedence over a topic derived
 * from a type, because the bean defines the initial value and the options.
 */
public final class TopicCatalog {

    private static final String BEAN = "bean of type Topic";

    private final ObjectProvider<Topic<?>> topics;
    private final ListableBeanFactory beans;
    private final Map<String, Use> uses = new ConcurrentHashMap<>();
    private final Map<String, Boolean> injectedOnlyAsMap = new ConcurrentHashMap<>();

    TopicCatalog(ObjectProvider<Topic<?>> topics, ListableBeanFactory beans) {
        this.topics = topics;
        this.beans = beans;
    }

    /**
     * Resolves a topic from the annotation of its state type, or else from a topic bean of that type. If several beans
     * match, selects the primary bean, or else the bean with the name of the injection point.
     *
     * @param name the name of the field or parameter, or {@code null} to disable matching by name
     * @param remedy the alternative to annotating the type, for the error message
     */
    public Topic<?> ofType(ResolvableType stateType, @Nullable String name, String location, String remedy) {
        Type type = toJavaType(stateType, topic -> true, location);
        SyncTopic annotation = annotation(type);
        if (annotation != null) {
            TopicFailures.checkName(annotation.value(), "@SyncTopic on " + type.getTypeName());
            return recordUse(Topic.of((Class<?>) type), type, location);
        }
        List<Topic<?>> declared = declared(topic -> topic.type().equals(type));
        if (declared.isEmpty()) {
            throw TopicFailures.unnamed(location, type.getTypeName(), remedy);
        }
        return recordUse(
                declared.size() == 1 ? declared.get(0) : selectBean(declared, type, name, location), type, location);
    }

    private Topic<?> selectBean(List<Topic<?>> declared, Type type, @Nullable String name, String location) {
        ResolvableType beanType = ResolvableType.forClassWithGenerics(Topic.class, ResolvableType.forType(type));
        Topic<?> primary = beans.<Topic<?>>getBeanProvider(beanType).getIfUnique();
        if (primary != null) {
            return primary;
        }
        Map<String, Topic<?>> named = new TreeMap<>();
        for (String bean : BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, Topic.class)) {
            Topic<?> topic = beans.getBean(bean, Topic.class);
            if (declared.contains(topic)) {
                named.put(bean, topic);
            }
        }
        Topic<?> chosen = name == null ? null : named.get(name);
        if (chosen == null) {
            throw new SyncConfigurationException(
                    "Several topics match " + location + ": the beans of type Topic for " + type.getTypeName() + " are "
                            + named.keySet() + ".",
                    "Select a topic with @Qualifier at the injection point or with the topic attribute of "
                            + "@SyncListener, or mark one bean as @Primary.");
        }
        return chosen;
    }

    /** Returns a catalog with the same uses, in which further uses can be tried out. */
    public TopicCatalog copy() {
        TopicCatalog copy = new TopicCatalog(topics, beans);
        copy.uses.putAll(uses);
        return copy;
    }

    /** Resolves a topic by bean name. */
    Topic<?> ofBean(String name, ResolvableType stateType, String location) {
        Topic<?> topic = beans.getBean(name, Topic.class);
        return recordUse(topic, toJavaType(stateType, topic::equals, location), location);
    }

    /** Resolves a topic by topic name. */
    public Topic<?> named(String name, ResolvableType stateType, String location) {
        Type type = toJavaType(stateType, topic -> topic.name().equals(name), location);
        TopicFailures.checkName(name, location);
        return recordUse(
                annotation(type) == null
                        ? Topic.ofGeneric(name, type)
                        : Topic.of((Class<?>) type).withName(name),
                type,
                location);
    }

    /** Returns whether the beans so far have a {@link SyncMap} of the topic, and no handle on its state. */
    public boolean isInjectedOnlyAsMap(Topic<?> topic) {
        return injectedOnlyAsMap.getOrDefault(topic.name(), false);
    }

    void recordInjection(Topic<?> topic, Class<?> injectedType) {
        injectedOnlyAsMap.merge(topic.name(), injectedType == SyncMap.class, Boolean::logicalAnd);
    }

    private Topic<?> recordUse(Topic<?> derived, Type type, String location) {
        String name = derived.name();
        Use first = uses.get(name);
        if (first == null) {
            List<Topic<?>> declared = declared(topic -> topic.name().equals(name));
            Use candidate = declared.isEmpty() ? new Use(derived, location) : new Use(declared.get(0), BEAN);
            Use existing = uses.putIfAbsent(name, candidate);
            first = existing == null ? candidate : existing;
        }
        if (!first.topic().type().equals(type)) {
            throw TopicFailures.typeMismatch(name, first.topic().type(), first.location(), type, location);
        }
        return first.topic();
    }

    private List<Topic<?>> declared(Predicate<Topic<?>> matcher) {
        return topics.stream().filter(matcher).toList();
    }

    private static @Nullable SyncTopic annotation(Type type) {
        return type instanceof Class<?> c ? c.getAnnotation(SyncTopic.class) : null;
    }

    /**
     * Returns the class or parameterized type, which is the form that the service compares. Its variables are resolved, unless the application
     * has declared a topic of the unresolved type.
     */
    private Type toJavaType(ResolvableType stateType, Predicate<Topic<?>> isCandidate, String location) {
        Type unresolved =
                stateType.getType() instanceof ParameterizedType parameterized ? parameterized : stateType.resolve();
        if (unresolved == null) {
            throw TopicFailures.untyped(location);
        }
        Type resolved = ResolvedTypes.of(stateType);
        if (!(resolved instanceof ParameterizedType) || resolved.equals(unresolved) || annotation(unresolved) != null) {
            return unresolved;
        }
        List<Type> known = Stream.concat(topics.stream(), uses.values().stream().map(Use::topic))
                .filter(isCandidate)
                .map(Topic::type)
                .toList();
        return known.contains(unresolved) && !known.contains(resolved) ? unresolved : resolved;
    }

    private record Use(Topic<?> topic, String location) {}
}
