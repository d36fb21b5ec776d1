package org.springframework.retry.imitation;

import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.resilience.annotation.Retryable;

/** An advisor that retries once. The auto-proxy creator applies it together with the transaction advisor. */
public final class RetryAdvisor extends DefaultPointcutAdvisor {

    private static final long serialVersionUID = 1L;

    /** Matches Spring Framework's {@code @Retryable}, which has no other effect in these tests. */
    public RetryAdvisor() {
        super(AnnotationMatchingPointcut.forMethodAnnotation(Retryable.class), (MethodInterceptor) RetryAdvisor::call);
    }

    private static @Nullable Object call(MethodInvocation call) throws Throwable {
        try {
            return ((ProxyMethodInvocation) call).invocableClone().proceed();
        } catch (IllegalStateException e) {
            return call.proceed();
        }
    }
}
