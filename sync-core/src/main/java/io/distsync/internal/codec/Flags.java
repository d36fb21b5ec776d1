package io.distsync.internal.codec;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.bean.PropertyValueBuffer;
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

    private record Flag(String writtenName, @Nullable SettableBeanProperty setter) {}

    private final transient Map<Annotated, Flag> flags = new ConcurrentHashMap<>();

    /** Finds the flags of a deserializer that Jackson has not built yet. */
    void findIn(BeanDeserializerBuilder builder, DeserializationConfig config, Class<?> product) {
        builder.getProperties().forEachRemaining(flag -> {
            List<BeanPropertyDefinition> written = flag.getName().regionMatches(true, 0, "is", 0, 2)
                    ? JsonForm.describe(config, config.constructType(product)).findProperties()
                    : List.of();
            if (written.stream()
                    .noneMatch(each -> each.couldSerialize() && each.getName().equals(flag.getName()))) {
                for (BeanPropertyDefinition property : written) {
                    SettableBeanProperty setter = builder.findProperty(property.getFullName());
                    if (property.couldSerialize() && isGetterOf(flag, property, setter)) {
                        flags.put(flag.getMember(), new Flag(property.getName(), setter));
                    }
                }
            }
        });
    }

    /** The alias reads the JSON in place of the setter, so no annotation may convert the value on only one of these ways. */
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
        Flag flag = flags.get(property.getMember());
        return flag == null ? property.getName() : flag.writtenName();
    }

    /** Passes the value of a flag's parameter on to its setter, which may do more than the constructor. */
    void passToSetter(DeserializationContext context, SettableBeanProperty parameter, PropertyValueBuffer values) {
        Flag flag = flags.isEmpty() ? null : flags.get(parameter.getMember());
        if (flag != null && flag.setter() != null && values.hasParameter(parameter)) {
            values.bufferProperty(flag.setter(), values.getParameter(context, parameter));
        }
    }

    @Override
    public @Nullable List<PropertyName> findPropertyAliases(MapperConfig<?> config, Annotated member) {
        Flag flag = flags.get(member);
        return flag == null ? null : List.of(PropertyName.construct(flag.writtenName()));
    }
}
