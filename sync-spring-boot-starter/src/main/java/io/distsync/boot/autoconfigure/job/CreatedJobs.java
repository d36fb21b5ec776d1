package io.distsync.boot.autoconfigure.job;

import io.distsync.boot.internal.method.BeanMethods;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.util.ClassUtils;

/** Reports the jobs of each bean that is created, because its declared type may not have shown them. Thread-safe. */
final class CreatedJobs implements BeanPostProcessor {

    private final Map<Class<?>, List<Method>> methods = new ConcurrentHashMap<>();
    private final List<Created> pending = new ArrayList<>();
    private @Nullable Visitor visitor;

    /** Receives a method with jobs, and the class of its bean behind all proxies. */
    interface Visitor {
        void visit(String beanName, Class<?> type, Method method);
    }

    private record Created(String beanName, Class<?> type) {}

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        if (!(bean instanceof AopInfrastructureBean)) {
            Class<?> type = ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
            if (!jobsOf(type).isEmpty()) {
                boolean scoped = ScopedProxyUtils.isScopedTarget(beanName);
                report(new Created(scoped ? ScopedProxyUtils.getOriginalBeanName(beanName) : beanName, type));
            }
        }
        return bean;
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
