package io.distsync.internal.value;

import java.util.function.BiConsumer;

/** Finds out whether a call ends in a default method. Reflection cannot, because a proxy or a wrapper overrides every method. */
public final class DefaultMethods {

    private static final ThreadLocal<BiConsumer<Object, String>> OBSERVER = new ThreadLocal<>();

    private DefaultMethods() {}

    /** Reports that the default method with this name runs on the receiver. */
    public static void reached(Object receiver, String method) {
        BiConsumer<Object, String> observer = OBSERVER.get();
        if (observer != null) {
            observer.accept(receiver, method);
        }
    }

    /** Runs the call, and passes the reports of its thread to the observer. */
    public static void observe(Runnable call, BiConsumer<Object, String> observer) {
        OBSERVER.set(observer);
        try {
            call.run();
        } finally {
            OBSERVER.remove();
        }
    }
}
