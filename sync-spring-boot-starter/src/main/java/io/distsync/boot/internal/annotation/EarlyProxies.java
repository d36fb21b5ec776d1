package io.distsync.boot.internal.annotation;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Keeps one proxy for a singleton that a circular reference has obtained before its initialization. Thread-safe.
 *
 * <p>Spring passes the plain instance of such a bean to the post-processors, and publishes the early proxy only if they return that instance.
 * {@code @Scheduled} would then call the instance without its lock, and {@code @Async} would wrap it in a second proxy. {@link
 * AnnotationPostProcessor} therefore passes the early proxy on, and this class restores the instance at the end. It is a {@link
 * MergedBeanDefinitionPostProcessor} without an order, because Spring calls those last.
 */
final class EarlyProxies
        implements SmartInstantiationAwareBeanPostProcessor, MergedBeanDefinitionPostProcessor, AopInfrastructureBean {

    private final Map<String, InCreation> beans = new ConcurrentHashMap<>();

    /** False while Spring creates the beans on which other post-processors depend. */
    private volatile boolean registered;

    private record InCreation(Object instance, @Nullable Object proxy) {}

    void instantiated(Object instance, String beanName) {
        beans.put(beanName, new InCreation(instance, null));
    }

    void exposed(Object proxy, String beanName) {
        beans.computeIfPresent(beanName, (name, bean) -> new InCreation(bean.instance(), proxy));
    }

    /** Returns the object for the next post-processor, or {@code null} if the bean has no early proxy. */
    @Nullable
    Object resume(Object instance, @Nullable String beanName) {
        InCreation bean = beanName == null ? null : beans.get(beanName);
        if (bean == null || bean.proxy() == null || bean.instance() != instance) {
            return null;
        }
        return registered ? bean.proxy() : instance;
    }

    @Override
    public Object getEarlyBeanReference(Object bean, String beanName) {
        registered = true;
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object result, @Nullable String beanName) {
        InCreation bean = beanName == null ? null : beans.remove(beanName);
        return bean != null && bean.proxy() == result ? bean.instance() : result;
    }

    @Override
    public void postProcessMergedBeanDefinition(RootBeanDefinition definition, Class<?> type, String beanName) {}
}
