package io.distsync.boot.autoconfigure.job;

import io.distsync.boot.SyncLocked;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * The object on which an attempt calls its method.
 *
 * @param observed whether the call passes a {@link BodyInterceptor}. Otherwise, a call counts as an execution of the body
 */
record JobTarget(Object bean, boolean observed) {

    private static final String SHEDLOCK = "net.javacrumbs.shedlock.";
    private static final String TRANSACTIONS = "org.springframework.transaction.";

    /** Verifies a singleton before its first attempt. The scope of a scoped proxy may not be active yet. */
    static void check(JobMethod job, ConfigurableListableBeanFactory beans) {
        if (beans.isSingleton(job.beanName()) && !(beans.getBean(job.beanName()) instanceof ScopedObject)) {
            JobTarget unused = of(job, beans);
        }
    }

    /** Looks up the bean, and verifies that a call passes the advice on which the job relies. */
    static JobTarget of(JobMethod job, ConfigurableListableBeanFactory beans) {
        Object bean = beans.getBean(job.beanName());
        Object instance = bean instanceof ScopedObject scoped ? scoped.getTargetObject() : bean;
        boolean isStatic = Modifier.isStatic(job.method().getModifiers());
        if (!isStatic && !offers(instance, job.method())) {
            throw job.described()
                    .invalid(
                            "cannot be intercepted by the bean's proxy.",
                            "Remove the private or final modifier, or declare the method in a proxied interface.");
        }
        List<Advised> proxies = isStatic ? List.of() : BodyInterceptor.proxiesOf(instance);
        boolean observed = BodyInterceptor.addTo(proxies);
        if (!observed
                && (hasAdvisor(proxies, TRANSACTIONS)
                        || hasAdvisor(proxies, SHEDLOCK)
                        || (!proxies.isEmpty() && job.annotations().isPresent(SyncLocked.class)))) {
            throw job.described()
                    .invalid(
                            "belongs to a proxy that hides whether the method has run.",
                            "Move the method to an ordinary bean, which can call this one.");
        }
        // An object that was registered as a singleton, such as a mock, receives no advice.
        if (job.annotations().isPresent(FormerLock.SCHEDULER_LOCK) && beans.containsBeanDefinition(job.beanName())) {
            checkShedLock(job, proxies);
        }
        return new JobTarget(!isStatic && offers(bean, job.method()) ? bean : instance, observed);
    }

    /** A private or final method would run on the proxy itself, whose fields are empty. */
    private static boolean offers(Object bean, Method method) {
        if (AopUtils.isJdkDynamicProxy(bean)) {
            return Stream.of(bean.getClass().getInterfaces())
                    .anyMatch(type -> ClassUtils.hasMethod(type, method.getName(), method.getParameterTypes()));
        }
        return !AopUtils.isAopProxy(bean) || (method.getModifiers() & (Modifier.PRIVATE | Modifier.FINAL)) == 0;
    }

    private static void checkShedLock(JobMethod job, List<Advised> proxies) {
        if (!hasAdvisor(proxies, SHEDLOCK)) {
            throw job.described()
                    .invalid(
                            "has @SchedulerLock, but ShedLock does not intercept it, so old nodes would not be excluded.",
                            "Use @EnableSchedulerLock with the intercept mode PROXY_METHOD, or remove @SchedulerLock.");
        }
        if (job.isReactive()) {
            throw job.described()
                    .invalid(
                            "has @SchedulerLock, but ShedLock would release the lock before the reactive work.",
                            "Wait for the work in the method, or remove @SchedulerLock.");
        }
    }

    private static boolean hasAdvisor(List<Advised> proxies, String packages) {
        return proxies.stream()
                .flatMap(proxy -> Stream.of(proxy.getAdvisors()))
                .anyMatch(advisor -> advisor.getClass().getName().startsWith(packages));
    }
}
