package io.distsync.boot.internal.annotation;

import io.distsync.boot.EachShard;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncJob;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.internal.method.AnnotatedMethodPostProcessor;
import io.distsync.boot.internal.method.BeanMethods;
import io.distsync.boot.internal.method.MethodAnnotations;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.List;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;

/** Passes each bean to the {@link AnnotationSupport} of the annotations on its methods. */
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class AnnotationPostProcessor
        implements SmartInstantiationAwareBeanPostProcessor,
                SmartInitializingSingleton,
                Ordered,
                AopInfrastructureBean {

    /** A leadership check encloses the lock, and the loop over the shards encloses both. */
    private static final List<Route> ROUTES = List.of(
            new Route("syncLockedSupport", List.of(SyncLocked.class)),
            new Route("syncLeaderSupport", List.of(LeaderOnly.class)),
            new Route("syncShardSupport", List.of(EachShard.class)),
            new Route("syncJobSupport", List.of(SyncJob.class, SyncJob.List.class)),
            new Route("syncListenerSupport", List.of(SyncListener.class)));

    private final ConfigurableBeanFactory beans;
    private final EarlyProxies earlyProxies;
    private volatile boolean started;

    private record Route(String beanName, List<Class<? extends Annotation>> annotations) {

        boolean appliesToAny(Class<?>[] types) {
            for (Class<? extends Annotation> annotation : annotations) {
                for (Class<?> type : types) {
                    if (MethodAnnotations.isCandidate(type, annotation)) {
                        return true;
                    }
                }
            }
            return false;
        }
    }

    AnnotationPostProcessor(ConfigurableBeanFactory beans, EarlyProxies earlyProxies) {
        this.beans = beans;
        this.earlyProxies = earlyProxies;
    }

    @Override
    public boolean postProcessAfterInstantiation(Object bean, String beanName) {
        if (beans.isCurrentlyInCreation(beanName) && !supportOfBean(bean).isEmpty()) {
            earlyProxies.instantiated(bean, beanName);
        }
        return true;
    }

    @Override
    public Object getEarlyBeanReference(Object bean, String beanName) {
        Object advised = advise(bean, beanName);
        earlyProxies.exposed(advised, beanName);
        return advised;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        Object early = earlyProxies.resume(bean, beanName);
        Object advised = early == null ? advise(bean, beanName) : early;
        if (started) {
            supportOfBean(bean).forEach(AnnotationPostProcessor::createRecipeForLateBean);
        }
        return advised;
    }

    private Object advise(Object bean, String beanName) {
        Object advised = bean;
        for (AnnotationSupport support : supportOfBean(bean)) {
            advised = support.advise(advised, beanName);
        }
        return advised;
    }

    /** Creates the used recipes, so that a fault in them fails the start instead of the first call. */
    @Override
    public void afterSingletonsInstantiated() {
        started = true;
        for (Route route : ROUTES) {
            if (beans.getSingleton(route.beanName()) instanceof AnnotationSupport support) {
                support.createRecipe();
            }
        }
    }

    /** The first call may come from a thread that cannot create beans, because the holder of the container's lock waits for it. */
    private static void createRecipeForLateBean(AnnotationSupport support) {
        try {
            support.createRecipe();
        } catch (BeanCreationException e) {
            // If the application's own recipe depends on the new bean, the first call obtains the recipe.
            if (!e.contains(BeanCurrentlyInCreationException.class)) {
                throw e;
            }
        }
    }

    @Override
    public Class<?> determineBeanType(Class<?> type, String beanName) {
        Class<?> advised = type;
        for (AnnotationSupport support : supportOf(type)) {
            advised = support.advisedType(advised, beanName);
        }
        return advised;
    }

    @Override
    public int getOrder() {
        return AnnotatedMethodPostProcessor.LOCKS;
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static EarlyProxies syncEarlyProxies() {
        return new EarlyProxies();
    }

    /** Spring calls a post-processor at only one position. This callback has no order, so it follows those that add advice. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static BeanPostProcessor syncAnnotationCompletion(AnnotationPostProcessor processor) {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String beanName) {
                for (AnnotationSupport support : processor.supportOfBean(bean)) {
                    support.complete(bean, beanName);
                }
                return bean;
            }
        };
    }

    /** The class of a JDK proxy lacks the annotations of its target. */
    private List<AnnotationSupport> supportOfBean(Object bean) {
        return supportOf(bean.getClass(), AopUtils.getTargetClass(bean), BeanMethods.classOf(bean));
    }

    private List<AnnotationSupport> supportOf(Class<?>... types) {
        List<AnnotationSupport> found = new ArrayList<>();
        for (Route route : ROUTES) {
            if (route.appliesToAny(types) && beans.containsLocalBean(route.beanName())) {
                found.add(beans.getBean(route.beanName(), AnnotationSupport.class));
            }
        }
        return found;
    }
}
