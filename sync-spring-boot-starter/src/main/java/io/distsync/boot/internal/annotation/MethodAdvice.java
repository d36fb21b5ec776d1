package io.distsync.boot.internal.annotation;

import io.distsync.boot.internal.method.AnnotatedMethodPostProcessor;
import io.distsync.boot.internal.method.AnnotatedMethods;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.env.Environment;

/** Supports an annotation with an interceptor that runs outside the existing advice of a method. */
public final class MethodAdvice<I extends MethodInterceptor> implements AnnotationSupport {

    private final AnnotatedMethods<?, ?> methods;
    private final Supplier<I> factory;
    private final ConfigurableBeanFactory beans;
    private final List<AnnotatedMethodPostProcessor> steps = new ArrayList<>();
    private @Nullable String dependency;
    private volatile @Nullable I interceptor;

    /** Creates the advice. It obtains the interceptor only when it needs it, because that depends on the service. */
    public MethodAdvice(AnnotatedMethods<?, ?> methods, Supplier<I> factory, ConfigurableBeanFactory beans) {
        this.methods = methods;
        this.factory = factory;
        this.beans = beans;
        addStep(call -> interceptor().invoke(call), true);
    }

    /** Adds a part of the interceptor that runs inside the existing advice. */
    public MethodAdvice<I> aroundBody(Function<I, MethodInterceptor> part) {
        addStep(body -> part.apply(interceptor()).invoke(body), false);
        return this;
    }

    /** Destroys each annotated bean, and the beans that use it, before the given bean. */
    public MethodAdvice<I> dependingOn(String beanName) {
        dependency = beanName;
        return this;
    }

    private void addStep(MethodInterceptor advice, boolean outside) {
        var step = new AnnotatedMethodPostProcessor(
                methods, advice, AnnotatedMethodPostProcessor.LOCKS, beans.getBean(Environment.class));
        step.setBeforeExistingAdvisors(outside);
        ClassLoader loader = beans.getBeanClassLoader();
        if (loader != null) {
            step.setBeanClassLoader(loader);
        }
        step.setBeanFactory(beans);
        steps.add(step);
    }

    /** Holds no lock, because the factory can wait for the container. Two interceptors would share all their state. */
    private I interceptor() {
        I known = interceptor;
        if (known == null) {
            known = factory.get();
            interceptor = known;
        }
        return known;
    }

    @Override
    public Object advise(Object bean, String beanName) {
        if (dependency != null && beans.containsLocalBean(beanName)) {
            beans.registerDependentBean(dependency, beanName);
        }
        Object advised = bean;
        for (AnnotatedMethodPostProcessor step : steps) {
            advised = step.postProcessAfterInitialization(advised, beanName);
        }
        return advised;
    }

    @Override
    public Class<?> advisedType(Class<?> type, String beanName) {
        return steps.get(0).determineBeanType(type, beanName);
    }

    @Override
    public void createRecipe() {
        I unused = interceptor();
    }
}
