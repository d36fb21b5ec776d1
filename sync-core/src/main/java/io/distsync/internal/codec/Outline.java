package io.distsync.internal.codec;

import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;

/**
 * The JSON of a value as a tree of parts that know their Java objects. The JSON alone does not say whether an array is a
 * set, whether an object is a map, or which subtype an object has.
 */
final class Outline {

    /** One JSON value in the tree. Parts are compared by identity. */
    static final class Part {

        private final @Nullable Part parent;
        private final Object key;
        private final JsonNode json;
        private final @Nullable Container container;
        private final Map<Object, Part> children = new LinkedHashMap<>();

        private Part(@Nullable Part parent, Object key, JsonNode json, @Nullable Container container) {
            this.parent = parent;
            this.key = key;
            this.json = json;
            this.container = container;
            json.properties().forEach(property -> addChild(property.getKey(), property.getValue()));
            for (int i = 0; json.isArray() && i < json.size(); i++) {
                addChild(i, json.get(i));
            }
        }

        private void addChild(Object childKey, JsonNode child) {
            Container written = container == null ? null : container.children.get(childKey);
            children.put(childKey, new Part(this, childKey, child, written));
        }

        JsonNode json() {
            return json;
        }

        /** Returns the Java object of a JSON object or array, if its serializer has named it. */
        @Nullable
        Object value() {
            return container == null ? null : container.value;
        }

        /** Returns the properties by name, or the elements by index. */
        Map<Object, Part> children() {
            return children;
        }

        /** Returns whether this is a JSON object for an instance of a class other than a map. */
        boolean isBean() {
            return json.isObject() && value() != null && !isMap();
        }

        boolean isMap() {
            return json.isObject() && value() instanceof Map;
        }

        boolean isCollection() {
            return json.isArray() && wrapped() == null;
        }

        boolean isSet() {
            return json.isArray() && value() instanceof Set;
        }

        /** Returns the value to which this part only adds a type id or a root name, if there is one. */
        private @Nullable Part wrapped() {
            if (value() != null) {
                return null;
            }
            if (json.isObject() && json.size() == 1) {
                return children.values().iterator().next();
            }
            return json.isArray() && json.size() == 2 && json.get(0).isString() ? children.get(1) : null;
        }

        /** Returns the class of a bean, also through a wrapper. Other parts have the class of their JSON node. */
        Class<?> type() {
            Part wrapped = wrapped();
            if (wrapped != null) {
                return wrapped.type();
            }
            return isBean() ? Objects.requireNonNull(value()).getClass() : json.getClass();
        }

        /** Returns the offset of the closing brace of an object. */
        int end() {
            return container == null ? -1 : container.end;
        }

        /** Returns the path of a property of this part. It omits the keys of maps, because they are content. */
        String pathOf(String name) {
            return path().isEmpty() ? name : path() + "." + name;
        }

        String path() {
            if (parent == null) {
                return "";
            }
            if (key instanceof String name) {
                return parent.isMap() ? parent.path() + "[]" : parent.pathOf(name);
            }
            return parent.path() + "[" + key + "]";
        }

        /** Returns this part and all parts below it, in the order of the JSON. */
        List<Part> flattened() {
            return addTo(new ArrayList<>());
        }

        private List<Part> addTo(List<Part> parts) {
            parts.add(this);
            children.values().forEach(child -> child.addTo(parts));
            return parts;
        }
    }

    private final byte[] bytes;
    private final Part root;

    private Outline(byte[] bytes, @Nullable Container root) {
        this.bytes = bytes;
        this.root = new Part(null, "", Json.tree(bytes), root);
    }

    static Outline of(Json json, ObjectWriter writer, Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        Container document = new Container(null);
        try (JsonGenerator generator = new Recorder(json.generator(bytes), bytes, document)) {
            writer.writeValue(generator, value);
        }
        return new Outline(bytes.toByteArray(), document.children.get(0));
    }

    byte[] bytes() {
        return bytes;
    }

    Part root() {
        return root;
    }

    /** A JSON object or array that the generator has written. */
    private static final class Container {

        final Map<Object, Container> children = new LinkedHashMap<>();

        @Nullable
        Object value;

        int end;

        Container(@Nullable Object value) {
            this.value = value;
        }
    }

    private static final class Recorder extends JsonGeneratorDelegate {

        private final ByteArrayOutputStream bytes;
        private final Deque<Container> open = new ArrayDeque<>();

        Recorder(JsonGenerator generator, ByteArrayOutputStream bytes, Container document) {
            super(generator, false);
            this.bytes = bytes;
            open.push(document);
        }

        private JsonGenerator opened(@Nullable Object value) {
            TokenStreamContext parent = streamWriteContext().getParent();
            Container container = new Container(value);
            Object key = parent.inObject() ? parent.currentName() : parent.getCurrentIndex();
            open.getFirst().children.put(key, container);
            open.push(container);
            return this;
        }

        private void closing() {
            Container container = open.pop();
            container.end = bytes.size() + delegate.streamWriteOutputBuffered();
            container.value = container.value == null ? currentValue() : container.value;
        }

        @Override
        public JsonGenerator writeStartObject() {
            delegate.writeStartObject();
            return opened(null);
        }

        @Override
        public JsonGenerator writeStartObject(Object value) {
            delegate.writeStartObject(value);
            return opened(value);
        }

        @Override
        public JsonGenerator writeStartObject(Object value, int size) {
            return writeStartObject(value);
        }

        @Override
        public JsonGenerator writeEndObject() {
            closing();
            return super.writeEndObject();
        }

        @Override
        public JsonGenerator writeStartArray() {
            delegate.writeStartArray();
            return opened(null);
        }

        @Override
        public JsonGenerator writeStartArray(Object value) {
            delegate.writeStartArray(value);
            return opened(value);
        }

        @Override
        public JsonGenerator writeStartArray(Object value, int size) {
            return writeStartArray(value);
        }

        @Override
        public JsonGenerator writeEndArray() {
            closing();
            return super.writeEndArray();
        }
    }
}
