package io.distsync;

import io.distsync.backend.TopicOptions;
import io.distsync.internal.message.Text;
import io.distsync.internal.text.TopicName;
import io.distsync.version.Limits;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Describes one synchronised state or collection: its name, its value type and its storage options. A topic is the unit
 * of ordering and atomicity. Instances are immutable, and the {@code with} methods return copies.
 *
 * <p>Values may be mutable. The service copies them, so only a write changes the stored state.
 *
 * @param <T> the type of the state, or of the values of a map
 */
public final class Topic<T> {

    private final String name;
    private final Type type;
    private final @Nullable Supplier<? extends T> initial;
    private final boolean conflated;
    private final boolean functionsOnAnyThread;
    private final TopicOptions options;
    private final boolean hasOwnRetention;

    private Topic(
            String name,
            Type type,
            @Nullable Supplier<? extends T> initial,
            boolean conflated,
            boolean functionsOnAnyThread,
            TopicOptions options,
            boolean hasOwnRetention) {
        this.name = Limits.checkTopic(name);
        this.type = Objects.requireNonNull(type, "type");
        this.initial = initial;
        this.conflated = conflated;
        this.functionsOnAnyThread = functionsOnAnyThread;
        this.options = options;
        this.hasOwnRetention = hasOwnRetention;
    }

    /**
     * Returns a topic without an initial value.
     *
     * @throws IllegalArgumentException if the name is not a valid topic name
     */
    public static <T> Topic<T> of(String name, Class<T> type) {
        return new Topic<>(name, type, null, false, false, TopicOptions.defaults(), false);
    }

    /** Returns a topic with a generic value type. The caller must ensure that {@code T} is that type. */
    public static <T> Topic<T> ofGeneric(String name, Type type) {
        return new Topic<>(name, type, null, false, false, TopicOptions.defaults(), false);
    }

    /**
     * Returns the topic that the type's {@link SyncTopic} annotation names.
     *
     * @throws IllegalArgumentException if the type is not annotated, or if the name is not a valid topic name
     */
    public static <T> Topic<T> of(Class<T> type) {
        SyncTopic annotation = type.getAnnotation(SyncTopic.class);
        if (annotation == null) {
            throw new IllegalArgumentException(
                    type.getName() + " has no @SyncTopic annotation; add one, or pass a Topic"
                            + " made by Topic.of(name, " + type.getSimpleName() + ".class)");
        }
        return new Topic<>(
                annotation.value(),
                type,
                noArgumentConstructor(type),
                annotation.conflated(),
                annotation.functionsOnAnyThread(),
                TopicOptions.defaults(),
                false);
    }

    /**
     * Returns a copy with another name, so one definition can serve many topics such as {@code "room:42"}.
     *
     * @throws IllegalArgumentException if the name is not a valid topic name
     */
    public Topic<T> withName(String other) {
        return new Topic<>(other, type, initial, conflated, functionsOnAnyThread, options, hasOwnRetention);
    }

    /**
     * Returns a copy with an initial value, which is the state while nothing is stored. The supplier is called each
     * time the value is needed, on any thread.
     *
     * <p>A service keeps the supplier from its first use of a topic name. If that first topic had no initial value, the
     * service rejects later topics of that name that declare an initial value. Beyond 2,000 names of one type, it keeps the supplier only while the application refers to that topic.
     */
    public Topic<T> withInitial(Supplier<? extends T> value) {
        return new Topic<>(
                name,
                type,
                Objects.requireNonNull(value, "value"),
                conflated,
                functionsOnAnyThread,
                options,
                hasOwnRetention);
    }

    /**
     * Returns a copy in which the updates of one commit may share a revision. Only the last value is stored and
     * broadcast, and all callers receive its version. Each function is still applied once, in order.
     */
    public Topic<T> withConflation() {
        return new Topic<>(name, type, initial, true, functionsOnAnyThread, options, hasOwnRetention);
    }

    /**
     * Returns a copy whose update functions may run on any thread. Concurrent updates then need fewer switches between
     * threads. Use it only if each function of the topic is fast, and depends on nothing but its argument and the
     * values that it has captured. The option is not stored, so nodes may differ in it.
     *
     * <p>A function that can start at once runs on the calling thread, even in an asynchronous call. The functions that
     * must first wait for a read, an earlier write or a turn share one thread, so a slow one also delays other keys.
     */
    public Topic<T> withFunctionsOnAnyThread() {
        return new Topic<>(name, type, initial, conflated, true, options, hasOwnRetention);
    }

    /** Returns a copy with the given log retention. */
    public Topic<T> withRetention(TopicOptions.Retention retention) {
        return new Topic<>(
                name, type, initial, conflated, functionsOnAnyThread, options.withRetention(retention), true);
    }

    /** Returns a copy whose log records keys without values. Use it for large values that few nodes read. */
    public Topic<T> withKeysOnlyLog() {
        return new Topic<>(
                name, type, initial, conflated, functionsOnAnyThread, options.withLogPayloads(false), hasOwnRetention);
    }

    /**
     * Returns a copy that the store deletes entirely after the given idle time. Use it for short-lived topics such as
     * rooms or locks.
     */
    public Topic<T> withIdleExpiry(Duration idle) {
        return new Topic<>(
                name,
                type,
                initial,
                conflated,
                functionsOnAnyThread,
                options.withIdleMillis(idle.toMillis()),
                hasOwnRetention);
    }

    /** Returns the name under which the store keeps the topic. */
    public String name() {
        return name;
    }

    /** Returns the name for messages and meters: on one line, and without the escaping that the store uses. */
    String givenName() {
        return Text.printable(TopicName.given(name));
    }

    /** Returns the type of the state, or of the values of a map. */
    public Type type() {
        return type;
    }

    /** Returns whether updates may share a revision. */
    public boolean conflated() {
        return conflated;
    }

    /** Returns whether any thread may run the update functions. */
    public boolean functionsOnAnyThread() {
        return functionsOnAnyThread;
    }

    /** Returns the storage options: the retention and contents of the log, and the idle expiry. */
    public TopicOptions options() {
        return options;
    }

    /** Returns whether {@link #withRetention} has set the retention. */
    public boolean hasOwnRetention() {
        return hasOwnRetention;
    }

    /** Applies the service's default retention, unless the topic sets its own. */
    Topic<T> withDefaultRetention(TopicOptions.@Nullable Retention retention) {
        return retention == null || hasOwnRetention || options.retention().equals(retention)
                ? this
                : new Topic<>(
                        name, type, initial, conflated, functionsOnAnyThread, options.withRetention(retention), false);
    }

    boolean hasInitial() {
        return initial != null;
    }

    /** Creates the initial value, or returns {@code null} if the topic declares none. */
    public @Nullable T initial() {
        if (initial == null) {
            return null;
        }
        return Objects.requireNonNull(initial.get(), () -> "initial value of topic '" + name + "' must not be null");
    }

    /** Returns whether a service that already uses this definition also accepts the other definition. */
    boolean accepts(Topic<?> other) {
        return (initial != null || other.initial == null)
                && name.equals(other.name)
                && type.equals(other.type)
                && conflated == other.conflated
                && functionsOnAnyThread == other.functionsOnAnyThread
                && options.equals(other.options);
    }

    /** Returns all that {@link #accepts} compares. */
    String describe() {
        return this + " with " + options + (conflated ? ", conflation" : "")
                + (functionsOnAnyThread ? ", functions on any thread" : "")
                + (initial == null ? ", no initial value" : "");
    }

    @Override
    public String toString() {
        return "Topic[" + name + ", " + type.getTypeName() + "]";
    }

    private static <T> @Nullable Supplier<T> noArgumentConstructor(Class<T> type) {
        Constructor<T> constructor;
        try {
            constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
        } catch (NoSuchMethodException e) {
            return null;
        }
        return () -> {
            try {
                return constructor.newInstance();
            } catch (InvocationTargetException e) {
                throw new IllegalStateException("the constructor of " + type.getName() + " failed", e.getCause());
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot create the initial value of " + type.getName(), e);
            }
        };
    }
}
