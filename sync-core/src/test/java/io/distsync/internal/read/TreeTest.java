package io.distsync.internal.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TreeTest {

    private record Item(String key, int value) implements Tree.Keyed {}

    @ParameterizedTest
    @ValueSource(ints = {1, 33, 100, 5_000})
    void eachVersionEqualsATreeMapWhileTheTreeGrowsAndShrinks(int keys) {
        Random random = new Random(keys);
        NavigableMap<String, Item> model = new TreeMap<>();
        random.ints(keys / 3, 0, keys).forEach(key -> model.put("" + key, new Item("" + key, -1)));
        Tree<Item> tree = Tree.of(model.descendingMap().values());
        Map<Tree<Item>, List<Item>> versions = new HashMap<>();

        for (int removalsInTen : new int[] {1, 5, 10, 10, 10, 0}) {
            for (int i = 0; i < 4 * keys; i++) {
                Item item = new Item("" + random.nextInt(keys), i);
                boolean removes = random.nextInt(10) < removalsInTen;
                Tree.Edit<Item> edit = new Tree.Edit<>(item.key(), removes ? null : item);
                tree = edit.applyTo(tree);
                assertThat(edit.replaced()).isEqualTo(removes ? model.remove(item.key()) : model.put(item.key(), item));
                assertThat(tree.get(item.key())).isEqualTo(model.get(item.key()));
            }
            assertThat(tree.size()).isEqualTo(model.size());
            assertThat(tree.list("2", "25", 70))
                    .isEqualTo(
                            model.subMap("25", "3").values().stream().limit(70).toList());
            versions.put(tree, List.copyOf(model.values()));
        }

        versions.forEach((version, items) -> assertThat(version.list("")).isEqualTo(items));
    }

    @Test
    void treesThatShareNodesMapThemOnce() {
        Tree<Item> first = Tree.of(
                IntStream.range(0, 1_000).mapToObj(i -> new Item("" + i, i)).toList());
        Tree<Item> second = first.with(new Item("1", 7));
        UnaryOperator<Item> negate = item -> new Item(item.key(), -item.value());
        IdentityHashMap<Object, Object> results = new IdentityHashMap<>();

        Tree<Item> mapped = second.map(negate, results);

        assertThat(mapped.get("1")).isEqualTo(new Item("1", -7));
        assertThat(first.map(negate, results).get("999")).isSameAs(mapped.get("999"));
    }
}
