package io.distsync.boot.internal.lock;

import io.distsync.boot.SyncLocked;
import io.distsync.boot.internal.method.AnnotatedMethods;
import io.distsync.boot.internal.method.BeanMethods;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.annotation.RegisterReflection;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.expression.TypeConverter;
import org.springframework.expression.spel.support.StandardTypeConverter;

/** Caches the attributes of {@link SyncLocked} methods and evaluates their lock names. */
@RegisterReflection(classes = LockedCall.class, memberCategories = MemberCategory.INVOKE_PUBLIC_METHODS)
public final class LockedMethods {

    private final ConfigurableBeanFactory beans;
    private final TypeConverter converter;
    private final AnnotatedMethods<SyncLocked, LockedMethod> methods;

    public LockedMethods(ConfigurableBeanFactory beans) {
        this.beans = beans;
        DefaultConversionService conversions = new DefaultConversionService();
        conversions.addConverter(Object.class, String.class, NamePart::textOf); // as in 'order:' + #order
        converter = new StandardTypeConverter(conversions);
        methods = new AnnotatedMethods<>(
                SyncLocked.class,
                (described, method, annotation) -> LockedMethod.of(described, method, annotation, this::resolve));
    }

    private String resolve(String text) {
        return String.valueOf(beans.resolveEmbeddedValue(text));
    }

    public AnnotatedMethods<SyncLocked, LockedMethod> methods() {
        return methods;
    }

    LockedMethod of(Method method, Class<?> beanType) {
        return methods.of(method, beanType);
    }

    /** Returns the lock name for a call. */
    String name(LockedMethod locked, Method method, @Nullable Object[] arguments, Object target) {
        Class<?> type = BeanMethods.classOf(target);
        Method specific = BeanMethods.implementationOf(method, type);
        MethodBasedEvaluationContext call = new MethodBasedEvaluationContext(
                new LockedCall(specific, arguments, target, type), specific, arguments, LockName.PARAMETER_NAMES);
        call.setTypeConverter(converter);
        call.setBeanResolver(new BeanFactoryResolver(beans));
        return locked.name().evaluate(call);
    }
}
