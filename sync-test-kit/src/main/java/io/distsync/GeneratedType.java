package io.distsync;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.type.TypeFactory;

/**
 * A value type that holds one text inside random layers, such as a record around a list of beans. The text is the model of
 * the value, so a test needs no {@code equals} of the type.
 *
 * @param layers from the outermost to the innermost
 */
@SuppressWarnings("unchecked") // the layers decide the types at run time
record GeneratedType(List<Layer> layers) {

    private static final TypeFactory TYPES = TypeFactory.createDefaultInstance();

    enum Layer {
        RECORD(Plain.class, Plain::new, outer -> ((Plain<?>) outer).part(), null),
        RECORD_WITH_ID(
                Identified.class, part -> new Identified<>(1, part), outer -> ((Identified<?>) outer).part(), null),
        FINAL_FIELD(FinalField.class, FinalField::new, outer -> ((FinalField<?>) outer).part, null),
        BEAN(
                Bean.class,
                part -> new Bean<>().with(part),
                outer -> ((Bean<?>) outer).getPart(),
                (outer, part) -> ((Bean<Object>) outer).setPart(part)),
        BEAN_WITH_ID(
                Entity.class,
                part -> new Entity<>().with(part),
                outer -> ((Bean<?>) outer).getPart(),
                (outer, part) -> ((Bean<Object>) outer).setPart(part)),
        PUBLIC_FIELD(
                Fields.class,
                part -> new Fields<>().with(part),
                outer -> ((Fields<?>) outer).part,
                (outer, part) -> ((Fields<Object>) outer).part = part),
        SUBTYPE(
                Base.class,
                part -> new Subtype<>().with(part),
                outer -> ((Subtype<?>) outer).part,
                (outer, part) -> ((Subtype<Object>) outer).part = part),
        LIST(
                List.class,
                part -> new ArrayList<>(List.of(part)),
                outer -> ((List<?>) outer).get(0),
                (outer, part) -> ((List<Object>) outer).set(0, part)),
        IMMUTABLE_LIST(List.class, List::of, outer -> ((List<?>) outer).get(0), null),
        MAP(
                Map.class,
                part -> new HashMap<>(Map.of("key", part)),
                outer -> ((Map<?, ?>) outer).get("key"),
                (outer, part) -> ((Map<String, Object>) outer).put("key", part)),
        ARRAY(
                Object[].class,
                part -> new Object[] {part},
                outer -> ((Object[]) outer)[0],
                (outer, part) -> ((Object[]) outer)[0] = part);

        private final Class<?> declared;

        @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
        private final Access access;

        Layer(
                Class<?> declared,
                UnaryOperator<Object> wrap,
                Function<Object, @Nullable Object> get,
                @Nullable BiConsumer<Object, Object> set) {
            this.declared = declared;
            this.access = new Access(wrap, get, set);
        }

        Object partOf(Object outer) {
            return Objects.requireNonNull(access.get().apply(outer));
        }
    }

    private record Access(
            UnaryOperator<Object> wrap,
            Function<Object, @Nullable Object> get,
            @Nullable BiConsumer<Object, Object> set) {}

    /** Returns a type with the given outermost layer, and up to three layers inside it. */
    static GeneratedType of(Layer outermost, Random random) {
        Stream<Layer> inner =
                random.ints(random.nextInt(4), 0, Layer.values().length).mapToObj(i -> Layer.values()[i]);
        // Jackson loses the type id of a generic subtype inside another one, so the codec would refuse such a value.
        AtomicBoolean hasSubtype = new AtomicBoolean();
        return new GeneratedType(Stream.concat(Stream.of(outermost), inner)
                .filter(layer -> layer != Layer.SUBTYPE || !hasSubtype.getAndSet(true))
                .toList());
    }

    JavaType declared() {
        if (layers.isEmpty()) {
            return TYPES.constructType(String.class);
        }
        JavaType part = inner().declared();
        return switch (layers.get(0)) {
            case ARRAY -> TYPES.constructArrayType(part);
            case MAP -> TYPES.constructMapType(Map.class, TYPES.constructType(String.class), part);
            default -> TYPES.constructParametricType(layers.get(0).declared, part);
        };
    }

    Object create(String text) {
        return layers.isEmpty() ? text : wrap(inner().create(text));
    }

    String textOf(Object value) {
        return layers.isEmpty() ? (String) value : inner().textOf(layers.get(0).partOf(value));
    }

    /** Appends to the text. Each bit of the style decides whether one layer is changed in place or created again. */
    Object append(Object value, String suffix, int style) {
        if (layers.isEmpty()) {
            return value + suffix;
        }
        Layer layer = layers.get(0);
        Object before = layer.partOf(value);
        Object after = inner().append(before, suffix, style >> 1);
        BiConsumer<Object, Object> set = layer.access.set();
        if ((style & 1) == 1 || (set == null && after != before)) {
            return wrap(after);
        }
        if (set != null) {
            set.accept(value, after);
        }
        return value;
    }

    /** Changes the object itself, if any of its layers allows that. */
    void spoil(Object value) {
        var unused = append(value, "(spoiled)", 0);
    }

    private Object wrap(Object part) {
        Object outer = layers.get(0).access.wrap().apply(part);
        return outer instanceof Object[] array
                ? Arrays.copyOf(array, 1, (Class<Object[]>) declared().getRawClass())
                : outer;
    }

    private GeneratedType inner() {
        return new GeneratedType(layers.subList(1, layers.size()));
    }

    record Plain<P>(P part) {}

    record Identified<P>(int id, P part) {

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Identified<?> that && id == that.id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    static final class FinalField<P> {

        public final P part;

        @JsonCreator
        FinalField(@JsonProperty("part") P part) {
            this.part = part;
        }
    }

    static class Bean<P> {

        private @Nullable P part;

        public @Nullable P getPart() {
            return part;
        }

        public void setPart(P value) {
            part = value;
        }

        Object with(P value) {
            part = value;
            return this;
        }
    }

    static final class Entity<P> extends Bean<P> {

        public int id = 1;

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Entity<?> that && id == that.id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    static class Fields<P> {

        public @Nullable P part;

        Object with(P value) {
            part = value;
            return this;
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(value = Subtype.class, name = "subtype"))
    abstract static class Base<P> extends Fields<P> {}

    static final class Subtype<P> extends Base<P> {}
}
