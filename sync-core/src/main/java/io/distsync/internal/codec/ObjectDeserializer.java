package io.distsync.internal.codec;

import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.util.NameTransformer;

/** A decorator for the deserializer of a bean that has a JSON object of its own. An unwrapped bean has none. */
abstract class ObjectDeserializer extends DelegatingDeserializer {

    ObjectDeserializer(ValueDeserializer<?> delegate) {
        super(delegate);
    }

    @Override
    @SuppressWarnings("unchecked") // Jackson declares the method for Object
    public final ValueDeserializer<Object> unwrappingDeserializer(
            DeserializationContext context, NameTransformer names) {
        return (ValueDeserializer<Object>) _delegatee.unwrappingDeserializer(context, names);
    }
}
