package io.distsync.internal.codec;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import io.distsync.internal.value.ApplicationFields;
import io.distsync.internal.value.Classes;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;

/** How one mapper maps the fields of one class to JSON properties. */
final class ClassLayout {

    /** The annotations that name or order properties. They cannot lose anything that the layout does not show. */
    private static final Set<Class<?>> HARMLESS = Set.of(
            JsonProperty.class,
            JsonAlias.class,
            JsonNaming.class,
            JsonTypeName.class,
            JsonPropertyOrder.class,
            JsonPropertyDescription.class,
            JsonClassDescription.class,
            JsonInclude.class);

    /**
     * A property that the mapper writes.
     *
     * @param isReadable whether the mapper also reads it; a getter such as {@code getAge()} is only written
     * @param handlers the writers, serializers and deserializers that the application has assigned
     * @param isConverted whether an annotation converts the value
     * @param inclusion the values that the class's annotations and the mapper's overrides write
     */
    record Property(
            String name,
            String internalName,
            AnnotatedMember accessor,
            List<String> aliases,
            boolean isReadable,
            Set<String> handlers,
            boolean isConverted,
            JsonInclude.Value inclusion) {

        @Nullable
        Object valueIn(Object bean) {
            return accessor.getValue(bean);
        }

        private static boolean converts(AnnotatedMember accessor) {
            return Stream.of(
                                    JsonSerialize.class,
                                    JsonDeserialize.class,
                                    JsonRawValue.class,
                                    JsonIgnoreProperties.class,
                                    JsonIncludeProperties.class)
                            .anyMatch(accessor::hasAnnotation)
                    || (accessor.hasAnnotation(JsonFormat.class)
                            && Classes.isJdk(accessor.getRawType())
                            && !accessor.getRawType().isArray());
        }

        /** Returns whether an annotation of this property omits a property of its value. */
        boolean omits(String inner) {
            JsonIgnoreProperties ignored = accessor.getAnnotation(JsonIgnoreProperties.class);
            JsonIncludeProperties included = accessor.getAnnotation(JsonIncludeProperties.class);
            return (ignored != null && List.of(ignored.value()).contains(inner))
                    || (included != null && !List.of(included.value()).contains(inner));
        }

        boolean isOmittable() {
            return MapperSettings.omitsValues(inclusion.getValueInclusion());
        }

        boolean replacesNull() {
            JsonSetter setter = accessor.getAnnotation(JsonSetter.class);
            return setter != null && (setter.nulls() == Nulls.AS_EMPTY || setter.nulls() == Nulls.SKIP);
        }
    }

    private final Class<?> type;
    private final boolean isBean;
    private final boolean isPlainRecord;
    private final boolean isCustomized;
    private final Map<String, Property> properties = new LinkedHashMap<>();
    private final Map<String, Property> byField = new HashMap<>();
    private final Set<String> ignoredFields = new HashSet<>();
    private final Map<String, String> clearTexts = new HashMap<>();

    ClassLayout(SerializationConfig config, BeanDescription description, BeanClasses beans) {
        type = description.getBeanClass();
        Set<String> written = beans.written(type);
        Set<String> read = beans.read(type);
        Map<String, Set<String>> customized = beans.customized(type);
        isBean = written != null;
        AnnotationIntrospector annotations = config.getAnnotationIntrospector();
        for (BeanPropertyDefinition definition : description.findProperties()) {
            AnnotatedMember accessor = definition.getAccessor();
            if (accessor == null) {
                continue;
            }
            if (written == null || !written.contains(definition.getName())) {
                if (isExcluded(config, description.getClassInfo(), definition)) {
                    ignoredFields.add(definition.getInternalName());
                }
                continue;
            }
            accessor.fixAccess(true);
            List<PropertyName> aliases = annotations.findPropertyAliases(config, accessor);
            Property property = new Property(
                    definition.getName(),
                    definition.getInternalName(),
                    accessor,
                    aliases == null
                            ? List.of()
                            : aliases.stream().map(PropertyName::getSimpleName).toList(),
                    read == null || read.contains(definition.getName()),
                    customized.getOrDefault(definition.getName(), Set.of()),
                    Property.converts(accessor),
                    MapperSettings.inclusion(config, description, definition));
            properties.put(property.name(), property);
            byField.put(definition.hasField() ? definition.getField().getName() : property.internalName(), property);
        }
        findIgnoredFields(config, description.getClassInfo());
        findClearTexts(description.getClassInfo());
        isPlainRecord = type.isRecord() && read != null && storesEveryComponent() && isHarmless(description);
        isCustomized = !customized.isEmpty();
    }

    /** Jackson rejects a required property that it has omitted, and lets an alias take the value of another property. */
    boolean mayBeMisread() {
        return properties.values().stream().anyMatch(property -> {
            JsonProperty annotation = property.accessor().getAnnotation(JsonProperty.class);
            boolean isRequired =
                    annotation != null && (annotation.required() || annotation.isRequired() == OptBoolean.TRUE);
            return (isRequired && property.isOmittable())
                    || property.aliases().stream().anyMatch(properties::containsKey);
        });
    }

    private static boolean isExcluded(
            SerializationConfig config, AnnotatedClass owner, BeanPropertyDefinition definition) {
        AnnotationIntrospector annotations = config.getAnnotationIntrospector();
        Set<String> included =
                annotations.findPropertyInclusionByName(config, owner).getIncluded();
        JsonIgnoreProperties.Value ignored = config.getDefaultPropertyIgnorals(owner.getRawType(), owner);
        AnnotatedClass valueClass =
                config.classIntrospectorInstance().introspectClassAnnotations(definition.getPrimaryType());
        return (ignored != null && ignored.getIgnored().contains(definition.getName()))
                || (included != null && !included.contains(definition.getName()))
                || Boolean.TRUE.equals(annotations.isIgnorableType(config, valueClass));
    }

    private void findIgnoredFields(SerializationConfig config, AnnotatedClass owner) {
        AnnotationIntrospector annotations = config.getAnnotationIntrospector();
        JsonIgnoreProperties.Value ignored = config.getDefaultPropertyIgnorals(type, owner);
        ignoredFields.addAll(ignored == null ? Set.of() : ignored.getIgnored());
        for (AnnotatedMember field : owner.fields()) {
            if (annotations.hasIgnoreMarker(config, field) || field.hasAnnotation(JacksonInject.class)) {
                ignoredFields.add(field.getName());
            }
        }
        for (AnnotatedMember method : owner.memberMethods()) {
            if (annotations.hasIgnoreMarker(config, method)) {
                ignoredFields.addAll(List.of(method.getName(), ApplicationFields.propertyOf(method.getName())));
            }
        }
    }

    /** Lombok names the getter of a field {@code isNew} as if the property were {@code new}. */
    private void findClearTexts(AnnotatedClass owner) {
        for (Field field : ApplicationFields.of(type)) {
            properties.values().stream()
                    .filter(property -> field.getName().equalsIgnoreCase(property.internalName())
                            || field.getName().equals(property.accessor().getName()))
                    .forEach(property -> clearTexts.computeIfAbsent(
                            property.name(), name -> ClearText.reason(owner, field, property.accessor())));
        }
    }

    /** Returns the names of the properties that must not be stored, with the {@linkplain ClearText reasons}. */
    Map<String, String> clearTexts() {
        return clearTexts;
    }

    private boolean storesEveryComponent() {
        return ApplicationFields.of(type).size() == type.getRecordComponents().length
                && ApplicationFields.of(type).stream().allMatch(field -> {
                    Property property = propertyOf(field);
                    return property != null
                            && property.isReadable()
                            && property.accessor().getName().equals(field.getName())
                            && MapperSettings.omitsAtMostNull(property.inclusion());
                });
    }

    private boolean isHarmless(BeanDescription description) {
        AnnotatedClass owner = description.getClassInfo();
        Stream<Annotated> members = Stream.of(
                        properties.values().stream().map(Property::accessor),
                        owner.getConstructors().stream(),
                        owner.getFactoryMethods().stream())
                .flatMap(each -> each);
        return owner.annotations().allMatch(each -> each instanceof JsonIgnoreProperties || isHarmless(each))
                && members.flatMap(ClassLayout::annotationsOf).allMatch(ClassLayout::isHarmless);
    }

    static Stream<Annotation> annotationsOf(Annotated element) {
        try {
            return element.annotations();
        } catch (NullPointerException e) {
            return Stream.empty(); // Jackson 3.0 throws for a member without annotations.
        }
    }

    static boolean isHarmless(Annotation annotation) {
        return HARMLESS.contains(annotation.annotationType())
                || !annotation.annotationType().isAnnotationPresent(JacksonAnnotation.class);
    }

    /** Returns whether Jackson writes the class property by property, without a serializer of the application. */
    boolean isBean() {
        return isBean;
    }

    /** Returns whether the class is a record whose components are all written and read without conversion. */
    boolean isPlainRecord() {
        return isPlainRecord;
    }

    /** Returns whether a property has a handler of the application. */
    boolean isCustomized() {
        return isCustomized;
    }

    @Nullable
    Property property(String nameOrAlias) {
        return properties.containsKey(nameOrAlias)
                ? properties.get(nameOrAlias)
                : properties.values().stream()
                        .filter(property -> property.aliases().contains(nameOrAlias))
                        .findFirst()
                        .orElse(null);
    }

    List<Property> properties() {
        return List.copyOf(properties.values());
    }

    /** Returns whether the property is written but not read, because a getter computes it. */
    boolean derives(String name) {
        Property property = properties.get(name);
        return property != null && !property.isReadable();
    }

    /** Returns whether the property is {@linkplain #derives derived}, and is no {@linkplain Flags flag} with a field. */
    boolean computes(String name) {
        Property property = properties.get(name);
        return property != null
                && !property.isReadable()
                && hiddenFields().stream()
                        .map(Field::getName)
                        .noneMatch(property.accessor().getName()::equals);
    }

    /** Returns whether the application has declared that the property is not written. */
    boolean ignores(String name) {
        return ignoredFields.contains(name) && !properties.containsKey(name);
    }

    /** Returns whether the name is an alias, or belongs to a retired or ignored property. */
    boolean isFormerName(String name) {
        return ignoredFields.contains(name)
                || properties.values().stream()
                        .anyMatch(property -> property.aliases().contains(name));
    }

    @Nullable
    Property propertyOf(Field field) {
        return byField.get(field.getName());
    }

    /** Returns whether the application has declared that a field without a property is not stored. */
    boolean ignores(Field field) {
        return ApplicationFields.isTransient(field) || ignoredFields.contains(field.getName());
    }

    /** Returns the fields that have no property, although the application does not ignore them. */
    List<Field> hiddenFields() {
        return ApplicationFields.of(type).stream()
                .filter(field -> propertyOf(field) == null && !ignores(field))
                .toList();
    }

    /** Returns whether the class has more fields without a property than getters without a field. */
    boolean hidesFields() {
        long withField = ApplicationFields.of(type).stream()
                .filter(each -> propertyOf(each) != null)
                .count();
        return isBean && hiddenFields().size() > properties.size() - withField;
    }
}
