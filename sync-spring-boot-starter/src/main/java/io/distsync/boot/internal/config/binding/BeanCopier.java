package io.distsync.boot.internal.config.binding;

import io.distsync.boot.internal.config.binding.SharedStateGuard.SharedStateException;
import io.distsync.boot.internal.config.document.Preview;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.AutowiredAnnotationBeanPostProcessor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.EnvironmentAware;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.CommonAnnotationBeanPostProcessor;

/**
 * Creates another instance of a properties bean that needs the container. A bean factory of its own runs the constructor
 * or factory method, the injection and the callbacks against a preview. It has none of the application's post-processors,
 * which would register the copy as a listener or schedule its methods. It must only see stored values.
 */
public final class BeanCopier {

    private final ConfigurableListableBeanFactory beans;

    public BeanCopier(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Returns whether a copy would have to be closed or stopped. */
    public static boolean holdsResources(Object bean) {
        return bean instanceof AutoCloseable || bean instanceof DisposableBean || bean instanceof Lifecycle;
    }

    /**
     * Creates and binds an instance.
     *
     * @param binder fills and returns its argument, or creates a value object if the argument is null
     */
    public Object copy(
            PropertiesType type,
            Preview preview,
            PlaceholdersResolver placeholders,
            Function<@Nullable Object, Object> binder) {
        RootBeanDefinition definition =
                ((RootBeanDefinition) beans.getMergedBeanDefinition(type.beanName())).cloneBeanDefinition();
        definition.setScope(BeanDefinition.SCOPE_PROTOTYPE);
        if (type.method() == BindMethod.VALUE_OBJECT) {
            definition.setInstanceSupplier(() -> binder.apply(null));
        }
        DefaultListableBeanFactory factory = factory(preview, placeholders, new BeanPostProcessor() {
            @Override
            public Object postProcessBeforeInitialization(Object bean, String name) {
                if (bean instanceof EnvironmentAware aware) {
                    aware.setEnvironment(preview.environment());
                }
                if (type.method() == BindMethod.JAVA_BEAN && name.equals(type.beanName())) {
                    if (isOriginal(bean, name)) {
                        throw new SharedStateException("its factory method always returns the same object");
                    }
                    return binder.apply(bean);
                }
                return bean;
            }
        });
        factory.registerBeanDefinition(type.beanName(), definition);
        return factory.getBean(type.beanName());
    }

    @SuppressWarnings("ReferenceEquality") // A copy may equal the original.
    private boolean isOriginal(Object bean, String name) {
        Object original = beans.getSingleton(name);
        return original != null && (bean == original || bean == AopProxyUtils.getSingletonTarget(original));
    }

    private DefaultListableBeanFactory factory(
            Preview preview, PlaceholdersResolver placeholders, BeanPostProcessor binding) {
        DefaultListableBeanFactory factory = new DefaultListableBeanFactory(beans);
        factory.copyConfigurationFrom(beans);
        factory.registerSingleton(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, preview.environment());
        factory.addEmbeddedValueResolver(text -> (String) placeholders.resolvePlaceholders(text));
        // The processor that serves the Aware interfaces is not public.
        factory.getBeanPostProcessors()
                .removeIf(it -> !it.getClass().getSimpleName().equals("ApplicationContextAwareProcessor"));
        CommonAnnotationBeanPostProcessor common = new CommonAnnotationBeanPostProcessor();
        AutowiredAnnotationBeanPostProcessor autowired = new AutowiredAnnotationBeanPostProcessor();
        common.setBeanFactory(factory);
        autowired.setBeanFactory(factory);
        factory.addBeanPostProcessors(List.of(binding, common, autowired));
        return factory;
    }
}
