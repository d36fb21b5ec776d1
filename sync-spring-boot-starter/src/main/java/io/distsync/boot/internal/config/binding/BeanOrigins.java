package io.distsync.boot.internal.config.binding;

import io.distsync.boot.internal.config.document.DocumentSources;
import io.distsync.config.ConfigSnapshot;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.ClassUtils;

/** Remembers the state of each {@code @ConfigurationProperties} bean just before Spring Boot binds it. */
public final class BeanOrigins implements BeanPostProcessor, PriorityOrdered {

    private final ConfigurableListableBeanFactory beans;
    private final DocumentSources sources;
    private final Map<String, Origin> origins = new ConcurrentHashMap<>();

    /**
     * A bean, and its state before the binding.
     *
     * @param bean the application's instance, without proxies
     * @param snapshot the documents that it is bound to
     * @param template a copy of the unbound instance, if one can be made
     * @param needsContainer whether injection or a callback completes the instance
     */
    public record Origin(
            Object bean, ConfigSnapshot snapshot, @Nullable Object template, boolean needsContainer) {}

    public BeanOrigins(ConfigurableListableBeanFactory beans, DocumentSources sources) {
        this.beans = beans;
        this.sources = sources;
    }

    /** Returns nothing until the container has created the bean. */
    public Optional<Origin> of(PropertiesType type) {
        return Optional.ofNullable(origins.get(type.beanName()));
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (!origins.containsKey(name)
                && beans.containsBeanDefinition(name)
                && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition) {
            DeclaredBean declared = new DeclaredBean(name, definition, ClassUtils.getUserClass(bean));
            PropertiesType.of(declared).ifPresent(type -> {
                Object template = type.isReserved() || type.hasStaticState()
                        ? null
                        : DeepCopy.of(bean).orElse(null);
                origins.putIfAbsent(
                        name, new Origin(bean, sources.installed(), template, PropertiesType.needsContainer(declared)));
            });
        }
        return bean;
    }

    /** Precedes Spring Boot's binding post-processor. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
