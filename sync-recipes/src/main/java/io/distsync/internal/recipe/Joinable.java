package io.distsync.internal.recipe;

import io.distsync.internal.service.RawTopic;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The access of transactions to a recipe's class, without a public method in that class. The class registers itself in its
 * static initializer, as the classes of the JDK do with {@code SharedSecrets}.
 *
 * @param topic returns the topic of an instance
 * @param copy returns a copy of an instance that works on the given topic
 */
public record Joinable<T>(Function<T, RawTopic> topic, BiFunction<T, RawTopic, T> copy) {

    private static final Map<Class<?>, Joinable<?>> BY_CLASS = new ConcurrentHashMap<>();

    /** Registers a final class. */
    public static <T> void register(
            Class<? super T> type, Function<T, RawTopic> topic, BiFunction<T, RawTopic, T> copy) {
        BY_CLASS.put(type, new Joinable<>(topic, copy));
    }

    /** Returns the access to an instance of a registered class. */
    @SuppressWarnings("unchecked") // each class is registered with functions of its own type
    public static <T> Joinable<T> of(T recipe) {
        return (Joinable<T>) Objects.requireNonNull(BY_CLASS.get(recipe.getClass()));
    }
}
