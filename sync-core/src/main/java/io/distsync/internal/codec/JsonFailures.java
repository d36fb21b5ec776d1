package io.distsync.internal.codec;

import io.distsync.error.UndecodableStateException;
import io.distsync.internal.value.Classes;
import io.distsync.internal.value.Containers;
import java.lang.reflect.Modifier;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JacksonException.Reference;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.InvalidFormatException;
import tools.jackson.databind.exc.MismatchedInputException;

/** Explains the exceptions of Jackson. The messages contain names and types, but no values, which may be confidential. */
record JsonFailures(JavaType type, JsonForm<?> form) {

    static final String HIBERNATE_REMEDY =
            "it is a lazy object of Hibernate. While its session is open, copy the data into a record, or"
                    + " replace each proxy with Hibernate.unproxy(entity) and load each collection with Hibernate.initialize";

    private static final int MAX_STEPS = 16;

    static boolean isProxy(@Nullable Object value) {
        return value != null
                && Stream.of(value.getClass().getInterfaces())
                        .anyMatch(type -> type.getName().equals("org.hibernate.proxy.HibernateProxy"));
    }

    IllegalArgumentException unwritable(JacksonException failure) {
        String start = "cannot encode a value of " + type.toCanonical() + " as JSON";
        List<Reference> path = failure.getPath();
        Set<Object> enclosing = Collections.newSetFromMap(new IdentityHashMap<>());
        int cycle = (int)
                path.stream().takeWhile(step -> enclosing.add(step.from())).count();
        boolean isTooDeep = failure instanceof StreamConstraintsException;
        if ((isTooDeep && cycle < path.size()) || failure.getOriginalMessage().startsWith("Direct self-reference")) {
            return new IllegalArgumentException(
                    start + propertyOf(path.subList(0, cycle))
                            + ": it refers back to an enclosing object; add @JsonIgnore to that property, pair @JsonBackReference with @JsonManagedReference, or store an id");
        }
        String reason = "";
        Throwable cause = failure.getCause();
        if (path.stream().anyMatch(step -> isProxy(step.from()))
                || (cause != null && cause.getClass().getName().equals("org.hibernate.LazyInitializationException"))) {
            reason = "; " + HIBERNATE_REMEDY;
        } else if (isTooDeep || failure instanceof InvalidDefinitionException) {
            reason = ": " + failure.getOriginalMessage();
        } else if (cause != null) {
            reason = ": its getter or serializer throws " + cause.getClass().getName()
                    + "; if it only computes its result, add @JsonIgnore";
        }
        return new IllegalArgumentException(start + propertyOf(path) + reason, isTooDeep ? null : failure);
    }

    /** Omits the original message and the cause, because they may quote the content. */
    UndecodableStateException undecodable(int size, RuntimeException failure) {
        String message = "the stored " + size + " bytes are no JSON of " + type.toCanonical() + ": "
                + failure.getClass().getSimpleName();
        if (failure.getCause() != null) {
            message += " by " + failure.getCause().getClass().getSimpleName();
        }
        if (failure instanceof JacksonException problem) {
            message += propertyOf(problem.getPath());
            if (problem.getLocation() != null) {
                message += " at line " + problem.getLocation().getLineNr() + ", column "
                        + problem.getLocation().getColumnNr();
            }
            Class<?> target = problem instanceof InvalidDefinitionException definition && definition.getType() != null
                    ? definition.getType().getRawClass()
                    : problem instanceof MismatchedInputException mismatch ? mismatch.getTargetType() : null;
            message += target == null ? "" : remedy(problem, target);
            if (problem.getCause() instanceof ClassCastException && endsInSortedContainer(problem.getPath())) {
                message +=
                        "; Jackson sorts it without its comparator, so let the constructor or setter take a Collection or a Map, and copy that";
            }
        }
        return new UndecodableStateException(message);
    }

    private static boolean endsInSortedContainer(List<Reference> path) {
        Object last = path.isEmpty() ? null : path.get(path.size() - 1).from();
        return last instanceof SortedSet
                || last instanceof SortedMap
                || last instanceof PriorityQueue
                || last instanceof PriorityBlockingQueue;
    }

    private static String remedy(JacksonException problem, Class<?> target) {
        String cause = problem.getOriginalMessage();
        if (target.isEnum() && problem instanceof InvalidFormatException) {
            return "; this node's " + target.getName()
                    + " lacks the stored constant, so deploy a new constant to all nodes before you use it";
        } else if (cause.startsWith("Cannot find a (Map) Key deserializer")) {
            return "; " + remedyForKey(target);
        } else if (!(problem instanceof InvalidDefinitionException
                || cause.contains("no delegate- or property-based Creator"))) {
            return "";
        }
        String start = "; Jackson cannot create a " + target.getName() + ": ";
        if (Classes.isJdk(target)) {
            return start
                    + (Containers.isContainer(target)
                            ? "declare it as a List, Set, Map or Queue"
                            : Difference.JDK_REMEDY);
        }
        return start
                + (Modifier.isAbstract(target.getModifiers())
                        ? "name its subtypes with @JsonTypeInfo and @JsonSubTypes"
                        : "make it a record, or add a no-argument constructor or a @JsonCreator with a @JsonProperty on each parameter. With Lombok, use @Jacksonized and @Builder"
                                + " of Lombok 1.18.44 or later, and add 'lombok.jacksonized.jacksonVersion += 3' to lombok.config. "
                                + "With Kotlin, add tools.jackson.module:jackson-module-kotlin to the mapper");
    }

    static String remedyForKey(Class<?> key) {
        return key.getName()
                + " is the key of a map, which JSON stores as text. Use a String, a number, a UUID, an enum or a time as the"
                + " key, or give the class a @JsonValue method and a @JsonCreator for that text";
    }

    /** Only names that a class declares appear, because other names are content. */
    private String propertyOf(List<Reference> steps) {
        StringBuilder path = new StringBuilder();
        for (Reference step : steps.subList(0, Math.min(steps.size(), MAX_STEPS))) {
            path.append(form.declares(step) ? (path.isEmpty() ? "" : ".") + step.getPropertyName() : "[]");
        }
        return path.isEmpty() ? "" : " in property '" + path + (steps.size() > MAX_STEPS ? "...'" : "'");
    }
}
