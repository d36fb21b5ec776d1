package io.distsync.boot.internal.method;

import io.distsync.boot.autoconfigure.SyncConfigurationException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodClassKey;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/** Parses and caches the attributes of bean methods that have a given annotation. Thread-safe. */
public final class AnnotatedMethods<A extends Annotation, M> {

    /** Parses the annotation of a method. */
    public interface Reader<A, M> {

        /**
         * Returns the resolved attributes of the method.
         *
         * @throws SyncConfigurationException if the method or its annotation is invalid
         */
        M read(InterceptedMethod described, Method method, A annotation);
    }

    private final Class<A> type;
    private final Reader<A, M> reader;
    private final Map<MethodClassKey, M> read = new ConcurrentHashMap<>();
    private final Set<Class<?>> checked = ConcurrentHashMap.newKeySet();

    /** Creates an empty cache that parses annotations of the given type with the reader. */
    public AnnotatedMethods(Class<A> type, Reader<A, M> reader) {
        this.type = type;
        this.reader = reader;
    }

    /** Returns the annotation type that marks the methods. */
    public Class<A> type() {
        return type;
    }

    /** Returns the resolved attributes of an annotated method. */
    public M of(Method method, Class<?> beanType) {
        Method specific = BeanMethods.implementationOf(method, beanType);
        return read.computeIfAbsent(
                new MethodClassKey(specific, beanType),
                key -> reader.read(
                        InterceptedMethod.of(type, specific, beanType),
                        specific,
                        Objects.requireNonNull(annotation(specific))));
    }

    /** Returns the resolved attributes of a method, or nothing if it lacks the annotation. */
    public Optional<M> find(Method method, Class<?> beanType) {
        return Optional.ofNullable(annotation(method)).map(present -> of(method, beanType));
    }

    private @Nullable A annotation(Method method) {
        return AnnotatedElementUtils.findMergedAnnotation(method, type);
    }

    /** Returns the attributes of all methods parsed so far. */
    public Collection<M> all() {
        return read.values();
    }

    /**
     * Parses all annotated methods of a bean and verifies that the proxy intercepts them.
     *
     * @throws SyncConfigurationException if a method is invalid
     */
    void check(Object proxy) {
        Class<?> beanType = BeanMethods.classOf(proxy);
        check(proxy, beanType);
        // The class behind a repository of Spring Data does not implement its interface.
        Stream.of(proxy.getClass().getInterfaces())
                .filter(introduced -> !introduced.isAssignableFrom(beanType))
                .forEach(introduced -> check(proxy, introduced));
    }

    private void check(Object proxy, Class<?> beanType) {
        Map<Method, A> annotated =
                MethodIntrospector.selectMethods(beanType, (MethodIntrospector.MetadataLookup<A>) this::annotation);
        annotated.keySet().forEach(method -> {
            InterceptedMethod.of(type, method, beanType).checkIntercepted(method, proxy);
            M unused = of(method, beanType);
        });
        if (!annotated.isEmpty() && !checked.contains(beanType)) {
            Map<Method, A> own = new HashMap<>(annotated);
            own.keySet().removeIf(method -> beanType.isInterface() && isOfFragment(method));
            SelfInvocations.refuse(ClassUtils.getUserClass(beanType), own);
            checked.add(beanType);
        }
    }

    /** A repository passes such a call to another bean, which has its own proxy. */
    private boolean isOfFragment(Method method) {
        return !method.isDefault()
                && checked.stream()
                        .anyMatch(bean -> !bean.isInterface()
                                && !Proxy.isProxyClass(bean)
                                && method.getDeclaringClass().isAssignableFrom(bean));
    }
}
