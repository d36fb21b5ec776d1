package io.distsync.boot.internal.config.binding;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanInstantiationException;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.function.SingletonSupplier;

/**
 * Stops a binding before it modifies an object that other instances share. The binder fills the map, list or JavaBean
 * that a getter returns, which may be a static default or belong to another bean.
 */
public final class SharedStateGuard extends TypeBinder.Decorator {

    private final Supplier<Set<Object>> ofOtherInstances;
    private final Map<Class<?>, Set<Object>> ofClasses = new HashMap<>();
    private final Map<Integer, Class<?>> typesByDepth = new HashMap<>();
    private @Nullable SharedStateException violation;

    /**
     * Creates a guard.
     *
     * @param others supplies other instances of the bound type
     */
    public SharedStateGuard(BindHandler parent, Supplier<List<Object>> others) {
        super(parent);
        this.ofOtherInstances = SingletonSupplier.of(() -> ObjectGraph.reachable(others.get()));
    }

    /** Runs a binding that uses this handler. The binder ignores or wraps the exceptions of getters. */
    public Object run(Supplier<Object> binding) {
        Object result;
        try {
            result = binding.get();
        } catch (RuntimeException e) {
            throw violation == null ? e : violation;
        }
        if (violation != null) {
            throw violation;
        }
        return result;
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        int depth = context.getDepth();
        typesByDepth.put(depth, target.getType().toClass());
        Bindable<T> actual = super.onStart(name, target, context);
        Supplier<T> getter = actual == null ? null : actual.getValue();
        Class<?> owner = typesByDepth.get(depth - 1);
        if (actual == null || getter == null || owner == null) {
            return actual;
        }
        return actual.withSuppliedValue(() -> {
            T value = getter.get();
            if (value != null && isShared(value, owner, depth > 1)) {
                violation = new SharedStateException("all instances share the object at '" + name + "'");
                throw violation;
            }
            return value;
        });
    }

    private boolean isShared(Object value, Class<?> owner, boolean isNested) {
        if (ObjectGraph.isValue(value)
                || ObjectGraph.isUnmodifiable(value)
                || value instanceof Record
                || value.getClass().isArray()) {
            return false;
        }
        return ofOtherInstances.get().contains(value)
                || ofClasses
                        .computeIfAbsent(owner, type -> defaultsOf(type, isNested))
                        .contains(value);
    }

    /** Only the container may call the constructor of a bean, but the binder calls those of nested classes too. */
    private static Set<Object> defaultsOf(Class<?> type, boolean isNested) {
        List<Object> roots = new ArrayList<>(ObjectGraph.staticValues(type));
        if (isNested) {
            try {
                roots.add(BeanUtils.instantiateClass(type.getDeclaredConstructor()));
            } catch (NoSuchMethodException | BeanInstantiationException ignored) {
                // The enclosing object has created it, so other instances of that object reveal what it shares.
            }
        }
        return ObjectGraph.reachable(roots);
    }

    /** Thrown if a new instance cannot be bound without modifying the running application. */
    public static final class SharedStateException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        SharedStateException(String message) {
            super(message);
        }
    }
}
