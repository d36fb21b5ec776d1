package io.distsync.internal.codec;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.distsync.internal.value.ApplicationFields;
import io.distsync.internal.value.Containers;
import io.distsync.internal.value.Fields;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;

/** Finds the fields that Jackson writes in clear, although their declaration says otherwise. */
final class ClearText {

    private static final String JACKSON_2 = "com.fasterxml.jackson.";

    private final JsonForm<?> form;
    private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());

    private ClearText(JsonForm<?> form) {
        this.form = form;
    }

    /** Returns the first such field of a value that the form has written, or {@code null}. */
    static @Nullable Difference in(JsonForm<?> form, Object value) {
        return form.mayWriteClearText() ? new ClearText(form).search(value, name -> false) : null;
    }

    private @Nullable Difference search(@Nullable Object part, Predicate<String> isOmitted) {
        if (part instanceof Optional<?> optional) {
            return search(optional.orElse(null), isOmitted);
        }
        if (part == null || ApplicationFields.isLeaf(part.getClass()) || !visited.add(part)) {
            return null;
        }
        if (Containers.isContainer(part.getClass())) {
            Collection<?> elements = part instanceof Map<?, ?> map ? map.values() : Containers.elements(part);
            return elements.stream()
                    .flatMap(element -> Stream.ofNullable(search(element, isOmitted)))
                    .map(found -> found.in("[]"))
                    .findFirst()
                    .orElse(null);
        }
        ClassLayout layout = form.layout(part.getClass());
        for (ClassLayout.Property property : layout.properties()) {
            String reason = layout.clearTexts().get(property.name());
            if (!isOmitted.test(property.name())
                    && (reason != null || !property.accessor().hasAnnotation(JsonSerialize.class))) {
                Difference found = reason != null
                        ? new Difference(reason, "", Difference.Grade.ALTERED)
                        : search(property.valueIn(part), property::omits);
                if (found != null) {
                    return found.in(property.internalName());
                }
            }
        }
        return null;
    }

    /** Returns why the field of a written property must not be stored, with the remedy, or {@code null}. */
    static @Nullable String reason(AnnotatedClass owner, Field field, Annotated accessor) {
        if (Fields.isTransient(field) && !accessor.hasAnnotation(JsonProperty.class)) {
            return "is transient, but its getter would store it in clear; add @JsonIgnore to the getter to omit it, or @JsonProperty to store it";
        }
        return Stream.of(accessor, owner).anyMatch(ClearText::isConvertedByJackson2)
                        && !accessor.hasAnnotation(JsonSerialize.class)
                ? "has a serializer and a deserializer for Jackson 2, which Jackson 3 ignores, so it would be stored in clear; add"
                        + " @JsonSerialize and @JsonDeserialize from tools.jackson.databind.annotation"
                : null;
    }

    private static boolean isConvertedByJackson2(Annotated element) {
        return !element.hasAnnotation(JsonSerialize.class)
                && Stream.of("JsonSerialize", "JsonDeserialize")
                        .allMatch(name -> ClassLayout.annotationsOf(element)
                                .filter(each -> each.annotationType()
                                        .getName()
                                        .equals(JACKSON_2 + "databind.annotation." + name))
                                .anyMatch(ClearText::namesOwnHandler));
    }

    private static boolean namesOwnHandler(Annotation annotation) {
        return Stream.of("using", "contentUsing", "converter", "contentConverter")
                .anyMatch(attribute -> {
                    try {
                        return !((Class<?>) annotation
                                        .annotationType()
                                        .getMethod(attribute)
                                        .invoke(annotation))
                                .getName()
                                .startsWith(JACKSON_2);
                    } catch (ReflectiveOperationException e) {
                        return false;
                    }
                });
    }
}
