package io.distsync.boot.autoconfigure.method;

import io.distsync.boot.internal.method.MethodAnnotations;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

/**
 * Adds an interceptor to annotated bean methods. The interceptor runs outside existing advice, such as transactions. It
 * runs inside retries and asynchronous execution, whose post-processors run later.
 */
public final class AnnotatedMethodPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor {

    private static final long serialVersionUID = 1L;

    /** The order of the lock post-processor. Advice with a higher order value encloses the lock. */
    public static final int LOCKS = Ordered.LOWEST_PRECEDENCE - 100;

    private final transient AnnotatedMethods<?, ?> methods;

    /**
     * Creates a post-processor that uses class-based proxies, unless {@code spring.aop.proxy-target-class} is {@code
     * false}.
     */
    public AnnotatedMethodPostProcessor(
            AnnotatedMethods<?, ?> methods, MethodInterceptor interceptor, int order, Environment environment) {
        this.methods = methods;
        this.advisor =
                new DefaultPointcutAdvisor(new AnnotationMatchingPointcut(null, methods.type(), true), interceptor);
        setBeforeExistingAdvisors(true);
        setOrder(order);
        setProxyTargetClass(environment.getProperty("spring.aop.proxy-target-class", Boolean.class, true));
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        Object proxy = advise(bean, beanName);
        if (proxy instanceof Advised advised) {
            SpringRetry.moveInsideRetries(advised, advisor);
        }
        if (isEligible(proxy, beanName) || hasEligibleTarget(proxy)) {
            methods.check(proxy);
        }
        return proxy;
    }

    @Override
    protected boolean isEligible(Class<?> targetClass) {
        return MethodAnnotations.isCandidate(targetClass, methods.type()) && super.isEligible(targetClass);
    }

    private Object advise(Object bean, String beanName) {
        try {
            return super.postProcessAfterInitialization(bean, beanName);
        } catch (AopConfigException e) {
            methods.check(bean); // Names the method of a final class.
            throw e;
        }
    }

    /** Checks the target class, because the class of a JDK proxy lacks the target's annotations. */
    private boolean hasEligibleTarget(Object proxy) {
        return AopUtils.isJdkDynamicProxy(proxy)
                && !(proxy instanceof AopInfrastructureBean)
                && isEligible(AopUtils.getTargetClass(proxy));
    }
}
