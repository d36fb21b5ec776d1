package io.distsync.boot.internal.listener;

import io.distsync.boot.SyncListener;
import io.distsync.boot.internal.method.BeanMethods;
import io.distsync.internal.log.LogEvent;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;

/**
 * Reports the listener methods that receive no changes. The scan at startup sees only the declared type of a lazy or prototype
 * bean, so this class also checks the first instance of each class.
 */
final class UncalledListeners {

    private static final Logger log = LoggerFactory.getLogger(UncalledListeners.class);

    private record Registered(String beanName, String methodName) {}

    private final Set<Registered> registered = ConcurrentHashMap.newKeySet();
    private final Set<Class<?>> seen = ConcurrentHashMap.newKeySet();
    private final Map<Class<?>, String> unchecked = new ConcurrentHashMap<>();
    private volatile boolean scanned;

    static void report(String method, String problem, String remedy) {
        LogEvent.LISTENER_NOT_CALLED.on(log).log("The @SyncListener method {} {}. {}", method, problem, remedy);
    }

    void registered(String beanName, Method method) {
        registered.add(new Registered(beanName, method.getName()));
        registered.add(new Registered(ScopedProxyUtils.getTargetBeanName(beanName), method.getName()));
    }

    /** Ends the scan, which has already inspected the classes of the singletons. */
    void scanned(Predicate<String> isSingleton) {
        unchecked.values().removeIf(isSingleton);
        scanned = true;
        unchecked.forEach(this::check);
    }

    void created(Object bean, String beanName) {
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        if (seen.add(type)) {
            unchecked.put(type, beanName);
            if (scanned) {
                check(type, beanName);
            }
        }
    }

    private void check(Class<?> type, String beanName) {
        if (!unchecked.remove(type, beanName)) {
            return;
        }
        for (Method method : listenerMethods(type)) {
            if (!registered.contains(new Registered(beanName, method.getName()))) {
                report(
                        method.getDeclaringClass().getName() + "." + method.getName(),
                        "is never called, because the class of bean '" + beanName + "' was unknown at startup",
                        "Make the bean an eager singleton, or declare its class as the return type of its @Bean method");
            }
        }
    }

    private static Set<Method> listenerMethods(Class<?> type) {
        try {
            return BeanMethods.of(type, SyncListener.class).keySet();
        } catch (IllegalStateException | LinkageError e) {
            log.debug("Cannot inspect {}", type, e); // A missing optional library must not fail the creation of a bean.
            return Set.of();
        }
    }
}
