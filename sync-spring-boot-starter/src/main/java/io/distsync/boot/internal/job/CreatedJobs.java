package io.distsync.boot.internal.job;

import io.distsync.boot.internal.annotation.AnnotationSupport;
import io.distsync.boot.internal.method.BeanMethods;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.util.ClassUtils;

/** Prepares the proxy of each new bean with jobs, and reports these jobs, because its declared type may not have shown them. Thread-safe. */
public final class CreatedJobs implements AnnotationSupport {

    private final Map<Class<?>, List<Method>> methods = new ConcurrentHashMap<>();
    private final Map<String, Object> proxies = new ConcurrentHashMap<>();
    private final List<Created> pending = new ArrayList<>();
    private @Nullable Visitor visitor;

    /** Receives a method with jobs, and the class of its bean behind all proxies. */
    interface Visitor {
        void visit(String beanName, Class<?> type, Method method);
    }

    private record Created(String beanName, Class<?> type) {}

    /** Remembers the proxy, because the application's post-processors can hide it. */
    @Override
    public Object advise(Object bean, String beanName) {
        if (bean instanceof Advised && !(bean instanceof AopInfrastructureBean)) {
            proxies.put(beanName, bean);
        }
        return bean;
    }

    /** Adds the interceptor before other threads use the proxy. */
    @Override
    public void complete(Object bean, String beanName) {
        Class<?> type = ClassUtils.getUserClass(BeanMethods.classOf(bean));
        if (!(bean instanceof AopInfrastructureBean) && !jobsOf(type).isEmpty()) {
            BodyInterceptor.addTo(proxiesOf(bean, beanName));
            boolean scoped = ScopedProxyUtils.isScopedTarget(beanName);
            report(new Created(scoped ? ScopedProxyUtils.getOriginalBeanName(beanName) : beanName, type));
        }
    }

    /** Returns the visible proxies of a bean, or else those that it had before a post-processor hid them. */
    List<Advised> proxiesOf(Object bean, String beanName) {
        List<Advised> visible = BodyInterceptor.proxiesOf(bean);
        return visible.isEmpty() ? BodyInterceptor.proxiesOf(proxies.getOrDefault(beanName, bean)) : visible;
    }

    /** Visits the jobs of the beans that were created so far, and from now on those of each new bean. */
    void reportTo(Visitor receiver) {
        List<Created> earlier;
        synchronized (this) {
            visitor = receiver;
            earlier = List.copyOf(pending);
            pending.clear();
        }
        earlier.forEach(this::report);
    }

    private void report(Created bean) {
        Visitor receiver;
        synchronized (this) { // The receiver can create beans, so it runs without the lock.
            receiver = visitor;
            if (receiver == null) {
                pending.add(bean);
                return;
            }
        }
        jobsOf(bean.type()).forEach(method -> receiver.visit(bean.beanName(), bean.type(), method));
    }

    private List<Method> jobsOf(Class<?> type) {
        return methods.computeIfAbsent(
                type,
                key -> JobMethod.ANNOTATIONS.stream()
                        .flatMap(annotation -> BeanMethods.of(key, annotation).keySet().stream())
                        .toList());
    }
}
