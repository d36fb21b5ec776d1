package io.distsync.internal.codec;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;

/**
 * Lets a constructor parameter or a builder method {@code isTaken} read the property {@code taken}, which Jackson writes for the getter
 * {@code isTaken()}. An alias does that, because a renaming would reorder the stored properties.
 */
final class Flags extends NopAnnotationIntrospector {

    private static final long serialVersionUID = 1L;

    private final transient Map<Annotated, String> writtenNames = new ConcurrentHashMap<>();

    /** Finds the flags of a deserializer that Jackson has not built yet. */
    void findIn(BeanDeserializerBuilder builder, DeserializationConfig config, Class<?> product) {
        Lazy<List<BeanPropertyDefinition>> written =
                new Lazy<>(() -> JsonForm.describe(config, config.constructType(product)).findProperties().stream()
                        .filter(BeanPropertyDefinition::couldSerialize)
                        .toList());
        builder.getProperties().forEachRemaining(flag -> {
            if (flag.getName().regionMatches(true, 0, "is", 0, 2)
                    && written.get().stream()
                            .noneMatch(property -> property.getName().equals(flag.getName()))) {
                written.get().stream()
                        .filter(property -> isGetterOf(flag, property, builder.findProperty(property.getFullName())))
                        .forEach(property -> writtenNames.put(flag.getMember(), property.getName()));
            }
        });
    }

    /** The alias bypasses the setter, so no annotation may convert the value on only one of these ways. */
    private static boolean isGetterOf(
            SettableBeanProperty flag, BeanPropertyDefinition property, @Nullable SettableBeanProperty setter) {
        AnnotatedMember getter = property.getAccessor();
        return flag.getType().hasRawClass(getter.getRawType())
                && getter.getName()
                        .equalsIgnoreCase(flag.getName().replaceAll("[-_.]", "")) // A naming strategy adds these.
                && Stream.of(flag.getMember(), getter, setter == null ? getter : setter.getMember())
                        .flatMap(ClassLayout::annotationsOf)
                        .allMatch(ClassLayout::isHarmless);
    }

    /** Returns the name under which the JSON has the property. */
    String writtenName(SettableBeanProperty property) {
        return writtenNames.getOrDefault(property.getMember(), property.getName());
    }

    @Override
    public @Nullable List<PropertyName> findPropertyAliases(MapperConfig<?> config, Annotated member) {
        String name = writtenNames.get(member);
        return name == null ? null : List.of(PropertyName.construct(name));
    }
}
