package io.distsync.boot.internal.method;

import java.util.Objects;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.DefaultAdvisorChainFactory;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.aop.target.SingletonTargetSource;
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
        if (hasAdvice(bean)) {
            return bean;
        }
        Object proxy = advise(hasEligibleTarget(bean) && !acceptsAdvice(bean) ? enclose(bean) : bean, beanName);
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

    /** A bean can be another bean, or a proxy for it. A second loop over the shards would repeat each call. */
    private boolean hasAdvice(Object bean) {
        return Stream.iterate(bean, Advised.class::isInstance, AopProxyUtils::getSingletonTarget)
                .anyMatch(proxy -> ((Advised) proxy).indexOf(Objects.requireNonNull(advisor)) >= 0);
    }

    private boolean acceptsAdvice(Object bean) {
        return bean instanceof Advised proxy && !proxy.isFrozen() && isEligible(AopUtils.getTargetClass(bean));
    }

    /** Encloses a frozen, opaque or nested JDK proxy in one that accepts advice and shows the annotated class to pointcuts. */
    private Object enclose(Object proxy) {
        Class<?> type = BeanMethods.classOf(proxy);
        ProxyFactory outer = new ProxyFactory(proxy.getClass().getInterfaces());
        outer.setTargetSource(new SingletonTargetSource(proxy) {
            @Override
            public Class<?> getTargetClass() {
                return type;
            }
        });
        outer.setAdvisorChainFactory((config, method, proxyClass) ->
                DefaultAdvisorChainFactory.INSTANCE.getInterceptorsAndDynamicInterceptionAdvice(config, method, type));
        return outer.getProxy(getProxyClassLoader());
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
                && isEligible(BeanMethods.classOf(proxy));
    }
}
