package io.distsync.boot.internal.job;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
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
        Method method = job.method();
        if (Modifier.isStatic(method.getModifiers())) {
            checkShedLock(job, beans, List.of());
            return new JobTarget(instance, false);
        }
        List<Advised> visible = BodyInterceptor.proxiesOf(instance);
        List<Advised> proxies = beans.getBean(CreatedJobs.class).proxiesOf(instance, job.beanName());
        checkShedLock(job, beans, proxies);
        boolean observed = AopUtils.isAopProxy(instance) && BodyInterceptor.addTo(proxies);
        if (offers(instance, method) && (observed || visible.isEmpty())) {
            return new JobTarget(offers(bean, method) ? bean : instance, observed);
        }
        return new JobTarget(ownProxy(job, instance, visible), true);
    }

    /** Stands in for proxies that are frozen or hide the method. Only the job sees the result, so the bean stays as it is. */
    private static Object ownProxy(JobMethod job, Object bean, List<Advised> proxies) {
        boolean byInterface = AopUtils.isJdkDynamicProxy(bean) && offers(bean, job.method());
        boolean bySubclass =
                isOverridable(job.method()) && !Modifier.isFinal(job.beanType().getModifiers());
        if (proxies.isEmpty() || !(byInterface || bySubclass)) {
            throw job.described()
                    .invalid(
                            "cannot be intercepted by the bean's proxy.",
                            "Remove the private or final modifier, or declare the method in a proxied interface.");
        }
        ProxyFactory copy = BodyInterceptor.copyOf(proxies);
        copy.setProxyTargetClass(!byInterface);
        return copy.getProxy(job.beanType().getClassLoader());
    }

    private static boolean offers(Object bean, Method method) {
        if (AopUtils.isJdkDynamicProxy(bean)) {
            return Stream.of(bean.getClass().getInterfaces())
                    .anyMatch(type -> ClassUtils.hasMethod(type, method.getName(), method.getParameterTypes()));
        }
        return !AopUtils.isAopProxy(bean) || isOverridable(method);
    }

    /** A private or final method would run on the proxy itself, whose fields are empty. */
    private static boolean isOverridable(Method method) {
        return (method.getModifiers() & (Modifier.PRIVATE | Modifier.FINAL)) == 0;
    }

    private static void checkShedLock(JobMethod job, ConfigurableListableBeanFactory beans, List<Advised> proxies) {
        // An object that was registered as a singleton, such as a mock, receives no advice.
        if (!job.annotations().isPresent(FormerLock.SCHEDULER_LOCK) || !beans.containsBeanDefinition(job.beanName())) {
            return;
        }
        if (!hasShedLock(proxies)) {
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

    private static boolean hasShedLock(List<Advised> proxies) {
        return proxies.stream()
                .flatMap(proxy -> Stream.of(proxy.getAdvisors()))
                .anyMatch(advisor -> advisor.getClass().getName().startsWith(SHEDLOCK));
    }
}
