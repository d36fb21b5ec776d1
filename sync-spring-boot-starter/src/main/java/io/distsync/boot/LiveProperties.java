package io.distsync.boot;

import io.distsync.backend.Subscription;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The current value of a {@code @ConfigurationProperties} type. Inject it instead of the type itself to follow the
 * changes of the {@code sync:} import. The value is the bean until one of its properties changes, and then a new object.
 * An invalid change leaves the last valid object in place. If a {@code @Bean} method creates the type, each stored change
 * calls that method again. Without the import, the value never changes. Implementations are thread-safe.
 *
 * <p>Spring Cloud's {@code /actuator/refresh} keeps the imported values. This object sees the refreshed local files
 * only with the next stored change.
 *
 * @param <T> the type of a {@code @ConfigurationProperties} bean, preferably a record
 */
public interface LiveProperties<T> extends Supplier<T> {

    /** Returns the current object without locks or I/O. Call it once for values that must be consistent. */
    @Override
    T get();

    /**
     * Calls the listener with the current object, and then in order with each object that does not equal its
     * predecessor. The calls may run on another thread. A slow or failing listener delays no other listener.
     */
    Subscription onChange(Consumer<? super T> listener);

    /** Returns properties that never change, for example for a unit test. */
    static <T> LiveProperties<T> of(T value) {
        Objects.requireNonNull(value, "value");
        return new LiveProperties<>() {
            @Override
            public T get() {
                return value;
            }

            @Override
            public Subscription onChange(Consumer<? super T> listener) {
                listener.accept(value);
                return () -> {};
            }
        };
    }
}
