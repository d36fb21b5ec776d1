package io.distsync.internal.codec;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.distsync.internal.value.ApplicationFields;
import io.distsync.internal.value.ValueTypes;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.util.TokenBuffer;

/**
 * Decorates the beans whose properties Jackson buffers and replays: those that are or have a {@link JsonUnwrapped} part, and those whose
 * type id may come late. Jackson would lose the place of their read, and skip the unknown properties beside an unwrapped part.
 */
final class ReplayedBeans extends ValueDeserializerModifier {

    private static final long serialVersionUID = 1L;

    private final transient BiPredicate<Class<?>, String> isKnown;
    private final transient Set<Class<?>> unwrapped = ConcurrentHashMap.newKeySet();

    /** Searches the root type, because Jackson may create the deserializer of a bean before it meets the place that unwraps it. */
    ReplayedBeans(JavaType root, BiPredicate<Class<?>, String> isKnown) {
        ValueTypes.namedBy(root, true)
                .filter(Class::isRecord)
                .flatMap(type -> ApplicationFields.of(type).stream())
                .filter(field -> field.isAnnotationPresent(JsonUnwrapped.class))
                .forEach(field -> unwrapped.add(field.getType()));
        this.isKnown = isKnown;
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier description, ValueDeserializer<?> original) {
        if (!(original instanceof BeanDeserializerBase)) {
            return original;
        }
        List<Class<?>> inner = description.get().findProperties().stream()
                .filter(property -> property.getPrimaryMember() != null
                        && property.getPrimaryMember().hasAnnotation(JsonUnwrapped.class))
                .<Class<?>>map(BeanPropertyDefinition::getRawPrimaryType)
                .toList();
        unwrapped.addAll(inner);
        if (!inner.isEmpty()) {
            return new ObjectDeserializer(original, this::readAndReport);
        }
        JsonTypeInfo.Value typing =
                config.getAnnotationIntrospector().findPolymorphicTypeInfo(config, description.getClassInfo());
        boolean idMayBeLate = typing != null
                && (typing.getInclusionType() == JsonTypeInfo.As.EXISTING_PROPERTY
                        || typing.getIdType() == JsonTypeInfo.Id.DEDUCTION);
        return idMayBeLate || unwrapped.contains(description.getBeanClass())
                ? ObjectDeserializer.tracking(original, false)
                : original;
    }

    private Object readAndReport(ValueDeserializer<?> delegate, JsonParser parser, DeserializationContext context) {
        if (!ObjectDeserializer.isAtObject(parser)) {
            return delegate.deserialize(parser, context);
        }
        TokenBuffer object = ObjectDeserializer.buffer(parser, context);
        Object bean = ObjectDeserializer.replay(delegate, object, context);
        JsonParser properties = object.asParserOnFirstToken(context);
        for (String name = properties.nextName(); name != null; name = properties.nextName()) {
            properties.nextToken();
            if (isKnown.test(delegate.handledType(), name)) {
                properties.skipChildren();
            } else {
                context.handleUnknownProperty(properties, delegate, bean, name);
            }
        }
        return bean;
    }
}
