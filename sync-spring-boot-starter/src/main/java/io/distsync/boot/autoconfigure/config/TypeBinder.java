package io.distsync.boot.autoconfigure.config;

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
final class TypeBinder {

    private final PropertiesType type;
    private final ConfigurationPropertyName prefix;
    private final Bindable<?> bindable;
    private final Supplier<Binder> binders;
    private @Nullable Binder reusable;

    TypeBinder(PropertiesType type, Supplier<Binder> binders) {
        this.type = type;
        this.prefix = ConfigurationPropertyName.of(type.prefix());
        this.bindable = type.bindable();
        this.binders = binders;
    }

    PropertiesType type() {
        return type;
    }

    void reset() {
        reusable = null;
    }

    Object bind(BindHandler handler) {
        reusable = Objects.requireNonNullElseGet(reusable, binders);
        return reusable.bindOrCreate(prefix, bindable, new AbstractBindHandler(handler) {

            @Override
            public <T> @Nullable Bindable<T> onStart(
                    ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                Bindable<T> actual = super.onStart(name, target, context);
                if (actual != null && actual.getValue() != null) {
                    reset();
                }
                return actual;
            }

            /** The superclass does not delegate this method. */
            @Override
            public Object onCreate(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
                return handler.onCreate(name, target, context, result);
            }
        });
    }
}
