package io.distsync.internal.value;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The content of an object at one moment, field by field. It shows whether the object was changed in place, and whether a
 * copy is complete. The {@code equals} method of an application's class shows neither, because it may compare only an id.
 *
 * <p>The content of an object with unreadable parts, such as a lock, is unknown and matches nothing.
 */
public final class Content {

    static final Content UNKNOWN = new Content(null, 0, List.of());

    private static final ClassValue<Boolean> HAS_EQUALS_THROUGHOUT = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return type.getTypeParameters().length == 0 && hasEqualsThroughout(type, new HashSet<>());
        }
    };

    private final @Nullable Object root;

    /** The number of additional references to mutable parts. A codec turns each of them into a separate object. */
    private final int aliases;

    private final List<String> behaviours;

    Content(@Nullable Object root, int aliases, List<String> behaviours) {
        this.behaviours = behaviours;
        this.root = root;
        this.aliases = aliases;
    }

    /** Records the current content of the object. */
    public static Content of(Object value) {
        try {
            return new ContentRecorder().read(value);
        } catch (RuntimeException | LinkageError | StackOverflowError e) { // as in Mutability
            return UNKNOWN;
        }
    }

    /** Returns whether an object has the content of an immutable one. */
    public static boolean isSame(Object immutable, Object other) {
        // An equals method may ignore a field, but a difference that it finds is real, and much faster to find.
        boolean differs =
                immutable != other && HAS_EQUALS_THROUGHOUT.get(immutable.getClass()) && !immutable.equals(other);
        return immutable == other || (!differs && of(immutable).matches(other));
    }

    private static boolean hasEqualsThroughout(Type type, Set<Type> visited) {
        if (type instanceof ParameterizedType generic) {
            return Stream.concat(Stream.of(generic.getRawType()), Stream.of(generic.getActualTypeArguments()))
                    .allMatch(part -> hasEqualsThroughout(part, visited));
        }
        if (!(type instanceof Class<?> declared)) {
            return false;
        }
        return declared.isPrimitive()
                || declared.isEnum()
                || !visited.add(declared)
                || (ApplicationFields.definesEquals(declared)
                        && ApplicationFields.of(declared).stream()
                                .allMatch(field -> hasEqualsThroughout(field.getGenericType(), visited)));
    }

    /** Returns whether all parts of the object were readable. */
    public boolean isKnown() {
        return root != null;
    }

    /** Returns whether the object has a collection with a {@linkplain Containers#ruleOf rule}, such as a comparator. */
    public boolean hasBehaviour() {
        return !behaviours.isEmpty();
    }

    /** Describes a {@linkplain #hasBehaviour behaviour} that the copy lacks, with its field and the remedy. */
    public Optional<String> behaviourMissingFrom(Object copy) {
        Set<String> kept = new HashSet<>(of(copy).behaviours);
        return behaviours.stream().filter(each -> !kept.contains(each)).findFirst();
    }

    /** Returns whether the object has this content now. The order of a set or a map counts if the object's defines one. */
    public boolean matches(Object value) {
        Content other = isKnown() ? of(value) : UNKNOWN;
        return other.isKnown() && aliases == other.aliases && ContentNode.match(root, other.root);
    }
}
