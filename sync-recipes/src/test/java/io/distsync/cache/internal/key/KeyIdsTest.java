package io.distsync.cache.internal.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.cache.CacheMode;
import java.time.Instant;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyIdsTest {

    record Point(int y, int x) {}

    private static String id(Object key) {
        return KeyIds.identify(key).text();
    }

    @Test
    void idsAndStripesAreAStoredFormat() {
        assertThat(id("user:42")).isEqualTo("user:42");
        assertThat(id(List.of(42L, "a,b", 0.5))).isEqualTo("List(Long(42),a%002cb,Double(0x1.0p-1))");
        assertThat(id(new Point(2, 1))).isEqualTo(Point.class.getName() + "(Integer(1),Integer(2))");
        assertThat(KeyIds.stripe("a", 256)).isEqualTo(5);
    }

    @Test
    void similarKeysHaveDifferentPrintableIds() {
        Stream<Object> keys = Stream.of(
                "",
                "()",
                "1",
                1,
                1L,
                '1',
                1.0,
                1f,
                "Integer(1)",
                ",",
                "%002c",
                "\n",
                "\ud800",
                "\ud801",
                List.of(),
                List.of(""),
                List.of("a", "b"),
                List.of("a,b"),
                Set.of("a", "b"),
                Map.of("a", "b"),
                new Object[] {null},
                new Object[] {"null()"},
                new int[] {1},
                new byte[] {1},
                Optional.empty(),
                CacheMode.NORMAL,
                "NORMAL",
                Instant.EPOCH,
                Date.from(Instant.EPOCH),
                Date.from(Instant.ofEpochMilli(1)),
                "x".repeat(300),
                "x".repeat(301));

        assertThat(keys.map(KeyIdsTest::id)).doesNotHaveDuplicates().allMatch(id -> id.matches("[ -~]{1,200}"));
    }

    @Test
    void equalSetsHaveOneIdInAnyOrder() {
        assertThat(id(new LinkedHashSet<>(List.of(2, 1)))).isEqualTo(id(new TreeSet<>(List.of(1, 2))));
    }

    @Test
    void keysWithoutAValueAreRefused() {
        Object[] cycle = new Object[1];
        cycle[0] = cycle;

        assertThatIllegalArgumentException()
                .isThrownBy(() -> id(List.of(new Object())))
                .withMessageContainingAll("does not override equals", "key = \"#product.id\"", "KeyGenerator");
        assertThatIllegalArgumentException().isThrownBy(() -> id(cycle)).withMessageContaining("16 levels");
    }
}
