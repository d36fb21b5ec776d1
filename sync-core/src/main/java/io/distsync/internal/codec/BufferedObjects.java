package io.distsync.internal.codec;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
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
        return idMayBeLate && original instanceof BeanDeserializerBase
                ? new ObjectDeserializer.Tracking(original, false)
                : original;
    }
}
