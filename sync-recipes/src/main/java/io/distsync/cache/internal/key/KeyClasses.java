package io.distsync.cache.internal.key;

import io.distsync.internal.deployment.Disagreements;
import io.distsync.internal.message.Text;
import io.distsync.internal.value.Classes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * Compares the key classes that this node uses in one cache with the {@linkplain KeyIds ids} that other nodes invalidate. An id from
 * another version of a class matches no entry of this node. Thread-safe.
 */
public final class KeyClasses {

    /** The type of a part that matches every other type. It is also the type that an id has for a null value. */
    static final String ANY = "null";

    private static final int MAX_CLASSES = 64;

    /** A class name with the types of its parts. */
    private record Shape(String name, List<String> parts) {

        boolean hasPartsOf(Shape other) {
            return parts.size() == other.parts.size()
                    && IntStream.range(0, parts.size()).allMatch(i -> matches(parts.get(i), other.parts.get(i)));
        }

        private static boolean matches(String one, String other) {
            return one.equals(other) || one.equals(ANY) || other.equals(ANY);
        }

        /** Returns whether the other class looks like this one after a move or a renaming. */
        boolean resembles(Shape other) {
            return simpleName().equals(other.simpleName())
                    || (hasPartsOf(other) && !parts.stream().allMatch(ANY::equals));
        }

        private String simpleName() {
            return name.substring(Math.max(name.lastIndexOf('.'), name.lastIndexOf('$')) + 1);
        }
    }

    private final String cache;
    private final Disagreements disagreements;
    private final Map<Class<?>, Shape> used = new ConcurrentHashMap<>();
    private final Map<String, Boolean> missing = new ConcurrentHashMap<>();
    private volatile boolean reported;

    public KeyClasses(String cache, Disagreements disagreements) {
        this.cache = cache;
        this.disagreements = disagreements;
    }

    public void onUse(KeyId id) {
        for (Class<?> type : id.classes()) {
            if (!used.containsKey(type) && used.size() < MAX_CLASSES) {
                used.put(type, new Shape(type.getName(), KeyIds.partTypes(type)));
            }
        }
    }

    /** Compares each {@code type(part,part)} in the id. */
    public void onInvalidation(String id) {
        if (used.isEmpty() || reported) {
            return;
        }
        Deque<Shape> open = new ArrayDeque<>();
        int start = 0;
        for (int i = 0; i < id.length(); i++) {
            char c = id.charAt(i);
            if (c != '(' && c != ',' && c != ')') {
                continue;
            }
            String type = c == '(' && i > start ? id.substring(start, i).replace(KeyIds.IDENTITY, "") : "String";
            if (!open.isEmpty() && (c == '(' || i > start)) {
                open.element().parts().add(type);
            }
            if (c == '(') {
                open.push(new Shape(type, new ArrayList<>()));
            } else if (c == ')' && !open.isEmpty()) {
                compare(open.pop());
            }
            start = i + 1;
        }
    }

    private void compare(Shape foreign) {
        if (!foreign.name().contains(".") || foreign.name().contains("%")) {
            return; // A type of the JDK has no package here, and an escaped name cannot be looked up.
        }
        used.forEach((type, own) -> {
            if (own.name().equals(foreign.name())) {
                if (!own.hasPartsOf(foreign)) {
                    report(foreign, "has other fields on this node");
                }
            } else if (own.resembles(foreign) && isMissing(foreign.name(), type)) {
                report(foreign, "seems to be " + own.name() + " on this node");
            }
        });
    }

    private boolean isMissing(String name, Class<?> neighbour) {
        return !Classes.isJdk(neighbour)
                && missing.size() < MAX_CLASSES
                && missing.computeIfAbsent(name, same -> {
                    try {
                        Class.forName(name, false, neighbour.getClassLoader());
                        return false;
                    } catch (ClassNotFoundException | LinkageError e) {
                        return true;
                    }
                });
    }

    private void report(Shape foreign, String difference) {
        reported = true;
        disagreements.report(
                Disagreements.Kind.CACHE,
                cache,
                "Another node has invalidated a key of cache '" + Text.quote(cache) + "' with the class "
                        + foreign.name() + ", which " + difference
                        + ". The evictions of one release miss the entries of the other. Clear the cache when"
                        + " the upgrade has ended, and use a key that both releases compute alike, such as an id");
    }
}
