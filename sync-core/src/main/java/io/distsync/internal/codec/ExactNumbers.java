package io.distsync.internal.codec;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.Deserializers;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.ext.jdk8.OptionalIntDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalLongDeserializer;
import tools.jackson.databind.module.SimpleDeserializers;
import tools.jackson.databind.type.ArrayType;
import tools.jackson.databind.type.ReferenceType;
import tools.jackson.databind.util.ClassUtil;

/**
 * Refuses a stored number that does not fit the type of its property. After a property has changed its type, Jackson
 * would read 1.5 as the {@code int} 1, 200 as the {@code byte} -56, and 7 as {@code true}.
 */
final class ExactNumbers extends ValueDeserializerModifier {

    private static final long serialVersionUID = 1L;

    private static final Set<Class<?>> TYPES = Set.of(
            Boolean.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            BigInteger.class,
            Float.class,
            Double.class);

    private static final Set<Class<?>> HOLDERS = Set.of(
            short[].class,
            int[].class,
            long[].class,
            OptionalInt.class,
            OptionalLong.class,
            AtomicInteger.class,
            AtomicLong.class);

    /** No JDK prints more significant digits for a {@code float} or a {@code double}. */
    private static final int FLOAT_DIGITS = 9;

    private static final int DOUBLE_DIGITS = 18;

    /** Returns Jackson's own deserializers for optional integers. It modifies them only if a module supplies them. */
    static Deserializers optionals() {
        return new SimpleDeserializers()
                .addDeserializer(OptionalInt.class, new OptionalIntDeserializer())
                .addDeserializer(OptionalLong.class, new OptionalLongDeserializer());
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
        Class<?> type = description.getBeanClass();
        boolean isStandard = deserializer.getClass().getPackageName().startsWith("tools.jackson.databind.");
        if (isStandard && HOLDERS.contains(type)) {
            return new Decorator(deserializer, ExactNumbers::readWholeNumbers);
        }
        return isStandard && TYPES.contains(type.isPrimitive() ? ClassUtil.wrapperType(type) : type)
                ? new Decorator(deserializer, ExactNumbers::readNumber)
                : deserializer;
    }

    @Override
    public ValueDeserializer<?> modifyArrayDeserializer(
            DeserializationConfig config,
            ArrayType type,
            BeanDescription.Supplier description,
            ValueDeserializer<?> deserializer) {
        return modifyDeserializer(config, description, deserializer);
    }

    @Override
    public ValueDeserializer<?> modifyReferenceDeserializer(
            DeserializationConfig config,
            ReferenceType type,
            BeanDescription.Supplier description,
            ValueDeserializer<?> deserializer) {
        return modifyDeserializer(config, description, deserializer);
    }

    /** Refuses a fraction in a holder of integers. */
    private static Object readWholeNumbers(
            ValueDeserializer<?> delegate, JsonParser parser, DeserializationContext context) {
        Runnable requireWhole = () -> {
            if (parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
                    && parser.getDecimalValue().stripTrailingZeros().scale() > 0) {
                context.reportInputMismatch(delegate, "the number does not fit the type");
            }
        };
        requireWhole.run();
        JsonParser checking = new JsonParserDelegate(parser) {
            @Override
            public JsonToken nextToken() {
                JsonToken token = super.nextToken();
                requireWhole.run();
                return token;
            }
        };
        return delegate.deserialize(checking, context);
    }

    private static Object readNumber(ValueDeserializer<?> delegate, JsonParser parser, DeserializationContext context) {
        JsonToken token = parser.currentToken();
        Object value = delegate.deserialize(parser, context);
        boolean isCommonCase =
                token == JsonToken.VALUE_NUMBER_INT && (value instanceof Integer || value instanceof Long);
        if (!isCommonCase && token != null && token.isNumeric() && !isExact(value, parser)) {
            return context.reportInputMismatch(delegate, "the number does not fit the type");
        }
        return value;
    }

    private static boolean isExact(Object value, JsonParser parser) {
        if (value instanceof Double || value instanceof Float) {
            int digits = value instanceof Float ? FLOAT_DIGITS : DOUBLE_DIGITS;
            double number = ((Number) value).doubleValue();
            String text = parser.getString();
            boolean isShort = parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
                    && (text.length() <= digits + 1 || hasAtMost(digits, new BigDecimal(text)));
            return Double.isFinite(number) && (isShort || new BigDecimal(number).compareTo(new BigDecimal(text)) == 0);
        }
        String text = value instanceof Boolean flag ? (flag ? "1" : "0") : value.toString();
        return text.equals(parser.getString())
                || new BigDecimal(text).compareTo(new BigDecimal(parser.getString())) == 0;
    }

    private static boolean hasAtMost(int digits, BigDecimal number) {
        return number.round(new MathContext(digits)).compareTo(number) == 0;
    }
}
