package io.distsync.codec;

import static io.distsync.codec.GeneratedTypes.object;
import static io.distsync.codec.GeneratedTypes.type;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.PayloadFormat;
import io.distsync.codec.GeneratedTypes.Kind;
import io.distsync.codec.GeneratedTypes.Node;
import io.distsync.error.NotAppliedException;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.testsupport.tier.SlowTest;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares the codec with a model, for random types and values. */
@SlowTest
class GeneratedTypesTest {

    @Test
    void updateByAnotherReleaseKeepsWhatItDoesNotKnowOrIsRefused() {
        int[] outcomes = new int[2];
        RandomTrials.run(80, random -> {
            List<Kind> kinds = GeneratedTypes.kinds(random);
            PayloadFormat<Object> wide = Codec.json().format(type(kinds, true));
            PayloadFormat<Object> narrow = Codec.json().format(type(kinds, false));
            for (int i = 0; i < 10; i++) {
                Model model = new Model(random);
                Node before = model.create(kinds, true);
                byte[] stored = wide.encode(object(kinds, before, true));
                assertThat(narrow.decode(stored)).isEqualTo(object(kinds, before, false));

                Node after = model.edit(kinds, before);
                Object update = object(kinds, after, false);
                if (model.isAmbiguous) {
                    assertThatThrownBy(() -> narrow.encodeUpdate(update, stored))
                            .isInstanceOf(NotAppliedException.class)
                            .hasMessageContaining("@JsonIgnoreProperties(\"extra\")");
                } else {
                    byte[] merged = narrow.encodeUpdate(update, stored);
                    assertThat(narrow.decode(merged)).isEqualTo(update);
                    assertThat(wide.decode(merged)).isEqualTo(object(kinds, after, true));
                }
                outcomes[model.isAmbiguous ? 1 : 0]++;
            }
        });
        assertThat(outcomes[0]).as("merged").isGreaterThan(400);
        assertThat(outcomes[1]).as("refused").isGreaterThan(20);
    }

    /** Creates and edits values, and predicts whether the codec can tell what the edit did. */
    private static final class Model {

        private final RandomValues random;
        private int keys;
        boolean isAmbiguous;

        Model(RandomValues random) {
            this.random = random;
        }

        Node create(List<Kind> kinds, boolean hasExtra) {
            int key = ++keys;
            Kind kind = kinds.get(0);
            int size = kind.isCollection() ? random.between(0, 4) : kinds.size() == 1 ? 0 : 1;
            List<Node> children = new ArrayList<>();
            for (int i = 0; i < size; i++) {
                children.add(create(kinds.subList(1, kinds.size()), hasExtra));
            }
            boolean isOther = kind == Kind.SEALED && random.below(2) == 0;
            return new Node(key, random.below(3), hasExtra ? "extra " + key : null, isOther, children);
        }

        Node edit(List<Kind> kinds, Node node) {
            Kind kind = kinds.get(0);
            List<Kind> inner = kinds.subList(1, kinds.size());
            if (kind == Kind.SEALED && random.below(4) == 0) {
                Node other = create(kinds, false);
                return new Node(node.key(), node.count(), null, !node.isOther(), other.children());
            }
            List<Node> children = kind == Kind.LIST || kind == Kind.SET
                    ? editElements(kind, inner, node.children())
                    : editInPlace(kind, inner, node.children());
            return new Node(node.key(), node.count() + random.below(2), node.extra(), node.isOther(), children);
        }

        private List<Node> editInPlace(Kind kind, List<Kind> inner, List<Node> children) {
            List<Node> edited = new ArrayList<>();
            for (Node child : children) {
                if (kind != Kind.MAP || random.below(4) > 0) {
                    edited.add(edit(inner, child));
                }
            }
            if (kind == Kind.MAP && random.below(2) == 0) {
                edited.add(create(inner, false));
            }
            return edited;
        }

        /** A removed element may be an added one of its class, unless the list slides. */
        private static boolean mayHaveMoved(List<Node> before, List<Node> after) {
            List<Node> kept = before.stream().filter(after::contains).toList();
            int dropped = before.size() - kept.size();
            int arrived = after.size() - kept.size();
            boolean slides =
                    (kept.equals(before.subList(dropped, before.size())) && kept.equals(after.subList(0, kept.size())))
                            || (kept.equals(before.subList(0, kept.size()))
                                    && kept.equals(after.subList(arrived, after.size())));
            return !slides
                    && before.stream()
                            .filter(old -> !kept.contains(old))
                            .anyMatch(old -> after.stream()
                                    .anyMatch(each -> !kept.contains(each) && each.isOther() == old.isOther()));
        }

        private List<Node> editElements(Kind kind, List<Kind> inner, List<Node> before) {
            List<Node> after = new ArrayList<>();
            List<Node> removed = new ArrayList<>(); // in the current gap
            List<Node> added = new ArrayList<>();
            boolean mayAdd = random.below(3) > 0;
            for (int i = 0; i <= before.size(); i++) {
                if (mayAdd && random.below(3) == 0) {
                    added.add(create(inner, false));
                    after.add(added.get(added.size() - 1));
                }
                boolean isRemoved = i < before.size() && random.below(3) == 0;
                if (isRemoved) {
                    removed.add(before.get(i));
                } else if (i < before.size()) {
                    after.add(before.get(i));
                }
                isAmbiguous |=
                        removed.stream().anyMatch(old -> added.stream().anyMatch(n -> n.isOther() == old.isOther()));
                if (!isRemoved && kind == Kind.LIST) {
                    removed.clear();
                    added.clear();
                }
            }
            isAmbiguous |= mayHaveMoved(before, after);
            for (int i = after.size(); !mayAdd && i > 1; i--) {
                after.add(after.remove(random.below(i)));
            }
            return after;
        }
    }

    @Test
    void valueIsRefusedExactlyIfAPartOfItWouldBeLost() {
        RandomTrials.run(80, random -> {
            Sample sample = random.of(LEAVES);
            for (int i = random.between(0, 3); i > 0; i--) {
                // Jackson omits the type id of a generic subtype inside another one.
                sample = wrapped(sample, random.below(i == 1 ? 6 : 5));
            }
            PayloadFormat<Object> format = Codec.json().format(sample.type());
            for (int i = 0; i < 8; i++) {
                int seed = random.below(3);
                Object value = sample.values().apply(seed);
                if (sample.isLossy() && seed > 0) {
                    assertThatThrownBy(() -> format.encode(value)).isInstanceOf(IllegalArgumentException.class);
                } else {
                    byte[] stored = format.encode(value);
                    assertThat(format.decode(stored))
                            .usingRecursiveComparison()
                            .ignoringCollectionOrder()
                            .isEqualTo(value);
                }
            }
        });
    }

    /** A type with numbered values. If it is lossy, only the value 0 survives. */
    private record Sample(Type type, IntFunction<Object> values, boolean isLossy) {}

    private static final Sample[] LEAVES = {
        new Sample(String.class, seed -> "text " + seed, false),
        new Sample(Long.class, seed -> Long.MAX_VALUE - seed, false),
        new Sample(Double.class, seed -> 1.0 / seed, false),
        new Sample(Plain.class, Plain::new, false),
        new Sample(Hiding.class, Hiding::new, true),
        new Sample(Plain.class, seed -> seed == 0 ? new Plain(0) : new Hiding(seed), true),
        new Sample(Plain.class, seed -> seed == 0 ? new Plain(0) : Plain.cycle(), true),
        new Sample(Map.class, seed -> seed == 0 ? Map.of("0", "a") : Map.of(seed, "a"), true)
    };

    private static Sample wrapped(Sample inner, int container) {
        IntFunction<Object> values = inner.values();
        Type type = inner.type();
        boolean isLossy = inner.isLossy();
        return switch (container) {
            case 0 ->
                new Sample(
                        new GenericType(List.class, type),
                        seed -> List.of(values.apply(0), values.apply(seed)),
                        isLossy);
            case 1 -> new Sample(new GenericType(Set.class, type), seed -> Set.of(values.apply(seed)), isLossy);
            case 2 ->
                new Sample(
                        new GenericType(Map.class, Long.class, type),
                        seed -> Map.of(1L, values.apply(seed), 2L, values.apply(0)),
                        isLossy);
            case 3 ->
                new Sample(new GenericType(Optional.class, type), seed -> Optional.of(values.apply(seed)), isLossy);
            case 4 ->
                new Sample(
                        new GenericType(GeneratedTypes.NarrowRecord.class, type),
                        seed -> new GeneratedTypes.NarrowRecord<>(1, 2, values.apply(seed)),
                        isLossy);
            default ->
                new Sample(
                        new GenericType(GeneratedTypes.NarrowSealed.class, type),
                        seed -> new GeneratedTypes.NarrowSecond<>(1, 2, values.apply(seed)),
                        isLossy);
        };
    }

    /** A class without {@code equals}. */
    static class Plain {
        public int number;
        public @Nullable Plain next;

        Plain() {}

        Plain(int number) {
            this.number = number;
        }

        static Plain cycle() {
            Plain first = new Plain(1);
            first.next = new Plain(2);
            first.next.next = first;
            return first;
        }
    }

    static final class Hiding extends Plain {
        @SuppressWarnings("UnusedVariable") // the codec must notice it
        private int hidden;

        Hiding() {}

        Hiding(int hidden) {
            this.hidden = hidden;
        }
    }
}
