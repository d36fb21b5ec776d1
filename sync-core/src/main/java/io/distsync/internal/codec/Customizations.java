package io.distsync.internal.codec;

import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;

/** Finds the places where an application's code or settings take part in writing or reading a value. */
final class Customizations {

    private static final String CODEC = Customizations.class.getPackageName();

    private final JsonMapper mapper;
    private final Lazy<Boolean> applyToAllTypes;
    private final Map<JavaType, String> converters = new ConcurrentHashMap<>();

    /** @param withoutModules supplies the mapper as it is before its modules change it */
    Customizations(JsonMapper mapper, Supplier<JsonMapper> withoutModules) {
        this.mapper = mapper;
        applyToAllTypes = new Lazy<>(() -> hasCustomIntrospector()
                || writesNullItself()
                || !settingsOf(mapper).equals(settingsOf(withoutModules.get())));
    }

    /** Returns whether a serializer, deserializer or another handler comes from the application, or converts for it. */
    static boolean isCustom(@Nullable Object handler) {
        if (handler == null) {
            return false;
        }
        Object delegate = handler instanceof ValueSerializer<?> serializer
                ? serializer.getDelegatee()
                : handler instanceof ValueDeserializer<?> deserializer ? deserializer.getDelegatee() : null;
        String origin = handler.getClass().getPackageName();
        return origin.equals(CODEC) ? isCustom(delegate) : delegate != null || !origin.startsWith("tools.jackson.");
    }

    /** Returns whether the application may change some value of the type, apart from the properties of a bean. */
    boolean mayAffect(JavaType type) {
        return applyToAllTypes.get()
                || mapper.serializationConfig().findConfigOverride(type.getRawClass()) != null
                || (type.isMapLikeType() && mapper.serializationConfig().findConfigOverride(Map.class) != null)
                || !handlersOf(type).isEmpty();
    }

    boolean hasMixIn(Class<?> type) {
        return mapper.serializationConfig().findMixInClassFor(type) != null;
    }

    /** Names a handler, which an annotation may give as its class. */
    static String nameOf(Object handler) {
        return handler instanceof String description
                ? description
                : (handler instanceof Class<?> type ? type : handler.getClass()).getName();
    }

    private static String namesOf(Stream<?> handlers) {
        return handlers.filter(handler -> handler != null && !handler.equals(""))
                .map(Customizations::nameOf)
                .distinct()
                .collect(Collectors.joining(" or "));
    }

    String handlersOf(Class<?> type) {
        return handlersOf(mapper.constructType(type));
    }

    /** Names the handlers of the application that write or read the type, its keys or its elements. Without any, the text is empty. */
    String handlersOf(JavaType type) {
        return converters.computeIfAbsent(type, this::findHandlers);
    }

    /** Names the handlers of the property itself, for its value, its keys or its elements. */
    String handlersOf(ClassLayout.Property property) {
        SerializationConfig config = mapper.serializationConfig();
        AnnotationIntrospector annotations = config.getAnnotationIntrospector();
        AnnotatedMember member = property.accessor();
        return namesOf(Stream.concat(
                property.handlers().stream(),
                Stream.of(
                        annotations.findKeySerializer(config, member),
                        annotations.findKeyDeserializer(config, member),
                        annotations.findContentSerializer(config, member),
                        annotations.findContentDeserializer(config, member),
                        annotations.findSerializationConverter(config, member),
                        annotations.findDeserializationConverter(config, member),
                        annotations.findSerializationContentConverter(config, member),
                        annotations.findDeserializationContentConverter(config, member))));
    }

    /** Names the handlers of the property and of its bean, and those that may replace its {@code null}. */
    String handlersOf(ClassLayout.Property property, Object bean) {
        String ofNull =
                property.valueIn(bean) == null ? handlersOf(property.accessor().getType()) : "";
        return namesOf(Stream.of(handlersOf(property), handlersOf(bean.getClass()), ofNull));
    }

    private String findHandlers(JavaType root) {
        try (JsonGenerator generator = mapper.createGenerator(OutputStream.nullOutputStream());
                JsonParser parser = mapper.createParser("")) {
            SerializationContext writing = (SerializationContext) generator.objectWriteContext();
            DeserializationContext reading = (DeserializationContext) parser.objectReadContext();
            return namesOf(Stream.iterate(root, Objects::nonNull, JavaType::getContentType)
                    .limit(TypeInspection.MAX_DEPTH)
                    .flatMap(type -> Stream.of(
                            writing.findValueSerializer(type),
                            reading.findNonContextualValueDeserializer(type),
                            type.isMapLikeType() ? writing.findKeySerializer(type.getKeyType(), null) : null,
                            type.isMapLikeType() ? reading.findKeyDeserializer(type.getKeyType(), null) : null))
                    .filter(Customizations::isCustom));
        } catch (JacksonException e) {
            return "a serializer or a deserializer"; // The check of a value reports the reason.
        }
    }

    private boolean writesNullItself() {
        try (JsonGenerator generator = mapper.createGenerator(OutputStream.nullOutputStream())) {
            return isCustom(((SerializationContext) generator.objectWriteContext()).getDefaultNullValueSerializer());
        }
    }

    /** An introspector can give any property any behaviour. Those of Kotlin only find properties. */
    private boolean hasCustomIntrospector() {
        return mapper.serializationConfig().getAnnotationIntrospector().allIntrospectors().stream()
                .filter(each -> each != AnnotationIntrospector.nopInstance())
                .map(Object::getClass)
                .anyMatch(type -> type != JacksonAnnotationIntrospector.class
                        && !List.of(CODEC, "tools.jackson.module.kotlin").contains(type.getPackageName()));
    }

    /** Returns the settings that a module can change through the builder of the mapper. */
    private static List<Object> settingsOf(JsonMapper mapper) {
        SerializationConfig writing = mapper.serializationConfig();
        DeserializationConfig reading = mapper.deserializationConfig();
        return List.of(
                Stream.of(MapperFeature.values()).filter(writing::isEnabled).toList(),
                Stream.of(SerializationFeature.values())
                        .filter(writing::isEnabled)
                        .toList(),
                Stream.of(DeserializationFeature.values())
                        .filter(reading::isEnabled)
                        .toList(),
                Stream.of(DateTimeFeature.values()).filter(writing::isEnabled).toList(),
                Stream.of(EnumFeature.values()).filter(writing::isEnabled).toList(),
                writing.getDefaultPropertyInclusion(),
                reading.getDefaultNullHandling(),
                hasDefaultTyping(mapper));
    }

    static boolean hasDefaultTyping(JsonMapper mapper) {
        return mapper.serializationConfig().getDefaultTyper(mapper.constructType(Object.class)) != null;
    }
}
