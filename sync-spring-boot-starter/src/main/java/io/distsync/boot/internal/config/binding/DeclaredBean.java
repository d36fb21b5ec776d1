package io.distsync.boot.internal.config.binding;

import java.lang.annotation.Annotation;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The definition of a bean that the container may not have created yet. */
public record DeclaredBean(String name, RootBeanDefinition definition, Class<?> type) {

    public static List<DeclaredBean> findAll(ConfigurableListableBeanFactory beans) {
        List<DeclaredBean> found = new ArrayList<>();
        for (String name : beans.getBeanDefinitionNames()) {
            if (beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                    && !definition.isAbstract()) {
                typeOf(name, beans).ifPresent(type -> found.add(new DeclaredBean(name, definition, type)));
            }
        }
        return found;
    }

    /**
     * Returns the class of a bean, or of its {@code FactoryBean}. For a factory method, this is the return type until the
     * bean exists.
     */
    public static Optional<Class<?>> typeOf(String name, ConfigurableListableBeanFactory beans) {
        try {
            Class<?> type =
                    beans.getType(beans.isFactoryBean(name) ? BeanFactory.FACTORY_BEAN_PREFIX + name : name, false);
            return Optional.ofNullable(type).map(ClassUtils::getUserClass);
        } catch (BeansException | IllegalStateException | LinkageError e) {
            return Optional.empty(); // The container reports this if it creates the bean.
        }
    }

    public @Nullable Method factoryMethod() {
        return definition.getResolvedFactoryMethod();
    }

    /** Returns the annotation of the factory method or else of the class. */
    public <A extends Annotation> @Nullable A annotation(Class<A> annotation) {
        Method factory = factoryMethod();
        A ofFactory = factory == null ? null : AnnotatedElementUtils.findMergedAnnotation(factory, annotation);
        return ofFactory != null ? ofFactory : AnnotatedElementUtils.findMergedAnnotation(type, annotation);
    }

    /** Returns the constructors, fields and methods of the class. */
    public List<AccessibleObject> members() {
        try {
            List<AccessibleObject> members = new ArrayList<>(List.of(type.getDeclaredConstructors()));
            ReflectionUtils.doWithFields(type, members::add);
            ReflectionUtils.doWithMethods(type, members::add, ReflectionUtils.USER_DECLARED_METHODS);
            return members;
        } catch (IllegalStateException | LinkageError e) {
            return List.of(); // A member refers to a missing class, so the container cannot inject it either.
        }
    }
}
