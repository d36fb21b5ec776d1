package io.distsync.internal.codec;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.ClassIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleAbstractTypeResolver;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.util.NameTransformer;

/** A JSON reader and writer for one type and one set of {@link MapperSettings}. */
final class JsonForm<T> {

    private final BeanClasses beans = new BeanClasses();
    private final StoredProperties properties;
    private final Map<Class<?>, ClassLayout> layouts = new ConcurrentHashMap<>();
    private final JavaType root;
    private final Function<JacksonModule, JsonMapper.Builder> mappers;
    private final JsonMapper mapper;
    private final Customizations customizations;
    private final Json json;
    private final ObjectReader reader;
    private final ObjectWriter writer;
    private final InitialOutlines initialOutlines;

    /** Wraps every bean deserializer, which ordinary reads should not pay for. */
    private final Lazy<ObjectReader> collectingReader;

    JsonForm(JavaType type, Omissions omissions, JsonMapper original, MapperSettings settings) {
        root = type;
        mappers = module -> settings.copy(original, module);
        properties = new StoredProperties(this::layout, beans::productOf, beans.flags, omissions);
        mapper = builder(this::setUp).build();
        customizations = new Customizations(
                mapper, () -> builder(context -> {}).removeAllModules().build());
        json = new Json(mapper);
        reader = mapper.readerFor(type);
        writer = mapper.writerFor(type);
        initialOutlines = new InitialOutlines(this, writer);
        // Jackson applies the modifier that was added first at the end.
        collectingReader = new Lazy<>(
                () -> builder(context -> setUp(context.addDeserializerModifier(UnknownProperties.collector())))
                        .build()
                        .readerFor(type));
    }

    private JsonMapper.Builder builder(Consumer<JacksonModule.SetupContext> setup) {
        return mappers.apply(new SimpleModule(JsonForm.class.getName()) {
            private static final long serialVersionUID = 1L;

            @Override
            public void setupModule(SetupContext context) {
                setup.accept(context);
            }
        });
    }

    private void setUp(JacksonModule.SetupContext context) {
        context.addAbstractTypeResolver(new SimpleAbstractTypeResolver().addMapping(Set.class, LinkedHashSet.class));
        properties.setUp(context);
        context.addHandler(new StoredEnums(this::mayWriteAs));
        context.addDeserializerModifier(StoredEnums.numericCodes());
        beans.setUp(context);
        context.addSerializerModifier(new EnumKeys());
        context.addDeserializers(ExactNumbers.optionals());
        context.addDeserializerModifier(new ExactNumbers());
        context.addDeserializerModifier(new ReplayedBeans(root, (type, name) -> knows(beans.productOf(type), name)));
    }

    // --- values -----------------------------------------------------------------------------------------------------

    byte[] write(T value, BoundedBytes bytes) {
        return json.write(writer, value, bytes);
    }

    /** Writes the value and records which Java object each JSON object and array stands for. */
    Outline outline(T value) {
        return Outline.of(json, writer, value);
    }

    Optional<Outline> outlineOfInitial(T value) {
        return initialOutlines.of(json, value);
    }

    ObjectWriter writerWith(ValueSerializerModifier modifier) {
        return builder(context -> context.addSerializerModifier(modifier).addSerializerModifier(new EnumKeys()))
                .build()
                .writerFor(root);
    }

    @Nullable
    T read(byte[] bytes) {
        return json.read(reader, bytes);
    }

    /** Reads a value, records its unknown properties and supplies its missing ones. */
    @Nullable
    T read(byte[] bytes, StoredProperties.Differences differences) {
        return json.read(reader.withAttribute(StoredProperties.Differences.class, differences), bytes);
    }

    /** Reads a value and also collects the content of its unknown properties. */
    @Nullable
    T read(byte[] bytes, StoredProperties.Differences differences, UnknownProperties unknown) {
        ObjectReader collecting = collectingReader.get().withAttribute(UnknownProperties.class, unknown);
        return json.read(collecting.withAttribute(StoredProperties.Differences.class, differences), bytes);
    }

    /** Returns a counter that increases whenever a read finds an unknown or missing property. */
    long differences() {
        return properties.differences();
    }

    /** Returns the JSON of any part of a value, or {@code null} if the part cannot be written on its own. */
    @Nullable
    JsonNode treeOf(@Nullable Object part) {
        try {
            return Json.tree(json.write(mapper.writer().without(SerializationFeature.WRAP_ROOT_VALUE), part));
        } catch (RuntimeException e) {
            return null;
        }
    }

    // --- types ------------------------------------------------------------------------------------------------------

    /** Returns whether a scalar is read back as an equal value. */
    boolean preserves(JavaType type, Object scalar) {
        return readsBack(type, scalar, scalar);
    }

    boolean readsBack(JavaType type, Object scalar, @Nullable Object expected) {
        try {
            return Objects.equals(
                    expected, json.read(mapper.readerFor(type), json.write(mapper.writerFor(type), scalar)));
        } catch (RuntimeException e) {
            return false;
        }
    }

    /** Returns whether each constant of an enum is read back as the key of a map. */
    boolean preservesKeys(JavaType constants) {
        JavaType map = mapper.getTypeFactory().constructMapType(Map.class, constants, typeOf(String.class));
        return Stream.of(constants.getRawClass().getEnumConstants()).allMatch(key -> preserves(map, Map.of(key, "")));
    }

    /** Returns whether a serializer of the application may write a constant as this text of digits. */
    private boolean mayWriteAs(Enum<?> constant, String digits) {
        JsonNode json = treeOf(constant);
        if (json != null && json.isValueNode() && json.asString().matches("\\d+")) {
            return json.asString().equals(digits);
        }
        return beans.readClasses().stream()
                .flatMap(type -> layout(type).properties().stream())
                .filter(property -> Stream.iterate(
                                property.accessor().getType(), Objects::nonNull, JavaType::getContentType)
                        .limit(TypeInspection.MAX_DEPTH)
                        .anyMatch(type -> type.hasRawClass(constant.getDeclaringClass())))
                .anyMatch(property -> !customizations.handlersOf(property).isEmpty());
    }

    /** Returns whether a value that this form has written may have a {@link ClearText}. */
    boolean mayWriteClearText() {
        return beans.writtenClasses().stream()
                .anyMatch(type -> !layout(type).clearTexts().isEmpty());
    }

    Customizations customizations() {
        return customizations;
    }

    boolean hasDefaultTyping() {
        return Customizations.hasDefaultTyping(mapper);
    }

    JavaType typeOf(Class<?> type) {
        return mapper.constructType(type);
    }

    ClassLayout layout(Class<?> type) {
        ClassLayout layout = layouts.get(type);
        if (layout == null) {
            // The mapper creates the serializer and the deserializer eagerly, and BeanClasses records them.
            var unused = List.of(mapper.writerFor(type), mapper.readerFor(type));
            layout = new ClassLayout(mapper.serializationConfig(), describe(typeOf(type)), beans);
            layouts.put(type, layout);
        }
        return layout;
    }

    /** Returns whether a step of an exception's path is a property, and not a key or an index. */
    boolean declares(JacksonException.Reference step) {
        return step.from() != null && step.getPropertyName() != null && declares(step.from(), step.getPropertyName());
    }

    /** Returns whether the mapper has seen a property of this name in the class of a bean, or in the given class. */
    private boolean declares(Object beanOrClass, String name) {
        Class<?> type = beans.productOf(beanOrClass instanceof Class<?> given ? given : beanOrClass.getClass());
        return Stream.of(beans.read(type), beans.written(type))
                .anyMatch(names -> names != null && names.contains(name));
    }

    /** Returns whether the class or a bean that it unwraps reads, computes or retires a property of this name. */
    private boolean knows(Class<?> type, String name) {
        ClassLayout layout = layout(type);
        if (declares(type, name) || beans.acceptsAnyName(type) || layout.isFormerName(name)) {
            return true;
        }
        return layout.properties().stream().anyMatch(property -> {
            NameTransformer names = mapper.serializationConfig()
                    .getAnnotationIntrospector()
                    .findUnwrappingNameTransformer(mapper.serializationConfig(), property.accessor());
            String inner = names == null ? null : names.reverse(name);
            return inner != null && knows(property.accessor().getRawType(), inner);
        });
    }

    BeanDescription describe(JavaType type) {
        return describe(mapper.serializationConfig(), type);
    }

    static BeanDescription describe(MapperConfig<?> config, JavaType type) {
        ClassIntrospector classes = config.classIntrospectorInstance();
        return classes.introspectForSerialization(type, classes.introspectClassAnnotations(type));
    }

    /** Returns the permitted and the registered subtypes. */
    List<JavaType> subtypes(BeanDescription description) {
        SerializationConfig config = mapper.serializationConfig();
        Class<?> base = description.getBeanClass();
        Set<Class<?>> classes =
                new LinkedHashSet<>(base.isSealed() ? List.of(base.getPermittedSubclasses()) : List.of());
        config.getSubtypeResolver()
                .collectAndResolveSubtypesByClass(config, description.getClassInfo())
                .forEach(named -> classes.add(named.getType()));
        return classes.stream()
                .filter(each -> each != base && base.isAssignableFrom(each))
                .map(each -> config.getTypeFactory().constructSpecializedType(description.getType(), each, true))
                .toList();
    }
}
