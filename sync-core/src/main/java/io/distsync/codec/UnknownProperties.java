package io.distsync.codec;

import io.distsync.error.NotAppliedException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Copies unknown properties from the stored value to the updated value. A property is unknown if decoding and encoding
 * the stored value drops it.
 */
final class UnknownProperties {

    private UnknownProperties() {}

    /**
     * Adds unknown properties to the next value, including those of nested objects.
     *
     * @param stored the value in the store
     * @param known the stored value without unknown properties
     * @param next the updated value
     * @throws NotAppliedException if the update changes an array element that has unknown properties, because elements
     *     have no identity to match them by
     */
    static JsonNode carryOver(JsonNode stored, JsonNode known, JsonNode next) {
        return merge("", stored, known, next);
    }

    private static JsonNode merge(String path, JsonNode stored, JsonNode known, JsonNode next) {
        if (stored instanceof ObjectNode before
                && known instanceof ObjectNode part
                && next instanceof ObjectNode after) {
            return mergeObjects(path, before, part, after);
        }
        if (stored instanceof ArrayNode before && known instanceof ArrayNode part && next instanceof ArrayNode after) {
            return mergeArrays(path, before, part, after);
        }
        return next;
    }

    private static ObjectNode mergeObjects(String path, ObjectNode stored, ObjectNode known, ObjectNode next) {
        ObjectNode merged = next.objectNode();
        for (Map.Entry<String, JsonNode> property : next.properties()) {
            String name = property.getKey();
            JsonNode before = stored.get(name);
            JsonNode part = known.get(name);
            JsonNode after = property.getValue();
            merged.set(name, before == null || part == null ? after : merge(child(path, name), before, part, after));
        }
        for (Map.Entry<String, JsonNode> property : stored.properties()) {
            if (!known.has(property.getKey()) && !next.has(property.getKey())) {
                merged.set(property.getKey(), property.getValue());
            }
        }
        return merged;
    }

    private static ArrayNode mergeArrays(String path, ArrayNode stored, ArrayNode known, ArrayNode next) {
        if (firstUnknown(path, stored, known) == null) {
            return next;
        }
        ArrayNode merged = next.arrayNode();
        BitSet kept = new BitSet();
        List<JsonNode> changed = new ArrayList<>();
        for (JsonNode element : next) {
            int index = indexOf(known, element, kept);
            if (index < 0 || !isPartOf(known.get(index), stored.get(index))) {
                changed.add(element);
                merged.add(element);
            } else {
                kept.set(index);
                merged.add(stored.get(index));
            }
        }
        for (int i = 0; i < known.size() && !changed.isEmpty(); i++) {
            String unknown = kept.get(i) ? null : firstUnknown(path + "[" + i + "]", stored.get(i), known.get(i));
            if (unknown != null) {
                throw new NotAppliedException("the stored value has a property '" + unknown
                        + "' that this node does not know, in an object of a list that the update replaces; "
                        + "update it on a node with a newer version of the type, or replace the whole value");
            }
        }
        return merged;
    }

    private static int indexOf(ArrayNode elements, JsonNode element, BitSet taken) {
        for (int i = taken.nextClearBit(0); i < elements.size(); i = taken.nextClearBit(i + 1)) {
            if (elements.get(i).equals(element)) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the path of the first unknown property, or {@code null} if there is none. */
    private static @Nullable String firstUnknown(String path, @Nullable JsonNode stored, @Nullable JsonNode known) {
        if (stored instanceof ObjectNode object && known instanceof ObjectNode part) {
            for (Map.Entry<String, JsonNode> property : object.properties()) {
                String name = child(path, property.getKey());
                JsonNode same = part.get(property.getKey());
                String found = same == null ? name : firstUnknown(name, property.getValue(), same);
                if (found != null) {
                    return found;
                }
            }
        } else if (stored instanceof ArrayNode array && known instanceof ArrayNode part) {
            for (int i = 0; i < array.size(); i++) {
                String found = firstUnknown(path + "[" + i + "]", array.get(i), part.get(i));
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    /**
     * Returns whether both nodes agree in their common properties. Equal indexes do not prove this, because a set may
     * change its order.
     */
    private static boolean isPartOf(JsonNode part, @Nullable JsonNode whole) {
        if (part instanceof ObjectNode object && whole instanceof ObjectNode other) {
            return object.properties().stream()
                    .allMatch(property -> !other.has(property.getKey())
                            || isPartOf(property.getValue(), other.get(property.getKey())));
        }
        if (part instanceof ArrayNode array && whole instanceof ArrayNode other) {
            if (array.size() != other.size()) {
                return false;
            }
            for (int i = 0; i < array.size(); i++) {
                if (!isPartOf(array.get(i), other.get(i))) {
                    return false;
                }
            }
            return true;
        }
        return part.equals(whole);
    }

    private static String child(String path, String name) {
        return path.isEmpty() ? name : path + "." + name;
    }
}
