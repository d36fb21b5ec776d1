package io.distsync.boot.internal.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.distsync.boot.internal.cache.SampleValues.Access;
import io.distsync.boot.internal.cache.SampleValues.Category;
import io.distsync.boot.internal.cache.SampleValues.Folder;
import io.distsync.boot.internal.cache.SampleValues.Link;
import io.distsync.boot.internal.cache.SampleValues.Order;
import io.distsync.boot.internal.cache.SampleValues.Pair;
import io.distsync.boot.internal.cache.SampleValues.Person;
import io.distsync.boot.internal.cache.SampleValues.Retrying;
import io.distsync.boot.internal.cache.SampleValues.Unit;
import io.distsync.boot.internal.cache.ValueGraphs.Difficulty;
import io.distsync.error.UndecodableStateException;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.testsupport.tier.SlowTest;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Modifier;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.dynamic.DynamicType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.beans.BeanUtils;
import org.springframework.security.core.userdetails.User;
import org.springframework.util.LinkedCaseInsensitiveMap;

/** Checks that a value either decodes to one that behaves like it, or is not shared. */
@SlowTest
class ExactCacheValuesTest {

    private static final List<Class<?>> FIELD_TYPES =
            List.of(int.class, long.class, Integer.class, String.class, Object.class, List.class, Set.class);

    private final CacheValueFormat writer = new CacheValueFormat(new TrustedClasses(List.of(), null));
    private final CacheValueFormat reader =
            new CacheValueFormat(new TrustedClasses(List.of("io.distsync", "org.springframework", "java.time"), null));

    @Test
    void generatedGraphsAreSharedExactlyOrNotAtAll() {
        RandomTrials.run(2_000, random -> {
            ValueGraphs graphs = new ValueGraphs(random);
            Object value = graphs.next();
            byte[] stored;
            try {
                stored = writer.encode(value);
            } catch (IllegalArgumentException e) {
                assertThat(graphs.difficulty()).as(e.getMessage()).isEqualTo(Difficulty.HAZARDOUS);
                return;
            }

            assertThat(ValueGraphs.describe(writer.decode(stored))).isEqualTo(ValueGraphs.describe(value));
        });
    }

    @Test
    void anyChangeOfAFieldBetweenTwoReleasesIsAMiss() {
        RandomTrials.run(150, random -> {
            Map<String, Class<?>> before = new TreeMap<>();
            IntStream.range(0, random.between(1, 3)).forEach(i -> before.put("field" + i, fieldType(random)));
            Map<String, Class<?>> after = new TreeMap<>(before);
            switch (random.below(4)) {
                case 0 -> after.put("added", fieldType(random));
                case 1 -> after.remove("field0");
                case 2 -> after.put("renamed", after.remove("field0"));
                default -> after.put("field0", fieldType(random));
            }
            byte[] stored = writer.encode(BeanUtils.instantiateClass(release(before)));
            TrustedClasses upgraded = new TrustedClasses(List.of(), null);
            upgraded.trust(release(after));
            CacheValueFormat format = new CacheValueFormat(upgraded);

            if (after.equals(before)) {
                assertThat(format.decode(stored)).isNotNull();
            } else {
                assertThatThrownBy(() -> format.decode(stored)).isInstanceOf(UndecodableStateException.class);
            }
        });
    }

    @Test
    void constantsKeepTheirIdentity() {
        for (Object constant : List.of(Access.Denied.INSTANCE, Access.Pending.INSTANCE, Unit.METRE)) {
            assertThat(copy(List.of(constant)).get(0)).isSameAs(constant);
        }
        assertThat(copy(new Unit("m"))).isNotSameAs(Unit.METRE);
    }

    @Test
    void objectsThatMayBeConstantsAreNotShared() {
        assertThat(List.of(Registered.of("a"), Lazy.instance(), new Marker()))
                .allSatisfy(value -> assertThatIllegalArgumentException().isThrownBy(() -> writer.encode(value)));
    }

    @Test
    void aggregateRootRegistersEventsOnAnotherNode() {
        assertThat(copy(new Order()).ship().events()).containsExactly("shipped");
    }

    @Test
    void transientDataIsNeitherStoredNorLost() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> writer.encode(new Retrying()))
                .withMessageContaining("Retrying.attempts");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> writer.encode(new Order().ship()))
                .withMessageContaining("domainEvents");
    }

    @Test
    void valuesThatDecodeDifferentlyAreNotShared() {
        Folder middle = new Folder("b", new Folder("a", null));
        var unused = new Folder("c", middle);

        assertThat(List.of(middle, Category.withChild(), Person.inCircle(), new Link("/a")))
                .allSatisfy(value -> assertThatIllegalArgumentException().isThrownBy(() -> writer.encode(value)));
    }

    @Test
    void wrappedMapsThatCompareKeysInTheirOwnWayAreNotShared() {
        List<Map<String, Integer>> maps = List.of(
                new TreeMap<>(String.CASE_INSENSITIVE_ORDER),
                new LinkedCaseInsensitiveMap<>(),
                new IdentityHashMap<>());
        for (Map<String, Integer> map : maps) {
            map.put("Accept", 1);
            assertThatIllegalArgumentException().isThrownBy(() -> writer.encode(Collections.unmodifiableMap(map)));
        }
    }

    @Test
    void mapInAccessOrderIsNeitherSharedNorReordered() {
        List<UnaryOperator<Map<String, Integer>>> wrappers = List.of(
                map -> map,
                Collections::synchronizedMap,
                map -> Collections.unmodifiableMap(Collections.synchronizedMap(map)));
        for (UnaryOperator<Map<String, Integer>> wrapper : wrappers) {
            Map<String, Integer> recent = new LinkedHashMap<>(4, 0.75f, true);
            for (String key : List.of("a", "b", "c")) {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> writer.encode(wrapper.apply(recent)))
                        .withMessageContaining("access order");
                recent.put(key, 1);
            }

            assertThat(recent.keySet()).containsExactly("a", "b", "c");
            assertThat(copy(wrapper.apply(new LinkedHashMap<>(recent))))
                    .containsExactlyEntriesOf(new TreeMap<>(recent));
        }
    }

    @Test
    void wrappedSubclassInAccessOrderIsNotSharedWhileEmpty() {
        Map<String, Integer> recent = Collections.synchronizedMap(new LinkedHashMap<>(4, 0.75f, true) {});

        assertThatIllegalArgumentException().isThrownBy(() -> writer.encode(recent));
    }

    @Test
    void modifiableCollectionsStayModifiable() {
        assertThat(copy(Collections.synchronizedList(new ArrayList<Integer>())).add(1))
                .isTrue();
        assertThat(copy(new Days(EnumSet.of(DayOfWeek.MONDAY))).days().add(DayOfWeek.FRIDAY))
                .isTrue();
    }

    @Test
    void userOfSpringSecurityIsShared() {
        User user = new Drafts().user("ann");

        assertThat(copy(user)).hasToString(user.toString()).returns("secret", User::getPassword);
    }

    @Test
    void recordThatManyRowsShareIsStoredOnce() {
        Pair<String, Integer> shared = new Pair<>("x".repeat(50_000), 0);

        byte[] stored = writer.encode(
                IntStream.range(0, 3_000).mapToObj(i -> new Pair<>(i, shared)).toList());

        assertThat(stored.length).isLessThan(150_000);
    }

    @Test
    void encodingStopsAtTheLimit() {
        List<String> rows = Collections.nCopies(3_000, "x".repeat(50_000));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        var unused = writer.encode(List.of("loads the classes"));
        long before = threads.getCurrentThreadAllocatedBytes();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> writer.encode(rows, 1 << 20))
                .withMessageContaining("max-value-size of 1048576 bytes");
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(16 << 20);
    }

    @SuppressWarnings("unchecked") // A copy has the type of its original.
    private <T> T copy(T value) {
        return (T) reader.decode(writer.encode(value));
    }

    private static Class<?> fieldType(RandomValues random) {
        return FIELD_TYPES.get(random.below(FIELD_TYPES.size()));
    }

    /** Defines a version of one class in a class loader of its own. */
    private static Class<?> release(Map<String, Class<?>> fields) {
        DynamicType.Builder<?> builder = new ByteBuddy().subclass(Object.class).name("shop.Item");
        for (Map.Entry<String, Class<?>> field : fields.entrySet()) {
            builder = builder.defineField(field.getKey(), field.getValue(), Modifier.PRIVATE);
        }
        return builder.make().load(ExactCacheValuesTest.class.getClassLoader()).getLoaded();
    }

    record Days(Set<DayOfWeek> days) {}

    static final class Marker {}

    static final class Registered {
        private static final Map<String, Registered> ALL = new HashMap<>();

        final String code;

        private Registered(String code) {
            this.code = code;
        }

        static Registered of(String code) {
            return ALL.computeIfAbsent(code, Registered::new);
        }
    }

    static final class Lazy {
        private static @Nullable Lazy instance;

        final int state = 1;

        static Lazy instance() {
            if (instance == null) {
                instance = new Lazy();
            }
            return instance;
        }
    }
}
