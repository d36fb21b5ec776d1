package io.distsync.internal.codec;

import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.DeserializationContextExt;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.util.NameTransformer;
import tools.jackson.databind.util.TokenBuffer;

/** A decorator for the deserializer of a bean that has a JSON object of its own. An unwrapped bean has none. */
abstract class ObjectDeserializer extends DelegatingDeserializer {

    ObjectDeserializer(ValueDeserializer<?> delegate) {
        super(delegate);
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
    final Object replay(TokenBuffer object, DeserializationContext context) {
        JsonParser original = context.getParser();
        JsonParser parser = object.asParserOnFirstToken(context);
        DeserializationContextExt assignable = (DeserializationContextExt) context;
        assignable.assignParser(parser);
        try {
            return _delegatee.deserialize(parser, context);
        } finally {
            assignable.assignParser(original);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // Jackson declares the method for Object
    public final ValueDeserializer<Object> unwrappingDeserializer(
            DeserializationContext context, NameTransformer names) {
        ValueDeserializer<?> unwrapping = _delegatee.unwrappingDeserializer(context, names);
        return (ValueDeserializer<Object>) (unwrapping == _delegatee ? unwrapping : new Unwrapped(unwrapping));
    }

    /** Keeps the place of a read, which Jackson loses when it replays the properties of an unwrapped bean. */
    private static final class Unwrapped extends ObjectDeserializer {

        Unwrapped(ValueDeserializer<?> delegate) {
            super(delegate);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
            return new Unwrapped(delegate);
        }

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) {
            return StoredProperties.isRecording(context) && isAtObject(parser)
                    ? replay(
                            buffer(parser, context)
                                    .overrideParentContext(context.getParser().streamReadContext()),
                            context)
                    : super.deserialize(parser, context);
        }
    }
}
