package io.distsync.internal.codec;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;

/**
 * The stored properties that one read did not use, by the object that they belong to. Jackson decides what is unknown,
 * so aliases and retired properties are not.
 */
final class UnknownProperties {

    /** A property with its JSON in the form {@code "name":value}. */
    @SuppressWarnings("ArrayRecordComponent") // the array is never modified, and records are never compared
    record Property(String name, byte[] json) {}

    /** A decoded object with its unknown properties. */
    record Owner(Object bean, List<Property> properties) {}

    private final Deque<Map<String, Property>> open = new ArrayDeque<>();
    private final List<Owner> owners = new ArrayList<>();
    private final IdentityHashMap<Object, Owner> byBean = new IdentityHashMap<>();

    /** Returns the modifier that tells this class where the JSON of each object begins and ends. */
    static ValueDeserializerModifier collector() {
        return Decorator.modifier((description, original) ->
                original instanceof BeanDeserializerBase || original.getDelegatee() instanceof BeanDeserializerBase
                        ? new ObjectDeserializer(original, UnknownProperties::collect)
                        : original);
    }

    /** Consumes the parser's current value, and returns whether it did. */
    boolean add(String name, JsonParser parser) {
        if (open.isEmpty()) {
            return false;
        }
        open.getFirst().put(name, new Property(name, Json.copyProperty(name, parser)));
        return true;
    }

    /** Returns the objects that have unknown properties, in the stored order. */
    List<Owner> owners() {
        return owners;
    }

    /** Returns the unknown properties of a decoded object. */
    List<Property> of(Object bean) {
        Owner owner = byBean.get(bean);
        return owner == null ? List.of() : owner.properties();
    }

    private static Object collect(ValueDeserializer<?> delegate, JsonParser parser, DeserializationContext context) {
        UnknownProperties unknown = (UnknownProperties) context.getAttribute(UnknownProperties.class);
        unknown.open.push(new LinkedHashMap<>());
        Object bean = delegate.deserialize(parser, context);
        Owner owner = new Owner(bean, List.copyOf(unknown.open.pop().values()));
        if (bean != null && !owner.properties().isEmpty()) {
            unknown.owners.add(owner);
            unknown.byBean.put(bean, owner);
        }
        return bean;
    }
}
