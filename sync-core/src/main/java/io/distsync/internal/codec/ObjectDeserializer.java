package io.distsync.internal.codec;

import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.DeserializationContextExt;
import tools.jackson.databind.util.NameTransformer;
import tools.jackson.databind.util.TokenBuffer;

/** A decorator for the deserializer of a bean that has a JSON object of its own. An unwrapped bean has none. */
final class ObjectDeserializer extends Decorator {

    ObjectDeserializer(ValueDeserializer<?> delegate, Step step) {
        super(delegate, step);
    }

    static boolean isAtObject(JsonParser parser) {
        return parser.hasToken(JsonToken.START_OBJECT) || parser.hasToken(JsonToken.PROPERTY_NAME);
    }

    /** Consumes the rest of the current object. The buffer remembers the place of that object. */
    static TokenBuffer buffer(JsonParser parser, DeserializationContext context) {
        return context.bufferForInputBuffering(parser)
                .deserialize(parser, context)
                .overrideParentContext(parser.streamReadContext());
    }

    /** Reads the bean from a buffer. Meanwhile, the context names the parser of the buffer, so that it tells the place of the read. */
    static Object replay(ValueDeserializer<?> delegate, TokenBuffer object, DeserializationContext context) {
        JsonParser original = context.getParser();
        JsonParser parser = object.asParserOnFirstToken(context);
        DeserializationContextExt assignable = (DeserializationContextExt) context;
        assignable.assignParser(parser);
        try {
            return delegate.deserialize(parser, context);
        } finally {
            assignable.assignParser(original);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // Jackson declares the method for Object
    public ValueDeserializer<Object> unwrappingDeserializer(DeserializationContext context, NameTransformer names) {
        ValueDeserializer<?> unwrapping = _delegatee.unwrappingDeserializer(context, names);
        return (ValueDeserializer<Object>) (unwrapping == _delegatee ? unwrapping : tracking(unwrapping, true));
    }

    /** Keeps the place of a read, which Jackson loses when it replays properties. An unwrapped bean has the place of its owner. */
    static ObjectDeserializer tracking(ValueDeserializer<?> original, boolean isUnwrapped) {
        return new ObjectDeserializer(original, (delegate, parser, context) -> {
            if (!StoredProperties.isRecording(context) || !isAtObject(parser)) {
                return delegate.deserialize(parser, context);
            }
            TokenBuffer object = buffer(parser, context);
            if (parser.currentToken() == null) {
                object.writeEndObject(); // Jackson 3.0 leaves the object of an unwrapped record open.
            }
            if (isUnwrapped) {
                object.overrideParentContext(context.getParser().streamReadContext());
            }
            return replay(delegate, object, context);
        });
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
        return new ObjectDeserializer(delegate, step);
    }
}
