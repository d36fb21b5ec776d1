package io.distsync.internal.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;

class ReadOnlyTest {

    record Role(List<String> rights) {}

    record Roles(List<Role> all, Role fallback, Collection<String> names) {}

    static final class Catalog {
        final List<String> items;
        final int revision;
        final Map<String, Integer> lengths = new HashMap<>();

        Catalog(int revision, List<String> items) {
            this.revision = revision;
            this.items = new ArrayList<>(items);
            items.forEach(item -> lengths.put(item, item.length()));
        }
    }

    static final class Memo {
        final List<String> items;
        final Map<String, String> filledLater = new HashMap<>();

        Memo(List<String> items) {
            this.items = items;
        }
    }

    @Test
    void twoReferencesToOneObjectStayTogetherInBothDirections() {
        Role role = new Role(new ArrayList<>());
        ReadOnly<Roles> readOnly =
                ReadOnly.of(new Roles(List.of(role), role, Collections.unmodifiableCollection(new ArrayList<>())));
        Roles copy = ReadOnly.undone(readOnly.value());

        copy.fallback().rights().add("write");

        assertThat(readOnly.isComplete()).isTrue();
        assertThat(readOnly.value().all().get(0)).isSameAs(readOnly.value().fallback());
        assertThat(readOnly.value().fallback().rights()).isEmpty();
        assertThat(copy.all().get(0).rights()).containsExactly("write");
    }

    @Test
    void classMayCopyAndDeriveItsCollections() {
        ReadOnly<Catalog> readOnly = ReadOnly.of(new Catalog(1, List.of("tea")));

        assertThat(readOnly.isComplete()).isTrue();
        assertThat(readOnly.value().items).containsExactly("tea").isUnmodifiable();
        assertThat(readOnly.value().lengths).containsEntry("tea", 3).isUnmodifiable();
    }

    @Test
    void collectionThatAGetterMayFillStaysModifiableAndUnshared() {
        ReadOnly<Memo> readOnly = ReadOnly.of(new Memo(new ArrayList<>()));

        assertThat(readOnly.value().filledLater.put("a", "b")).isNull();
        assertThat(readOnly.isComplete()).isFalse();
    }

    static final class Guarded {
        final transient Lock lock = new ReentrantLock();
        final transient List<Set<String>> indexes = List.of(new TreeSet<>(String.CASE_INSENSITIVE_ORDER));
        Set<String> names = new TreeSet<>();
    }

    @Test
    void onlyAStoredComparatorCountsEvenBesideALock() {
        Guarded guarded = new Guarded();
        assertThat(Content.of(guarded).hasBehaviour()).isFalse();

        guarded.names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

        assertThat(Content.of(guarded).hasBehaviour()).isTrue();
    }
}
