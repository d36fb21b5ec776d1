package io.distsync.boot.internal.config.binding;

import io.distsync.boot.internal.config.document.KeyRule;
import java.lang.annotation.Annotation;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.Aware;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.InstanceSupplier;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.validation.annotation.Validated;

/**
 * A {@code @ConfigurationProperties} bean, as its definition describes it.
 *
 * @param declared the class of the bean, or the return type of its factory method
 * @param simple whether a constructor and the binder suffice to create the bean
 * @param hasStaticState whether the bean is a JavaBean with a static field that is not final
 */
public record PropertiesType(
        String beanName,
        ResolvableType declared,
        ConfigurationProperties annotation,
        @Nullable Validated validated,
        BindMethod method,
        boolean simple,
        boolean hasStaticState) {

    private static final List<String> CONTAINER_ANNOTATIONS = List.of(
            Autowired.class.getName(),
            Value.class.getName(),
            "jakarta.annotation.PostConstruct",
            "jakarta.annotation.Resource",
            "jakarta.inject.Inject");

    /** Finds the types without creating beans. */
    public static List<PropertiesType> findAll(ConfigurableListableBeanFactory beans) {
        return DeclaredBean.findAll(beans).stream()
                .flatMap(bean -> of(bean).stream())
                .toList();
    }

    static Optional<PropertiesType> of(DeclaredBean bean) {
        ConfigurationProperties annotation = bean.annotation(ConfigurationProperties.class);
        if (annotation == null) {
            return Optional.empty();
        }
        // Only this attribute distinguishes a constructor that Spring Boot binds from one that the container autowires.
        BindMethod method = bean.definition().getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT
                ? BindMethod.VALUE_OBJECT
                : BindMethod.JAVA_BEAN;
        Method factory = bean.factoryMethod();
        return Optional.of(new PropertiesType(
                bean.name(),
                factory == null ? ResolvableType.forClass(bean.type()) : ResolvableType.forMethodReturnType(factory),
                annotation,
                bean.annotation(Validated.class),
                method,
                (method == BindMethod.VALUE_OBJECT || canInstantiate(bean)) && !needsContainer(bean),
                method == BindMethod.JAVA_BEAN && bean.members().stream().anyMatch(PropertiesType::isStaticState)));
    }

    private static boolean canInstantiate(DeclaredBean bean) {
        RootBeanDefinition definition = bean.definition();
        Supplier<?> supplier = definition.getInstanceSupplier();
        return bean.factoryMethod() == null
                && definition.getFactoryMethodName() == null
                && (supplier == null || supplier instanceof InstanceSupplier) // Generated ahead of time.
                && !definition.hasConstructorArgumentValues()
                && Stream.of(bean.type().getDeclaredConstructors()).anyMatch(it -> it.getParameterCount() == 0);
    }

    /** A constructor or setter that writes such a field would publish the values of a candidate. */
    private static boolean isStaticState(AccessibleObject member) {
        return member instanceof Field field
                && !field.isSynthetic()
                && Modifier.isStatic(field.getModifiers())
                && !Modifier.isFinal(field.getModifiers());
    }

    /** Returns whether an instance is incomplete without injection or an initialization callback. */
    static boolean needsContainer(DeclaredBean bean) {
        return bean.definition().hasPropertyValues()
                || bean.definition().getInitMethodName() != null
                || Aware.class.isAssignableFrom(bean.type())
                || InitializingBean.class.isAssignableFrom(bean.type())
                || bean.members().stream()
                        .map(MergedAnnotations::from)
                        .anyMatch(annotations -> CONTAINER_ANNOTATIONS.stream().anyMatch(annotations::isPresent));
    }

    /** Returns whether a candidate may be bound to a new instance. */
    public boolean plain() {
        return simple && !hasStaticState;
    }

    public Class<?> type() {
        return declared.toClass();
    }

    public String prefix() {
        return annotation.prefix();
    }

    public boolean isReserved() {
        return !prefix().isEmpty() && KeyRule.isReserved(KeyRule.name(prefix()));
    }

    /**
     * Returns the target of a binding.
     *
     * @param instance the object to fill, unless this is a value object
     */
    public Bindable<?> bindable(@Nullable Object instance) {
        Bindable<Object> bindable = Bindable.<Object>of(declared)
                .withAnnotations(
                        validated == null ? new Annotation[] {annotation} : new Annotation[] {annotation, validated})
                .withBindMethod(method);
        return instance == null ? bindable : bindable.withExistingValue(instance);
    }
}
