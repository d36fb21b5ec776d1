package io.distsync.internal.read;

import io.distsync.MapListener;
import io.distsync.internal.context.MethodListener;
import io.distsync.internal.value.DefaultMethods;
import io.distsync.internal.value.DefaultMethods.Signature;
import io.distsync.version.Version;
import java.util.List;

/**
 * The optional methods that a {@link MapListener} appears to implement. A lambda and a listener method receive only changes. A wrapper
 * appears to implement all, so {@link Signature#isReachedBy} has the last word.
 */
record MapListenerForm(boolean takesSnapshots, boolean takesResets, boolean takesErrors) {

    static final Signature ON_SNAPSHOT = method("onSnapshot", List.class, Version.class);
    static final Signature ON_RESET = method("onReset", Version.class, Version.class);
    private static final Signature ON_ERROR = method("onError", Throwable.class);

    static MapListenerForm of(MapListener<?> listener) {
        if (listener instanceof MethodListener) {
            return new MapListenerForm(false, false, true);
        }
        Class<?> type = DefaultMethods.targetClass(listener, MapListener.class);
        Class<?> ofSnapshots = listener instanceof MapListener.WithPrevious ? DefaultMethods.writtenClass(type) : type;
        return new MapListenerForm(
                ON_SNAPSHOT.isOverriddenBy(ofSnapshots), ON_RESET.isOverriddenBy(type), ON_ERROR.isOverriddenBy(type));
    }

    /**
     * Refuses a listener with previous values that would lack them.
     *
     * @param receivesAllValues whether the subscription begins with the entries, and its changes carry values
     */
    static void checkPrevious(MapListener<?> listener, boolean receivesAllValues) {
        if (listener instanceof MapListener.WithPrevious
                && (!receivesAllValues || of(listener).takesSnapshots())) {
            throw new IllegalArgumentException("a listener with previous values must follow entries or keys from"
                    + " Version.ABSENT, on a topic that logs values, and must not override onSnapshot");
        }
    }

    private static Signature method(String name, Class<?>... parameters) {
        return new Signature(MapListener.class, name, List.of(parameters));
    }
}
