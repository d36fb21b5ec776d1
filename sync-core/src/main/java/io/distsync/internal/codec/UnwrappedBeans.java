package io.distsync.internal.codec;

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

/** Reports the unknown properties of a bean with a {@link JsonUnwrapped} property, which Jackson skips silently. */
final class UnwrappedBeans extends ValueDeserializerModifier {

    private static final long serialVersionUID = 1L;

    private final transient BiPredicate<Class<?>, String> isKnown;
    private final transient Set<Class<?>> unwrapped = ConcurrentHashMap.newKeySet();

    /** Searches the root type, because Jackson may create the deserializer of a bean before it meets the place that unwraps it. */
    UnwrappedBeans(JavaType root, BiPredicate<Class<?>, String> isKnown) {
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
            return new Reporting(original);
        }
        return unwrapped.contains(description.getBeanClass())
                ? new ObjectDeserializer.Tracking(original, false)
                : original;
    }

    private final class Reporting extends ObjectDeserializer {

        Reporting(ValueDeserializer<?> delegate) {
            super(delegate);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
            return new Reporting(delegate);
        }

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) {
            if (!isAtObject(parser)) {
                return super.deserialize(parser, context);
            }
            TokenBuffer object = buffer(parser, context);
            Object bean = replay(object, context);
            JsonParser properties = object.asParserOnFirstToken(context);
            for (String name = properties.nextName(); name != null; name = properties.nextName()) {
                properties.nextToken();
                if (isKnown.test(handledType(), name)) {
                    properties.skipChildren();
                } else {
                    context.handleUnknownProperty(properties, this, bean, name);
                }
            }
            return bean;
        }
    }
}
