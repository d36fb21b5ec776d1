package io.distsync.boot.internal.cache;

import io.distsync.boot.internal.cache.SampleValues.Access;
import io.distsync.boot.internal.cache.SampleValues.Category;
import io.distsync.boot.internal.cache.SampleValues.Cell;
import io.distsync.boot.internal.cache.SampleValues.Folder;
import io.distsync.boot.internal.cache.SampleValues.Link;
import io.distsync.boot.internal.cache.SampleValues.Order;
import io.distsync.boot.internal.cache.SampleValues.Pair;
import io.distsync.boot.internal.cache.SampleValues.Person;
import io.distsync.boot.internal.cache.SampleValues.Retrying;
import io.distsync.boot.internal.cache.SampleValues.Unit;
import io.distsync.testsupport.random.RandomValues;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Generates one graph of objects. As a model, it also describes everything that a caller can observe of a graph. */
final class ValueGraphs {

    private static final List<Object> CONSTANTS = List.of(Access.Denied.INSTANCE, Access.Pending.INSTANCE, Unit.METRE);

    private final RandomValues random;
    private final List<Object> reusable = new ArrayList<>();
    private Difficulty difficulty = Difficulty.ORDINARY;

    enum Difficulty {
        /** Every release shares the value. */
        ORDINARY,
        /** This release shares the value. */
        EXACT,
        /** The value may stay in memory. */
        HAZARDOUS
    }

    ValueGraphs(RandomValues random) {
        this.random = random;
    }

    /** Returns the greatest difficulty of the parts so far. */
    Difficulty difficulty() {
        return difficulty;
    }

    Object next() {
        Cell root = new Cell();
        reusable.add(root);
        root.content = value(random.count(1, 4));
        return root;
    }

    private Object value(int depth) {
        if (depth == 0) {
            return leaf();
        }
        if (random.below(6) == 0) {
            return reusable.get(random.below(reusable.size()));
        }
        Supplier<Object> child = () -> value(depth - 1);
        Object value = switch (random.below(9)) {
            case 0 -> new Pair<>(child.get(), random.orNull(child));
            case 1 -> Optional.of(child.get());
            case 2 -> random.list(0, 3, child).toArray();
            case 3 -> List.copyOf(random.list(1, 3, child));
            case 4 -> Arrays.asList(random.list(0, 3, child).toArray());
            case 5 -> new CopyOnWriteArrayList<>(random.list(0, 3, child));
            case 6 -> new LinkedHashMap<>(Map.of(random.text(3), child.get()));
            case 7 -> new LinkedHashSet<>(random.list(0, 3, this::scalar));
            default -> cellInList(child);
        };
        reusable.add(value);
        return value;
    }

    /** The content of the cell may refer to the cell and to the list. */
    private Object cellInList(Supplier<Object> child) {
        Cell cell = new Cell();
        List<Object> list = new ArrayList<>(List.of(cell));
        Collections.addAll(reusable, cell, list);
        cell.content = child.get();
        return list;
    }

    private Object leaf() {
        return switch (random.below(12)) {
            case 0 -> with(Difficulty.EXACT, CONSTANTS.get(random.below(CONSTANTS.size())));
            case 1 -> with(Difficulty.EXACT, new Order());
            case 2 -> with(Difficulty.HAZARDOUS, hazard());
            case 3 -> new Access.Granted(random.between(0, 9));
            case 4 -> new Unit("km");
            default -> scalar();
        };
    }

    private Object hazard() {
        return random.<Object>oneOf(
                () -> new Order().ship(),
                Retrying::new,
                () -> new Folder("c", new Folder("b", new Folder("a", null))),
                Category::withChild,
                Person::inCircle,
                () -> new Link("/a"));
    }

    private Object scalar() {
        return random.<Object>oneOf(
                () -> random.text(5),
                () -> random.between(-5, 5),
                random::anyLong,
                () -> Double.longBitsToDouble(random.anyLong()),
                () -> BigDecimal.valueOf(random.anyLong(), random.between(-2, 2)),
                () -> LocalDate.ofEpochDay(random.between(-9_999_999, 9_999_999)),
                () -> random.of(DayOfWeek.class));
    }

    private Object with(Difficulty least, Object value) {
        difficulty = Collections.max(List.of(difficulty, least));
        return value;
    }

    /** Describes a graph with the identities of all objects that a caller can modify. */
    static String describe(Object value) {
        return new Description(true).of(value);
    }

    /** Describes a graph with the identities of its plain objects only, which is what release 7b9415ca preserves. */
    static String describeLoosely(Object value) {
        return new Description(false).of(value);
    }

    private static final class Description {

        private final IdentityHashMap<Object, Integer> seen = new IdentityHashMap<>();
        private final boolean exact;

        Description(boolean exact) {
            this.exact = exact;
        }

        String of(@Nullable Object value) {
            if (value == null || value instanceof Enum || Scalar.forClass(value.getClass()) != null) {
                return value == null ? "null" : value.getClass().getSimpleName() + " " + value;
            } else if (CONSTANTS.stream().anyMatch(constant -> constant == value)) {
                return "constant " + value.getClass().getSimpleName();
            } else if (value instanceof Optional<?> optional) {
                return "Optional " + of(optional.orElse(null));
            }
            boolean plain = !(value instanceof Record
                    || value instanceof Collection
                    || value instanceof Map
                    || value instanceof Object[]);
            Integer number = exact || plain ? seen.putIfAbsent(value, seen.size()) : null;
            return number != null ? "object " + number : kindOf(value) + contentsOf(value);
        }

        private String kindOf(Object value) {
            String name = value.getClass().getName();
            boolean unmodifiable = name.contains("Immutable") || name.contains("Unmodifiable");
            return value instanceof List && (unmodifiable || !exact) ? "List" : name;
        }

        private String contentsOf(Object value) {
            if (value instanceof Set<?> set) {
                return all(set) + (set.stream().allMatch(set::contains) ? "" : " that loses elements");
            } else if (value instanceof Collection<?> items) {
                return all(items);
            } else if (value instanceof Map<?, ?> map) {
                return all(map.keySet()) + all(map.values());
            } else if (value instanceof Object[] array) {
                return all(Arrays.asList(array));
            }
            List<@Nullable Object> fields = new ArrayList<>();
            ReflectionUtils.doWithFields(
                    value.getClass(),
                    field -> {
                        field.setAccessible(true);
                        fields.add(field.get(value));
                    },
                    field -> !Modifier.isStatic(field.getModifiers()));
            return all(fields);
        }

        private String all(Collection<?> items) {
            return items.stream().map(this::of).collect(Collectors.joining(", ", "(", ")"));
        }
    }
}
