package io.distsync.boot.internal.config.binding;

import io.distsync.internal.value.Classes;
import java.lang.reflect.Modifier;
import java.util.BitSet;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.objenesis.SpringObjenesis;

/**
 * Converts the properties of a JavaBean without running its code. A constructor or a factory method may open connections,
 * and a setter may need injected fields. The binder therefore inspects a blank object that no constructor has initialized,
 * and this handler discards each value before the binder would set it.
 */
public final class DryRun extends AbstractBindHandler {

    private static final SpringObjenesis OBJENESIS = new SpringObjenesis();

    /** The depths at which the binder is inside a blank object. */
    private final BitSet blankDepths = new BitSet();

    public DryRun(BindHandler parent) {
        super(parent);
    }

    /** Returns a blank object, unless the type is abstract or the runtime cannot allocate it. */
    public static @Nullable Object blank(Class<?> type) {
        try {
            return Modifier.isAbstract(type.getModifiers()) ? null : OBJENESIS.newInstance(type);
        } catch (RuntimeException | LinkageError e) {
            return null;
        }
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        int depth = context.getDepth();
        Bindable<T> actual = super.onStart(name, target, context);
        Class<?> type = target.getType().toClass();
        boolean isAggregate =
                Map.class.isAssignableFrom(type) || Collection.class.isAssignableFrom(type) || type.isArray();
        blankDepths.set(depth, depth == 0 && !isAggregate);
        if (actual == null || actual.getValue() == null || blankDepths.get(depth)) {
            return actual;
        }
        if (isAggregate || !isBlankParent(depth)) {
            return isBlankParent(depth) || depth == 0 ? actual.withSuppliedValue(null) : actual;
        }
        // The supplier calls a getter of the blank parent.
        return actual.withSuppliedValue(() -> nested(type, depth));
    }

    @SuppressWarnings({"unchecked", "NullAway", "TypeParameterUnusedInFormals"
    }) // The binder accepts null from a getter.
    private <T> T nested(Class<?> type, int depth) {
        Object blank = type.isRecord() || Classes.isJdk(type) ? null : blank(type);
        blankDepths.set(depth, blank != null);
        return (T) blank;
    }

    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        Object value = super.onSuccess(name, target, context, result);
        return isBlankParent(context.getDepth()) ? null : value;
    }

    /** A handler that ignores invalid fields returns the existing value, which the binder would set. */
    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        Object value = super.onFailure(name, target, context, error);
        return isBlankParent(context.getDepth()) ? null : value;
    }

    private boolean isBlankParent(int depth) {
        return depth > 0 && blankDepths.get(depth - 1);
    }
}
