package io.distsync.internal.codec;

import java.util.function.BiFunction;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;

/** A deserializer that adds a step to another one. */
class Decorator extends DelegatingDeserializer {

    interface Step {
        Object read(ValueDeserializer<?> delegate, JsonParser parser, DeserializationContext context);
    }

    final Step step;

    Decorator(ValueDeserializer<?> delegate, Step step) {
        super(delegate);
        this.step = step;
    }

    /** Returns a modifier for the deserializers of classes other than enums and containers. */
    static ValueDeserializerModifier modifier(
            BiFunction<BeanDescription.Supplier, ValueDeserializer<?>, ValueDeserializer<?>> decoration) {
        return new ValueDeserializerModifier() {
            private static final long serialVersionUID = 1L;

            @Override
            public ValueDeserializer<?> modifyDeserializer(
                    DeserializationConfig config, BeanDescription.Supplier description, ValueDeserializer<?> original) {
                return decoration.apply(description, original);
            }
        };
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
        return new Decorator(delegate, step);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context) {
        return step.read(_delegatee, parser, context);
    }
}
