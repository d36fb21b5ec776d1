package io.distsync.internal.codec;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Writes the initial values that supply missing properties. An initial value may be incomplete, so that a getter throws. Its outline
 * lacks each property that cannot be written.
 */
final class InitialOutlines {

    private record Property(Class<?> owner, String name) {}

    private final Map<Set<Property>, ObjectWriter> writers = new ConcurrentHashMap<>();
    private final JsonForm<?> form;

    InitialOutlines(JsonForm<?> form, ObjectWriter complete) {
        this.form = form;
        writers.put(Set.of(), complete);
    }

    Optional<Outline> of(Json json, Object initial) {
        Set<Property> omitted = new HashSet<>();
        while (true) {
            try {
                ObjectWriter writer = writers.computeIfAbsent(Set.copyOf(omitted), this::writerWithout);
                return Optional.of(Outline.of(json, writer, initial));
            } catch (JacksonException e) {
                Optional<Property> innermost = e.getPath().stream()
                        .filter(form::declares)
                        .map(step -> new Property(step.from().getClass(), step.getPropertyName()))
                        .filter(property -> !omitted.contains(property))
                        .reduce((outer, inner) -> inner);
                if (innermost.isEmpty()) {
                    return Optional.empty();
                }
                omitted.add(innermost.get());
            }
        }
    }

    private ObjectWriter writerWithout(Set<Property> omitted) {
        return form.writerWith(new ValueSerializerModifier() {
            private static final long serialVersionUID = 1L;

            @Override
            public List<BeanPropertyWriter> changeProperties(
                    SerializationConfig config, BeanDescription.Supplier bean, List<BeanPropertyWriter> all) {
                all.removeIf(writer -> omitted.contains(new Property(bean.getBeanClass(), writer.getName())));
                return all;
            }
        });
    }
}
