package io.distsync.codec;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collection;
import java.util.List;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.util.StdDateFormat;

/** Copies the mapper of an application for stored values, with or without the settings that change their form. */
final class MapperSettings {

    private MapperSettings() {}

    /** Returns whether the mapper's settings change the JSON. */
    static boolean haveEffect(JsonMapper mapper) {
        SerializationConfig config = mapper.serializationConfig();
        return config.getPropertyNamingStrategy() != null
                || config.getEnumNamingStrategy() != null
                || config.isEnabled(SerializationFeature.WRAP_ROOT_VALUE)
                || omitsValues(config)
                || !(config.getDateFormat() instanceof StdDateFormat);
    }

    /** Returns whether the mapper omits null or empty properties. */
    static boolean omitsValues(MapperConfig<?> config) {
        return omitsValues(config.getDefaultPropertyInclusion());
    }

    static boolean omitsValues(JsonInclude.Value inclusion) {
        return switch (inclusion.getValueInclusion()) {
            case ALWAYS, USE_DEFAULTS -> false;
            default -> true;
        };
    }

    static JsonMapper without(JsonMapper mapper, StoredProperties properties, WrittenTypes types) {
        return tolerant(mapper, properties, types)
                .propertyNamingStrategy(null)
                .enumNamingStrategy(null)
                .disable(SerializationFeature.WRAP_ROOT_VALUE)
                .disable(DeserializationFeature.UNWRAP_ROOT_VALUE)
                .changeDefaultPropertyInclusion(ignored -> JsonInclude.Value.empty())
                .defaultDateFormat(new StdDateFormat())
                .build();
    }

    static JsonMapper with(JsonMapper mapper, StoredProperties properties, WrittenTypes types) {
        return tolerant(mapper, properties, types)
                .configure(
                        DeserializationFeature.UNWRAP_ROOT_VALUE,
                        mapper.isEnabled(SerializationFeature.WRAP_ROOT_VALUE))
                .build();
    }

    private static JsonMapper.Builder tolerant(JsonMapper mapper, StoredProperties properties, WrittenTypes types) {
        // Jackson consults modules in reverse order, and modules for other JVM languages must be consulted first.
        Collection<JacksonModule> modules = List.copyOf(mapper.registeredModules());
        JsonMapper.Builder builder = mapper.rebuild();
        return builder.removeAllModules()
                .addModule(new StorageModule(properties, types))
                .addModules(modules)
                .annotationIntrospector(new StrictIntrospector(builder.annotationIntrospector()))
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                // Jackson 3 enables this by default, which rejects stored records after an int component is added.
                .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                // Dates keep the zone and the offset that they were written with.
                .disable(
                        DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE,
                        DateTimeFeature.NORMALIZE_DESERIALIZED_ZONE_ID)
                .disable(DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
                .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                .deactivateDefaultTyping();
    }

    /** Reports unknown properties even for classes that ignore them, because an update must keep them. */
    private static final class StrictIntrospector extends AnnotationIntrospectorPair {

        private static final long serialVersionUID = 1L;

        StrictIntrospector(AnnotationIntrospector original) {
            super(AnnotationIntrospector.nopInstance(), original);
        }

        @Override
        public JsonIgnoreProperties.Value findPropertyIgnoralByName(MapperConfig<?> config, Annotated type) {
            return super.findPropertyIgnoralByName(config, type).withoutIgnoreUnknown();
        }
    }
}
