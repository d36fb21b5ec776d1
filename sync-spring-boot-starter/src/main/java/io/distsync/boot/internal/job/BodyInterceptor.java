package io.distsync.boot.internal.job;

import io.distsync.boot.SyncJob;
import io.distsync.boot.internal.method.JobCall;
import java.util.List;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.Pointcuts;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.aop.target.EmptyTargetSource;

/** The innermost advice of a job's method. It joins a proxy that exists for other advice, and never causes one. */
final class BodyInterceptor implements MethodInterceptor {

    private static final Advisor ADVISOR = new DefaultPointcutAdvisor(
            Pointcuts.union(
                    new AnnotationMatchingPointcut(null, SyncJob.class, true),
                    new AnnotationMatchingPointcut(null, SyncJob.List.class, true)),
            new BodyInterceptor());

    /** Returns the proxies of a bean that can be inspected and lead to a target, outermost first. */
    static List<Advised> proxiesOf(Object bean) {
        return Stream.iterate(bean, Advised.class::isInstance, AopProxyUtils::getSingletonTarget)
                .map(Advised.class::cast)
                .takeWhile(proxy -> !(proxy.getTargetSource() instanceof EmptyTargetSource))
                .toList();
    }

    /** Adds the interceptor to the innermost proxy unless that is frozen, and returns whether that proxy has it. */
    static synchronized boolean addTo(List<Advised> proxies) {
        if (proxies.isEmpty()) {
            return false;
        }
        Advised innermost = proxies.get(proxies.size() - 1);
        if (innermost.indexOf(ADVISOR) < 0 && !innermost.isFrozen()) {
            innermost.addAdvisor(ADVISOR);
        }
        return innermost.indexOf(ADVISOR) >= 0;
    }

    /** Prepares a proxy with the target and all advice of the given ones, followed by the interceptor. */
    static ProxyFactory copyOf(List<Advised> proxies) {
        ProxyFactory copy = new ProxyFactory(proxies.get(0).getProxiedInterfaces());
        copy.setTargetSource(proxies.get(proxies.size() - 1).getTargetSource());
        copy.setExposeProxy(proxies.stream().anyMatch(Advised::isExposeProxy));
        proxies.forEach(proxy -> copy.addAdvisors(proxy.getAdvisors()));
        copy.removeAdvisor(ADVISOR);
        copy.addAdvisor(ADVISOR);
        return copy;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        return JobCall.intercept(invocation);
    }
}
