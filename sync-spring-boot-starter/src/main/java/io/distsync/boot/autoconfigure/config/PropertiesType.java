package io.distsync.boot.autoconfigure.config;

import java.lang.reflect.AnnotatedElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.Aware;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.validation.annotation.Validated;

/**
 * A {@code @ConfigurationProperties} type of which the binder can create new instances.
 *
 * @param validated whether the type asks for Bean Validation
 */
record PropertiesType(Class<?> type, ConfigurationProperties annotation, BindMethod method, boolean validated) {

    private static final List<String> CONTAINER_ANNOTATIONS = List.of(
            Autowired.class.getName(),
            Value.class.getName(),
            "jakarta.annotation.PostConstruct",
            "jakarta.annotation.Resource",
            "jakarta.inject.Inject");

    /** Finds the types without creating beans. It skips factory methods, whose effects the binder cannot repeat. */
    static List<PropertiesType> findAll(ConfigurableListableBeanFactory beans) {
        return Stream.of(beans.getBeanDefinitionNames())
                .filter(name -> !hasFactoryMethod(beans.getMergedBeanDefinition(name)))
                .map(name -> beans.getType(name, false))
                .filter(Objects::nonNull)
                .map(ClassUtils::getUserClass)
                .distinct()
                .flatMap(type -> of(type, beans).stream())
                .toList();
    }

    private static boolean hasFactoryMethod(BeanDefinition definition) {
        return definition.getFactoryMethodName() != null
                || (definition instanceof RootBeanDefinition root && root.getResolvedFactoryMethod() != null);
    }

    private static Optional<PropertiesType> of(Class<?> type, ConfigurableListableBeanFactory beans) {
        ConfigurationProperties annotation =
                AnnotatedElementUtils.findMergedAnnotation(type, ConfigurationProperties.class);
        if (annotation == null
                || (!annotation.prefix().isEmpty() && KeyRule.isReserved(KeyRule.name(annotation.prefix())))
                || needsContainer(type)) {
            return Optional.empty();
        }
        boolean validated = AnnotatedElementUtils.hasAnnotation(type, Validated.class);
        if (type.isRecord() || isValueObject(type, beans)) {
            return Optional.of(new PropertiesType(type, annotation, BindMethod.VALUE_OBJECT, validated));
        }
        boolean isPlain = Stream.of(type.getDeclaredConstructors()).anyMatch(it -> it.getParameterCount() == 0);
        return isPlain
                ? Optional.of(new PropertiesType(type, annotation, BindMethod.JAVA_BEAN, validated))
                : Optional.empty();
    }

    /** Returns whether an instance is incomplete without injection or an initialization callback. */
    private static boolean needsContainer(Class<?> type) {
        List<AnnotatedElement> members = new ArrayList<>();
        ReflectionUtils.doWithFields(type, members::add);
        ReflectionUtils.doWithMethods(type, members::add);
        return Aware.class.isAssignableFrom(type)
                || InitializingBean.class.isAssignableFrom(type)
                || members.stream()
                        .map(MergedAnnotations::from)
                        .anyMatch(annotations -> CONTAINER_ANNOTATIONS.stream().anyMatch(annotations::isPresent));
    }

    /** Distinguishes a constructor that Spring Boot binds from one that the container autowires. */
    private static boolean isValueObject(Class<?> type, ConfigurableListableBeanFactory beans) {
        return Stream.of(beans.getBeanNamesForType(type, true, false))
                .filter(beans::containsBeanDefinition)
                .anyMatch(name -> beans.getBeanDefinition(name).getAttribute(BindMethod.class.getName())
                        == BindMethod.VALUE_OBJECT);
    }

    String prefix() {
        return annotation.prefix();
    }

    Bindable<?> bindable() {
        return Bindable.of(type)
                .withAnnotations(annotation)
                .withBindMethod(method)
                .withBindRestrictions(Bindable.BindRestriction.NO_DIRECT_PROPERTY);
    }
}
