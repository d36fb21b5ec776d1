package io.distsync.boot.internal.service;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.ClassIntrospector;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * Lets a mapper with Kotlin's module share values with releases that have used none. They name a property after its getter, such as
 * {@code open} for {@code isOpen}. The mapper reads both names, and writes the getter's if those releases read no other.
 */
final class KotlinNames extends NopAnnotationIntrospector {

    private static final long serialVersionUID = 1L;

    private KotlinNames() {}

    /** Returns the module that accompanies Kotlin's. */
    static JacksonModule module() {
        return new SimpleModule("distsync-kotlin-names") {
            private static final long serialVersionUID = 1L;

            @Override
            public void setupModule(SetupContext context) {
                context.appendAnnotationIntrospector(new KotlinNames());
            }
        };
    }

    @Override
    public @Nullable PropertyName findNameForSerialization(MapperConfig<?> config, Annotated annotated) {
        if (!(annotated instanceof AnnotatedMethod getter)) {
            return null;
        }
        String name = kotlinName(config, getter);
        String former = formerName(config, getter, name);
        if (former == null) {
            return null;
        }
        Set<String> readable = withoutModule(getter, false).findProperties().stream()
                .filter(BeanPropertyDefinition::couldDeserialize)
                .map(BeanPropertyDefinition::getName)
                .collect(Collectors.toSet());
        return readable.contains(former) && !readable.contains(name) ? PropertyName.construct(former) : null;
    }

    @Override
    public @Nullable List<PropertyName> findPropertyAliases(MapperConfig<?> config, Annotated annotated) {
        if (!(annotated instanceof AnnotatedMember member)) {
            return null;
        }
        String name = member instanceof AnnotatedField ? member.getName() : kotlinName(config, getterOf(member));
        String former = formerName(config, member, name);
        return former == null ? null : List.of(PropertyName.construct(former), PropertyName.construct(name));
    }

    /** Returns the getter that belongs to a setter, because the module names no setter. Any other member stands for itself. */
    private static AnnotatedMember getterOf(AnnotatedMember member) {
        if (!isKotlin(member.getDeclaringClass())) {
            return member;
        }
        return withoutModule(member, true).findProperties().stream()
                .filter(property -> property.hasGetter() && member.equals(property.getSetter()))
                .<AnnotatedMember>map(BeanPropertyDefinition::getGetter)
                .findFirst()
                .orElse(member);
    }

    private static @Nullable String kotlinName(MapperConfig<?> config, AnnotatedMember member) {
        return config.getAnnotationIntrospector().findImplicitPropertyName(config, member);
    }

    /** Returns the name that a property of the member's class has without the module, or {@code null} if that is the same. */
    private static @Nullable String formerName(MapperConfig<?> config, AnnotatedMember member, @Nullable String name) {
        if (name == null || !isKotlin(member.getDeclaringClass())) {
            return null;
        }
        return withoutModule(member, true).findProperties().stream()
                .filter(property -> property.hasGetter() && !property.isExplicitlyNamed())
                .filter(property -> name.equals(kotlinName(config, property.getGetter())))
                .map(BeanPropertyDefinition::getName)
                .filter(former -> !former.equals(name))
                .findFirst()
                .orElse(null);
    }

    private static boolean isKotlin(Class<?> type) {
        return Stream.of(type.getAnnotations())
                .anyMatch(each -> each.annotationType().getName().equals("kotlin.Metadata"));
    }

    private static BeanDescription withoutModule(AnnotatedMember member, boolean isForWriting) {
        JsonMapper mapper = JsonMapper.shared();
        JavaType type = mapper.constructType(member.getDeclaringClass());
        ClassIntrospector classes = isForWriting
                ? mapper.serializationConfig().classIntrospectorInstance()
                : mapper.deserializationConfig().classIntrospectorInstance();
        return isForWriting
                ? classes.introspectForSerialization(type, classes.introspectClassAnnotations(type))
                : classes.introspectForDeserialization(type, classes.introspectClassAnnotations(type));
    }
}
