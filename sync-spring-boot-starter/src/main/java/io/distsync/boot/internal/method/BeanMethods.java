package io.distsync.boot.internal.method;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.DecoratingProxy;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/** Finds the annotated methods of all beans. It inspects classes rather than instances, so it creates no lazy bean. */
public final class BeanMethods {

    /** Receives each annotated method. */
    public interface Visitor<A> {

        /** Receives a method, and the class of its bean behind all proxies. */
        void visit(String beanName, Class<?> type, Method method, A annotation);
    }

    private BeanMethods() {}

    /** Visits the methods that have the annotation directly, as a meta-annotation or by inheritance. */
    public static <A extends Annotation> void forEach(
            ConfigurableListableBeanFactory beans, Class<A> annotation, Visitor<A> visitor) {
        for (String beanName : beans.getBeanNamesForType(Object.class)) {
            // A scoped target is scanned through its proxy, which is a separate bean.
            Class<?> type = ScopedProxyUtils.isScopedTarget(beanName) ? null : targetClass(beans, beanName);
            if (type != null) {
                of(type, annotation)
                        .forEach((method, found) ->
                                visitor.visit(beanName, ClassUtils.getUserClass(type), method, found));
            }
        }
    }

    /** Returns the methods of a class that have the annotation directly, as a meta-annotation or by inheritance. */
    public static <A extends Annotation> Map<Method, A> of(Class<?> type, Class<A> annotation) {
        return MethodAnnotations.isCandidate(type, annotation)
                ? MethodIntrospector.selectMethods(type, (MethodIntrospector.MetadataLookup<A>)
                        method -> AnnotatedElementUtils.findMergedAnnotation(method, annotation))
                : Map.of();
    }

    /** Returns the target of a call, or the proxy if it has none, as an HTTP interface client does. */
    public static Object beanOf(MethodInvocation call) {
        return Objects.requireNonNullElseGet(call.getThis(), () -> ((ProxyMethodInvocation) call).getProxy());
    }

    /** Returns the most specific method. It skips that of a JDK proxy, which lacks the names of its parameters. */
    public static Method implementationOf(Method method, Class<?> beanType) {
        return Proxy.isProxyClass(beanType) ? method : AopUtils.getMostSpecificMethod(method, beanType);
    }

    /** Returns the class of a bean behind all its proxies. */
    public static Class<?> classOf(Object bean) {
        // An opaque JDK proxy reveals its target only as the decorated class. Without a target, that is the class of
        // its configuration.
        if (!(bean instanceof Advised)
                && bean instanceof DecoratingProxy opaque
                && !Advised.class.isAssignableFrom(opaque.getDecoratedClass())) {
            return opaque.getDecoratedClass();
        }
        return AopProxyUtils.ultimateTargetClass(bean);
    }

    private static @Nullable Class<?> targetClass(ConfigurableListableBeanFactory beans, String beanName) {
        String scopedTarget = ScopedProxyUtils.getTargetBeanName(beanName);
        String definition = beans.containsBeanDefinition(scopedTarget) ? scopedTarget : beanName;
        Object singleton = beans.getSingleton(definition);
        return singleton == null || singleton instanceof FactoryBean
                ? AutoProxyUtils.determineTargetClass(beans, definition)
                : classOf(singleton);
    }
}
