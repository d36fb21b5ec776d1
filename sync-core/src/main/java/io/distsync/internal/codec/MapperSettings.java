package io.distsync.internal.codec;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.DatatypeFeature;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.LogicalType;
import tools.jackson.databind.util.StdDateFormat;

/**
 * The settings of an application's mapper that a {@link JsonForm} applies. Modules, mix-ins and the rules that find the
 * properties of a class always apply. Features that lose data never do.
 */
enum MapperSettings {

    /** No setting changes the JSON. This release writes this form. */
    NONE,

    /** As {@link #NONE}, but no annotation omits null, empty or default values. */
    COMPLETE,

    /** The mapper's features apply, as in release {@code 7b9415ca}. */
    FEATURES,

    /** The features, naming strategies, default inclusion, root wrapping and date format apply, as in release 0.1.0. */
    ALL;

    /**
     * The features that apply to every form. The date features decide what a stored number means, so a change would
     * misread it. The others choose the Java type of an untyped value.
     */
    private static final Set<Object> ALWAYS_APPLIED = Set.of(
            DateTimeFeature.ONE_BASED_MONTHS,
            DateTimeFeature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS,
            DateTimeFeature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS,
            DateTimeFeature.USE_TIME_ZONE_FOR_LENIENT_DATE_PARSING,
            JsonNodeFeature.USE_BIG_DECIMAL_FOR_FLOATS,
            DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS,
            DeserializationFeature.USE_BIG_INTEGER_FOR_INTS,
            DeserializationFeature.USE_LONG_FOR_INTS,
            DeserializationFeature.USE_JAVA_ARRAY_FOR_JSON_ARRAY);

    /** Found by name, because Jackson 3.0 lacks these features. */
    private static final DateTimeFeature[] TRUNCATIONS = Stream.of(DateTimeFeature.values())
            .filter(feature -> feature.name().startsWith("TRUNCATE_TO_MSECS_"))
            .toArray(DateTimeFeature[]::new);

    /** Returns whether these settings of the mapper can produce JSON that the preceding constants do not read. */
    boolean haveEffect(JsonMapper mapper) {
        SerializationConfig config = mapper.serializationConfig();
        return switch (this) {
            case NONE, COMPLETE -> true;
            case FEATURES -> resetFeatures(mapper.rebuild());
            case ALL ->
                config.getPropertyNamingStrategy() != null
                        || config.getEnumNamingStrategy() != null
                        || config.isEnabled(SerializationFeature.WRAP_ROOT_VALUE)
                        || !(config.getDateFormat() instanceof StdDateFormat);
        };
    }

    /** Returns a builder for a copy of the mapper with these settings and the module. */
    JsonMapper.Builder copy(JsonMapper mapper, JacksonModule module) {
        JsonMapper.Builder builder = mapper.rebuild();
        if (this == NONE || this == COMPLETE) {
            var unused = resetFeatures(builder);
        }
        if (this != ALL) {
            builder.propertyNamingStrategy(null)
                    .enumNamingStrategy(null)
                    .disable(SerializationFeature.WRAP_ROOT_VALUE)
                    .changeDefaultPropertyInclusion(ignored -> JsonInclude.Value.empty())
                    .defaultDateFormat(new StdDateFormat());
        }
        // Jackson consults modules in reverse order, and modules for other JVM languages must be consulted first.
        return withoutLoss(builder)
                .configure(
                        DeserializationFeature.UNWRAP_ROOT_VALUE,
                        builder.isEnabled(SerializationFeature.WRAP_ROOT_VALUE))
                .removeAllModules()
                .addModule(module)
                .addModules(mapper.registeredModules().stream()
                        .filter(each -> !(each instanceof VersionTextModule))
                        .toList())
                .annotationIntrospector(new Introspector(builder.annotationIntrospector(), this));
    }

    /** Sets the features to Jackson's defaults, and returns whether that changed one. */
    private static boolean resetFeatures(JsonMapper.Builder builder) {
        boolean isChanged = false;
        for (SerializationFeature feature : SerializationFeature.values()) {
            isChanged |= builder.isEnabled(feature) != feature.enabledByDefault();
            builder.configure(feature, feature.enabledByDefault());
        }
        for (DeserializationFeature feature : DeserializationFeature.values()) {
            if (!ALWAYS_APPLIED.contains(feature)) {
                isChanged |= builder.isEnabled(feature) != feature.enabledByDefault();
                builder.configure(feature, feature.enabledByDefault());
            }
        }
        List<DatatypeFeature> datatypeFeatures = Stream.<DatatypeFeature[]>of(
                        EnumFeature.values(), DateTimeFeature.values(), JsonNodeFeature.values())
                .flatMap(Arrays::stream)
                .filter(feature -> !ALWAYS_APPLIED.contains(feature))
                .toList();
        for (DatatypeFeature feature : datatypeFeatures) {
            isChanged |= builder.isEnabled(feature) != feature.enabledByDefault();
            builder.configure(feature, feature.enabledByDefault());
        }
        builder.enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY, MapperFeature.SORT_CREATOR_PROPERTIES_FIRST)
                .disable(MapperFeature.USE_STATIC_TYPING);
        return isChanged;
    }

    private static JsonMapper.Builder withoutLoss(JsonMapper.Builder builder) {
        return withoutViews(builder)
                .deactivateDefaultTyping()
                // A type can gain and lose properties. Jackson 3 would reject a record that has gained an int.
                .disable(
                        DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                        DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES,
                        DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                        DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES,
                        DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                // A node that read a substitute would store it with its next update.
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS, DeserializationFeature.FAIL_ON_INVALID_SUBTYPE)
                .disable(
                        DeserializationFeature.ACCEPT_EMPTY_STRING_AS_NULL_OBJECT,
                        DeserializationFeature.ACCEPT_EMPTY_ARRAY_AS_NULL_OBJECT)
                .disable(
                        EnumFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL,
                        EnumFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
                // A number can be the position of a constant, but a text such as "0" is an unknown code.
                .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
                .withCoercionConfig(
                        LogicalType.Enum,
                        rules -> rules.setCoercion(CoercionInputShape.Integer, CoercionAction.TryConvert))
                .clearProblemHandlers()
                .changeDefaultNullHandling(ignored -> JsonSetter.Value.empty())
                .defaultMergeable(null)
                // Every property is written, and with all of its digits.
                .enable(SerializationFeature.WRITE_EMPTY_JSON_ARRAYS, SerializationFeature.FAIL_ON_SELF_REFERENCES)
                .disable(SerializationFeature.WRITE_SELF_REFERENCES_AS_NULL)
                .enable(JsonNodeFeature.READ_NULL_PROPERTIES, JsonNodeFeature.WRITE_NULL_PROPERTIES)
                .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                .disable(TRUNCATIONS)
                // Dates keep the zone and the offset that they were written with.
                .disable(
                        DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS,
                        DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE,
                        DateTimeFeature.NORMALIZE_DESERIALIZED_ZONE_ID,
                        DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
                .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID);
    }

    /** A native image needs no metadata for these lookups, because their arguments are constants. */
    private static JsonMapper.Builder withoutViews(JsonMapper.Builder builder) {
        try {
            MapperBuilder.class
                    .getMethod("defaultSerializationView", Class.class)
                    .invoke(builder, (Object) null);
            MapperBuilder.class
                    .getMethod("defaultDeserializationView", Class.class)
                    .invoke(builder, (Object) null);
            return builder;
        } catch (NoSuchMethodException e) {
            return builder; // Jackson 3.0 has no default views.
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot remove the default views of the mapper", e);
        }
    }

    /** Returns the inclusion that annotations and overrides for single types declare for a property, in Jackson's order of precedence. */
    static JsonInclude.Value inclusion(MapperConfig<?> config, BeanDescription owner, BeanPropertyDefinition property) {
        return JsonInclude.Value.empty()
                .withOverrides(config.getAnnotationIntrospector().findPropertyInclusion(config, owner.getClassInfo()))
                .withOverrides(config.getConfigOverride(owner.getBeanClass()).getInclude())
                .withOverrides(
                        config.getConfigOverride(property.getRawPrimaryType()).getInclude())
                .withOverrides(
                        config.getConfigOverride(property.getRawPrimaryType()).getIncludeAsProperty())
                .withOverrides(property.couldSerialize() ? property.findInclusion() : null);
    }

    static boolean omitsValues(JsonInclude.Include inclusion) {
        return inclusion != JsonInclude.Include.ALWAYS && inclusion != JsonInclude.Include.USE_DEFAULTS;
    }

    static boolean omitsAtMostNull(JsonInclude.Value inclusion) {
        JsonInclude.Include values = inclusion.getValueInclusion();
        return (!omitsValues(values) || values == JsonInclude.Include.NON_NULL)
                && !omitsValues(inclusion.getContentInclusion());
    }

    private static final class Introspector extends AnnotationIntrospectorPair {

        private static final long serialVersionUID = 1L;

        private final MapperSettings settings;

        Introspector(AnnotationIntrospector original, MapperSettings settings) {
            super(AnnotationIntrospector.nopInstance(), original);
            this.settings = settings;
        }

        /** Reports unknown properties even for classes that ignore them, because an update must keep them. */
        @Override
        public JsonIgnoreProperties.Value findPropertyIgnoralByName(MapperConfig<?> config, Annotated type) {
            return super.findPropertyIgnoralByName(config, type).withoutIgnoreUnknown();
        }

        @Override
        public JsonInclude.Value findPropertyInclusion(MapperConfig<?> config, Annotated annotated) {
            return settings == COMPLETE && config instanceof SerializationConfig
                    ? JsonInclude.Value.construct(JsonInclude.Include.ALWAYS, JsonInclude.Include.ALWAYS)
                    : super.findPropertyInclusion(config, annotated);
        }
    }
}
