package io.distsync.internal.context;

import io.distsync.internal.log.LogEvent;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects setters on state types. A setter modifies an object that all readers on this node share, and the modification
 * never reaches the store.
 */
final class Setters {

    private static final Logger log = LoggerFactory.getLogger(Setters.class);

    private Setters() {}

    static void warnIfPresent(Type type) {
        find(type)
                .ifPresent(setter -> LogEvent.TYPE_MUTABLE
                        .on(log)
                        .log(
                                "{} has setters, such as {}. A change through a setter is never written to the store, but "
                                        + "readers on this node see it immediately. Make the type a record, or return a new object "
                                        + "from each update",
                                type.getTypeName(),
                                setter.getName()));
    }

    private static Optional<Method> find(Type type) {
        Type raw = type instanceof ParameterizedType generic ? generic.getRawType() : type;
        if (!(raw instanceof Class<?> declared) || declared.getName().startsWith("java.")) {
            return Optional.empty();
        }
        try {
            return Arrays.stream(declared.getMethods())
                    .filter(Setters::isSetter)
                    .min(Comparator.comparing(Method::getName));
        } catch (LinkageError e) { // a signature names a missing class, which is harmless until that method is called
            return Optional.empty();
        }
    }

    private static boolean isSetter(Method method) {
        String name = method.getName();
        return name.length() > 3
                && name.startsWith("set")
                && Character.isUpperCase(name.charAt(3))
                && method.getParameterCount() == 1
                && !Modifier.isStatic(method.getModifiers());
    }
}
