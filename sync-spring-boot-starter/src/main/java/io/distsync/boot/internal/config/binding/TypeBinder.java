package io.distsync.boot.internal.config.binding;

import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Binds one type repeatedly. It keeps Spring Boot's {@link Binder}, which takes longer to find the constructors and
 * converters than to bind. A binder that has filled an existing object, such as the property of a JavaBean, is not
 * kept, because it remembers whether that object had keys. This class is not thread-safe.
 */
public final class TypeBinder {

    private final PropertiesType type;
    private final Supplier<Binder> binders;
    private @Nullable Binder reusable;

    public TypeBinder(PropertiesType type, Supplier<Binder> binders) {
        this.type = type;
        this.binders = binders;
    }

    public PropertiesType type() {
        return type;
    }

    public void reset() {
        reusable = null;
    }

    /** Binds the target, and returns its existing value or, if it has none, a new object. */
    public Object bind(Bindable<?> target, BindHandler handler) {
        reusable = Objects.requireNonNullElseGet(reusable, binders);
        Supplier<?> existing = target.getValue();
        if (existing != null) {
            Binder binder = reusable;
            reset();
            binder.bind(type.prefix(), target, handler);
            return existing.get();
        }
        return reusable.bindOrCreate(type.prefix(), target, new Decorator(handler) {

            @Override
            public <T> @Nullable Bindable<T> onStart(
                    ConfigurationPropertyName name, Bindable<T> nested, BindContext context) {
                Bindable<T> actual = super.onStart(name, nested, context);
                if (actual != null && actual.getValue() != null) {
                    reset();
                }
                return actual;
            }
        });
    }

    /** Delegates every method. The superclass omits {@link #onCreate}. */
    static class Decorator extends AbstractBindHandler {

        private final BindHandler parent;

        Decorator(BindHandler parent) {
            super(parent);
            this.parent = parent;
        }

        @Override
        public Object onCreate(
                ConfigurationPropertyName name, Bindable<?> created, BindContext context, Object result) {
            return parent.onCreate(name, created, context, result);
        }
    }
}
