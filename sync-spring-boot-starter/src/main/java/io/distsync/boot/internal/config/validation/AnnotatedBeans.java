package io.distsync.boot.internal.config.validation;

import io.distsync.boot.internal.config.binding.DeclaredBean;
import io.distsync.boot.internal.config.document.DocumentSources;
import io.distsync.boot.internal.method.AnnotationCheck;
import io.distsync.config.ConfigSnapshot;
import io.distsync.internal.value.Classes;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.ClassUtils;

/**
 * Finds the annotations for which the context has an {@link AnnotationCheck}, and remembers the documents from which they
 * were read. It inspects the declared type of a bean until the bean exists. This class is thread-safe.
 */
public final class AnnotatedBeans implements BeanPostProcessor, PriorityOrdered {

    private final ConfigurableListableBeanFactory beans;
    private final DocumentSources sources;
    private final Map<String, Class<?>> types = new ConcurrentSkipListMap<>();
    private final Map<Map.Entry<String, Class<?>>, List<AnnotationUse<?>>> uses = new ConcurrentHashMap<>();
    private final Map<String, ConfigSnapshot> atCreation = new ConcurrentHashMap<>();
    private volatile List<AnnotationCheck<?>> checks = List.of();
    private volatile @Nullable ConfigSnapshot atValidation;
    private volatile @Nullable ConfigSnapshot atStart;

    public AnnotatedBeans(ConfigurableListableBeanFactory beans, DocumentSources sources) {
        this.beans = beans;
        this.sources = sources;
    }

    /** Reads the bean definitions. Creates no beans but the checks. */
    public void scan() {
        checks = Stream.concat(
                        beans.getBeansOfType(AnnotationCheck.class, false, false).values().stream()
                                .<AnnotationCheck<?>>map(check -> (AnnotationCheck<?>) check),
                        ScheduledCheck.ifEnabled(beans).stream())
                .toList();
        DeclaredBean.findAll(beans).stream()
                .filter(bean -> isOfApplication(bean.type()))
                .forEach(bean -> types.putIfAbsent(key(bean.name(), bean.type()), bean.type()));
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        add(bean, name);
        return bean;
    }

    private void add(Object bean, String name) {
        Class<?> type = ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
        if (isOfApplication(type) && !Proxy.isProxyClass(type)) {
            // Objects that are no beans may have any number of names.
            String key = beans.containsLocalBean(name) ? key(name, type) : type.getName();
            types.put(key, type);
            atCreation.putIfAbsent(key, sources.installed());
        }
    }

    /** A scoped proxy and its target count as one bean, and a factory and its product as two. */
    private static String key(String name, Class<?> type) {
        String original = ScopedProxyUtils.isScopedTarget(name) ? ScopedProxyUtils.getOriginalBeanName(name) : name;
        return FactoryBean.class.isAssignableFrom(type) ? BeanFactory.FACTORY_BEAN_PREFIX + original : original;
    }

    static boolean isOfApplication(Class<?> type) {
        return !type.getName().startsWith("org.springframework.") && !Classes.isJdk(type);
    }

    /** Notes that the import has chosen the documents for the first beans. */
    public void markValidated() {
        atValidation = sources.installed();
    }

    /** Notes that all singletons exist, and adds those that were registered without post-processing. */
    public void markStarted() {
        for (String name : beans.getSingletonNames()) {
            Object singleton = beans.containsBeanDefinition(name) ? null : beans.getSingleton(name);
            if (singleton != null) {
                add(singleton, name);
            }
        }
        atStart = sources.installed();
    }

    boolean isValidated() {
        return atValidation != null;
    }

    boolean isStarted() {
        return atStart != null;
    }

    List<AnnotationUse<?>> uses() {
        return types.entrySet().stream()
                .flatMap(bean ->
                        uses
                                .computeIfAbsent(bean, it -> AnnotationUse.findAll(it.getKey(), it.getValue(), checks))
                                .stream())
                .toList();
    }

    /** Returns the documents that a bean's annotations may have read. Some are read with the bean, and others at startup. */
    Stream<ConfigSnapshot> readFrom(String beanName) {
        return Stream.of(atValidation, atCreation.get(beanName), atStart).filter(Objects::nonNull);
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
