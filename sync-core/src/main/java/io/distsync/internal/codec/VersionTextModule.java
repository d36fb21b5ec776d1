package io.distsync.internal.codec;

import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Adds the text form of a {@link Version} to its JSON, because JavaScript rounds a link. On input, the text takes precedence over the
 * numbers, and can also stand alone. The codec leaves this module out, so stored values have only the numbers.
 */
public final class VersionTextModule extends SimpleModule {

    private static final long serialVersionUID = 1L;

    private static final String TEXT = "text";

    public VersionTextModule() {
        super("distsync-version-text");
        setSerializerModifier(new Writing());
        setDeserializerModifier(Decorator.modifier((bean, ofNumbers) ->
                bean.getBeanClass() == Version.class ? new Decorator(ofNumbers, VersionTextModule::read) : ofNumbers));
    }

    private static final class Writing extends ValueSerializerModifier {

        private static final long serialVersionUID = 1L;

        @Override
        public List<BeanPropertyWriter> orderProperties(
                SerializationConfig config, BeanDescription.Supplier bean, List<BeanPropertyWriter> properties) {
            if (bean.getBeanClass() != Version.class || properties.isEmpty()) {
                return properties;
            }
            List<BeanPropertyWriter> all = new ArrayList<>(properties);
            all.add(new BeanPropertyWriter(properties.get(0), PropertyName.construct(TEXT)) {
                @Override
                public void serializeAsProperty(Object version, JsonGenerator json, SerializationContext context) {
                    json.writeStringProperty(TEXT, version.toString());
                }
            });
            return all;
        }
    }

    private static Object read(ValueDeserializer<?> ofNumbers, JsonParser parser, DeserializationContext context) {
        JsonNode json = context.readTree(parser);
        JsonNode text = json.isString() ? json : json.path(TEXT);
        if (text.isMissingNode() || text.isNull()) {
            try (JsonParser numbers = context.treeAsTokens(json)) {
                numbers.nextToken();
                return ofNumbers.deserialize(numbers, context);
            }
        }
        String given = text.isString() ? text.stringValue() : text.toString();
        try {
            return Version.of(given);
        } catch (IllegalArgumentException e) {
            throw context.weirdStringException(given, Version.class, e.getMessage());
        }
    }
}
