package io.distsync.internal.codec;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/** Recognizes the lazy objects of Hibernate in a refused value, because no annotation or getter makes them storable. */
final class HibernateValues {

    static final String REMEDY =
            "; it is a lazy object of Hibernate. While its session is open, copy the data into a record, or"
                    + " replace each proxy with Hibernate.unproxy(entity) and load each collection with Hibernate.initialize";

    private HibernateValues() {}

    static boolean isProxy(@Nullable Object value) {
        return value != null
                && Stream.of(value.getClass().getInterfaces())
                        .anyMatch(type -> type.getName().equals("org.hibernate.proxy.HibernateProxy"));
    }

    static boolean caused(JacksonException failure) {
        Throwable cause = failure.getCause();
        return (cause != null && cause.getClass().getName().equals("org.hibernate.LazyInitializationException"))
                || failure.getPath().stream().anyMatch(step -> isProxy(step.from()));
    }
}
