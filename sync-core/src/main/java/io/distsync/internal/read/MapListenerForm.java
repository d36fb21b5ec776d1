package io.distsync.internal.read;

import io.distsync.MapListener;
import io.distsync.internal.context.MethodListener;
import io.distsync.version.Version;
import java.util.List;

/** The optional methods that a {@link MapListener} implements. A lambda and a listener method receive only changes. */
record MapListenerForm(boolean takesSnapshots, boolean takesResets, boolean takesErrors) {

    static MapListenerForm of(MapListener<?> listener) {
        if (listener instanceof MethodListener) {
            return new MapListenerForm(false, false, true);
        }
        return new MapListenerForm(
                overrides(listener, "onSnapshot", List.class, Version.class),
                overrides(listener, "onReset", Version.class, Version.class),
                overrides(listener, "onError", Throwable.class));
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

    /** Returns whether any callback can tell the listener that it has missed changes. */
    boolean learnsOfGaps() {
        return takesSnapshots || takesResets || takesErrors;
    }

    private static boolean overrides(MapListener<?> listener, String method, Class<?>... parameters) {
        try {
            Class<?> type = listener.getClass();
            return !type.isSynthetic() && type.getMethod(method, parameters).getDeclaringClass() != MapListener.class;
        } catch (NoSuchMethodException | LinkageError hiddenFromReflection) {
            return true;
        }
    }
}
