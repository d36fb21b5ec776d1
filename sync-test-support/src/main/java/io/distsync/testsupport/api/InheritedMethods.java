package io.distsync.testsupport.api;

import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;

/** Finds the methods that a wrapper does not intercept. A test lists them, so that a new method requires a decision. */
public final class InheritedMethods {

    private InheritedMethods() {}

    /** Returns the sorted names of the public methods that the type inherits, except for those of {@link Object}. */
    public static List<String> of(Class<?> type) {
        return Stream.of(type.getMethods())
                .filter(method -> method.getDeclaringClass() != type && method.getDeclaringClass() != Object.class)
                .map(Method::getName)
                .sorted()
                .toList();
    }
}
