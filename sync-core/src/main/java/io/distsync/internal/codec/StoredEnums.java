package io.distsync.internal.codec;

import java.util.function.BiPredicate;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.jdk.EnumDeserializer;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.util.TokenBuffer;

/**
 * Resolves a stored text that no constant of an enum has. The text may be a name from the time before the enum had a {@code toString} or a code.
 * Jackson would take an unknown code such as {@code "0"} for a position, so {@link MapperSettings} turns that off.
 */
final class StoredEnums extends DeserializationProblemHandler {

    private final BiPredicate<Enum<?>, String> mayBeWrittenAs;

    /** @param mayBeWrittenAs tests whether a serializer of the application may write a constant as a text */
    StoredEnums(BiPredicate<Enum<?>, String> mayBeWrittenAs) {
        this.mayBeWrittenAs = mayBeWrittenAs;
    }

    /** Returns the modifier that reads a number as a code if the enum has texts as codes. Jackson never writes the positions of such an enum. */
    static ValueDeserializerModifier numericCodes() {
        return new ValueDeserializerModifier() {
            private static final long serialVersionUID = 1L;

            @Override
            public ValueDeserializer<?> modifyEnumDeserializer(
                    DeserializationConfig config,
                    JavaType type,
                    BeanDescription.Supplier bean,
                    ValueDeserializer<?> original) {
                AnnotatedMember code = bean.get().findJsonValueAccessor();
                return original instanceof EnumDeserializer && code != null && code.getRawType() == String.class
                        ? new Decorator(original, StoredEnums::readNumberAsText)
                        : original;
            }
        };
    }

    @Override
    @SuppressWarnings("EnumOrdinal") // The application has stored the position.
    public Object handleWeirdStringValue(DeserializationContext context, Class<?> type, String text, String failure) {
        for (Object each : type.isEnum() ? type.getEnumConstants() : new Object[0]) {
            Enum<?> constant = (Enum<?>) each;
            if ((text.equals(constant.name()) && StoredProperties.readsNameOf(type, context))
                    || (text.equals(Integer.toString(constant.ordinal())) && mayBeWrittenAs.test(constant, text))) {
                return constant;
            }
        }
        return NOT_HANDLED;
    }

    @Override
    public Object handleWeirdKey(DeserializationContext context, Class<?> type, String text, String failure) {
        return text.matches("\\d+") ? NOT_HANDLED : handleWeirdStringValue(context, type, text, failure);
    }

    private static Object readNumberAsText(
            ValueDeserializer<?> delegate, JsonParser parser, DeserializationContext context) {
        if (!parser.hasToken(JsonToken.VALUE_NUMBER_INT)) {
            return delegate.deserialize(parser, context);
        }
        TokenBuffer text = context.bufferForInputBuffering(parser);
        text.writeString(parser.getString());
        return delegate.deserialize(text.asParserOnFirstToken(context), context);
    }
}
