package io.distsync.boot.internal.listener;

import io.distsync.boot.SyncListener;
import io.distsync.boot.internal.annotation.AnnotationSupport;
import io.distsync.boot.internal.method.ListenerCall;
import io.distsync.boot.internal.method.MethodAnnotations;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;

/**
 * Adds the interceptors of {@link ListenerCall} to a proxy that has listener methods. It creates no proxy.
 */
final class ListenerAdvice implements AnnotationSupport {

    private final Pointcut listeners = new AnnotationMatchingPointcut(null, SyncListener.class, true);

    private final UncalledListeners uncalled;

    ListenerAdvice(UncalledListeners uncalled) {
        this.uncalled = uncalled;
    }

    @Override
    public void complete(Object bean, String beanName) {
        uncalled.created(bean, beanName);
        if (bean instanceof Advised proxy
                && !(bean instanceof AopInfrastructureBean)
                && !proxy.isFrozen()
                && MethodAnnotations.isCandidate(AopUtils.getTargetClass(bean), SyncListener.class)) {
            Advisor[] advisors = proxy.getAdvisors();
            for (int i = advisors.length - 1; i >= 0; i--) {
                if (advisors[i] instanceof PointcutAdvisor async
                        && async.getAdvice() instanceof AsyncExecutionInterceptor) {
                    proxy.addAdvisor(i + 1, advisor(async.getPointcut(), ListenerCall::afterExecutor));
                    proxy.addAdvisor(i, advisor(async.getPointcut(), ListenerCall::beforeExecutor));
                }
            }
            proxy.addAdvisor(0, advisor(listeners, ListenerCall::aroundAdvice));
            proxy.addAdvisor(advisor(listeners, ListenerCall::aroundBody));
        }
    }

    private static Advisor advisor(Pointcut methods, MethodInterceptor interceptor) {
        return new DefaultPointcutAdvisor(methods, interceptor);
    }
}
