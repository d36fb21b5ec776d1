package io.distsync.boot.internal.method;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;

/** The leadership or the shards for which an annotation lets a method run on this node. Thread-safe. */
public interface Ownership {

    /** A bean that knows one such annotation. */
    interface Source {

        /** Returns the ownership that the method needs, or nothing if it lacks the annotation. */
        Optional<Ownership> of(Method method, Class<?> beanType);
    }

    /** Returns the valid term, or the active shards. Each new term or acquisition is a new object. May wait for the first election. */
    List<?> held();

    /** Registers a callback that runs after {@link #held} has gained an element. It must not block. */
    void onGain(Runnable callback);
}
