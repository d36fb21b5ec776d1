package io.distsync.internal.codec;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;

/** Keeps the place of a read for {@link StoredProperties}. Jackson loses it when it replays the properties that precede a type id. */
final class BufferedObjects extends ValueDeserializerModifier {

    private static final long serialVersionUID = 1L;

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier description, ValueDeserializer<?> original) {
        JsonTypeInfo.Value typing =
                config.getAnnotationIntrospector().findPolymorphicTypeInfo(config, description.getClassInfo());
        boolean idMayBeLate = typing != null
                && (typing.getInclusionType() == JsonTypeInfo.As.EXISTING_PROPERTY
                        || typing.getIdType() == JsonTypeInfo.Id.DEDUCTION);
        return idMayBeLate && original instanceof BeanDeserializerBase ? new Tracking(original) : original;
    }

    static final class Tracking extends ObjectDeserializer {

        Tracking(ValueDeserializer<?> delegate) {
            super(delegate);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
            return new Tracking(delegate);
        }

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) {
            return StoredProperties.isRecording(context) && isAtObject(parser)
                    ? replay(buffer(parser, context), context)
                    : super.deserialize(parser, context);
        }
    }
}
