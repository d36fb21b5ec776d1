package io.distsync.internal.codec;

import com.fasterxml.jackson.annotation.JsonFormat;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.SerializableString;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.PackageVersion;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.EnumSerializer;
import tools.jackson.databind.ser.jdk.JDKKeySerializers;

/**
 * Makes Jackson 3.0 write an enum key as later versions do. It would ignore {@code @JsonProperty} and {@code @EnumNaming}, so
 * that no node could read the map.
 */
final class EnumKeys extends ValueSerializerModifier {

    private static final long serialVersionUID = 1L;

    @Override
    public ValueSerializer<?> modifyKeySerializer(
            SerializationConfig config,
            JavaType type,
            BeanDescription.Supplier description,
            ValueSerializer<?> original) {
        if (PackageVersion.VERSION.getMinorVersion() > 0
                || !(original instanceof JDKKeySerializers.EnumKeySerializer)
                || config.isEnabled(EnumFeature.WRITE_ENUMS_TO_LOWERCASE)
                || config.isEnabled(EnumFeature.WRITE_ENUM_KEYS_USING_INDEX)) {
            return original;
        }
        EnumSerializer values = EnumSerializer.construct(
                type.getRawClass(), config, description.get(), JsonFormat.Value.forShape(JsonFormat.Shape.STRING));
        return new ValueSerializer<Enum<?>>() {
            @Override
            public void serialize(Enum<?> key, JsonGenerator generator, SerializationContext context) {
                JsonGenerator textAsName = new JsonGeneratorDelegate(generator) {
                    @Override
                    public JsonGenerator writeString(SerializableString text) {
                        return writeName(text);
                    }
                };
                values.serialize(key, textAsName, context);
            }
        };
    }
}
