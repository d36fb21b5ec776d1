package io.distsync.codec;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.distsync.testsupport.random.RandomValues;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Random types, composed of generic classes, and a model of their values. Each type exists in two releases. The
 * <em>narrow</em> release lacks the property {@code extra}, and has renamed, retired or widened others.
 */
final class GeneratedTypes {

    private GeneratedTypes() {}

    enum Kind {
        RECORD,
        CLASS,
        SEALED,
        LIST,
        SET,
        MAP,
        OPTIONAL;

        boolean isCollection() {
            return this == LIST || this == SET || this == MAP;
        }
    }

    /**
     * A value of the model.
     *
     * @param key identifies the value in its parent, and is its key in a map
     * @param extra the property that only the wide release knows
     * @param isOther whether a sealed value has the second subtype
     */
    record Node(int key, int count, @Nullable String extra, boolean isOther, List<Node> children) {}

    /** Returns the kinds from the outermost to the innermost, which is a bean that holds a string. */
    static List<Kind> kinds(RandomValues random) {
        List<Kind> kinds = new ArrayList<>(List.of(Kind.RECORD));
        for (int i = random.between(0, 3); i > 0; i--) {
            Kind kind = random.of(Kind.class);
            kinds.add(kind);
            if (kind.isCollection() || kind == Kind.OPTIONAL) {
                kinds.add(random.of(Kind.RECORD, Kind.CLASS, Kind.SEALED));
            }
        }
        return kinds;
    }

    static Type type(List<Kind> kinds, boolean isWide) {
        if (kinds.isEmpty()) {
            return String.class;
        }
        Type content = type(kinds.subList(1, kinds.size()), isWide);
        return switch (kinds.get(0)) {
            case RECORD -> new GenericType(isWide ? WideRecord.class : NarrowRecord.class, content);
            case CLASS -> new GenericType(isWide ? WideClass.class : NarrowClass.class, content);
            case SEALED -> new GenericType(isWide ? WideSealed.class : NarrowSealed.class, content);
            case LIST -> new GenericType(List.class, content);
            case SET -> new GenericType(Set.class, content);
            case MAP -> new GenericType(Map.class, Integer.class, content);
            case OPTIONAL -> new GenericType(Optional.class, content);
        };
    }

    /** Returns the Java object of a model value. */
    static Object object(List<Kind> kinds, Node node, boolean isWide) {
        List<Kind> inner = kinds.subList(1, kinds.size());
        List<Object> children = node.children().stream()
                .map(child -> object(inner, child, isWide))
                .toList();
        Object content = children.isEmpty() ? "text" : children.get(0);
        int key = node.key();
        return switch (kinds.get(0)) {
            case RECORD ->
                isWide
                        ? new WideRecord<>(key, node.count(), node.extra(), null, content)
                        : new NarrowRecord<>(key, node.count(), content);
            case CLASS -> {
                NarrowClass<Object> bean = isWide ? new WideClass<>(node.extra()) : new NarrowClass<>();
                bean.key = key;
                bean.count = node.count();
                bean.content = content;
                yield bean;
            }
            case SEALED -> {
                if (isWide) {
                    yield node.isOther()
                            ? new WideSecond<>(key, node.count(), node.extra(), content)
                            : new WideFirst<>(key, node.count(), node.extra(), content);
                }
                yield node.isOther()
                        ? new NarrowSecond<>(key, node.count(), content)
                        : new NarrowFirst<>(key, node.count(), content);
            }
            case LIST -> children;
            case SET -> new LinkedHashSet<>(children);
            case MAP -> {
                Map<Integer, Object> map = new LinkedHashMap<>();
                for (int i = 0; i < children.size(); i++) {
                    map.put(node.children().get(i).key(), children.get(i));
                }
                yield map;
            }
            case OPTIONAL -> children.stream().findFirst();
        };
    }

    record WideRecord<T>(
            int key,
            @JsonAlias("total") int count,
            @Nullable String extra,
            @Nullable String retired,
            T content) {}

    @JsonIgnoreProperties("retired")
    record NarrowRecord<T>(long key, @JsonAlias("count") int total, T content) {}

    static class NarrowClass<T> {
        public int key;
        public int count;
        public @Nullable T content;

        public int getDoubled() {
            return 2 * count;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof NarrowClass<?> that && fields().equals(that.fields());
        }

        @Override
        public int hashCode() {
            return key;
        }

        @Override
        public String toString() {
            return fields().toString();
        }

        List<Object> fields() {
            return List.of(key, count, Objects.requireNonNull(content));
        }
    }

    static final class WideClass<T> extends NarrowClass<T> {
        public final @Nullable String extra;

        WideClass(@JsonProperty("extra") @Nullable String extra) {
            this.extra = extra;
        }

        @Override
        List<Object> fields() {
            return List.of(super.fields(), String.valueOf(extra));
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes({
        @JsonSubTypes.Type(value = WideFirst.class, name = "first"),
        @JsonSubTypes.Type(value = WideSecond.class, name = "second")
    })
    sealed interface WideSealed<T> {
        T content();
    }

    record WideFirst<T>(int key, int count, @Nullable String extra, T content) implements WideSealed<T> {}

    record WideSecond<T>(int key, int count, @Nullable String extra, T content) implements WideSealed<T> {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes({
        @JsonSubTypes.Type(value = NarrowFirst.class, name = "first"),
        @JsonSubTypes.Type(value = NarrowSecond.class, name = "second")
    })
    sealed interface NarrowSealed<T> {
        T content();
    }

    record NarrowFirst<T>(int key, int count, T content) implements NarrowSealed<T> {}

    record NarrowSecond<T>(int key, int count, T content) implements NarrowSealed<T> {}
}
