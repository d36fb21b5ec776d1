package io.distsync.internal.codec;

import io.distsync.internal.value.ApplicationFields;
import java.net.URL;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares the objects of the JDK that are no containers. Their fields are out of reach, and many have no {@code equals}. */
final class JdkObjects {

    /** The classes without {@code equals} whose {@link #stateOf state} is complete. */
    private static final List<Class<?>> KNOWN =
            List.of(Number.class, CharSequence.class, AtomicBoolean.class, Pattern.class, Throwable.class);

    private static final Pattern IDENTITY = Pattern.compile("@\\p{XDigit}+");

    private JdkObjects() {}

    /** Returns whether an {@linkplain #areEqual equal} copy proves that the object has survived. */
    static boolean isKnown(Object value) {
        return ApplicationFields.definesEquals(value.getClass())
                || isLock(value)
                || value.getClass().getPackageName().endsWith(".xerces.internal.dom") // Jackson writes their XML.
                || KNOWN.stream().anyMatch(type -> type.isInstance(value));
    }

    private static boolean isLock(Object value) {
        return value.getClass().getPackageName().equals("java.util.concurrent.locks");
    }

    static boolean areEqual(Object written, Object read) {
        if (written.getClass() != read.getClass()) {
            return written.equals(read) && read.equals(written);
        }
        return (ApplicationFields.definesEquals(written.getClass())
                        && !(written instanceof URL)) // It resolves host names.
                ? written.equals(read)
                : stateOf(written).equals(stateOf(read));
    }

    private static Object stateOf(Object value) {
        if (value instanceof Pattern pattern) {
            return List.of(pattern.pattern(), pattern.flags());
        } else if (value instanceof Throwable failure) {
            return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                    .limit(TypeInspection.MAX_DEPTH)
                    .map(Throwable::toString)
                    .toList();
        } else if (isLock(value)) {
            return ""; // The holder of a lock is no part of a value.
        }
        return isKnown(value)
                ? value.toString()
                : IDENTITY.matcher(value.toString()).replaceAll("");
    }
}
