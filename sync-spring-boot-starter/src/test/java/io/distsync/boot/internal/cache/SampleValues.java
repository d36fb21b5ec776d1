package io.distsync.boot.internal.cache;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.data.domain.AbstractAggregateRoot;

/** Classes of cached values. */
public final class SampleValues {

    private SampleValues() {}

    record Pair<A, B>(@Nullable A first, @Nullable B second) {}

    sealed interface Access {

        /** Has the form that the Kotlin compiler gives to {@code object Denied}. */
        final class Denied implements Access {
            public static final Denied INSTANCE = new Denied();

            private Denied() {}
        }

        /** Has the form of a Kotlin {@code data object}. */
        final class Pending implements Access {
            public static final Pending INSTANCE = new Pending();

            private Pending() {}

            @Override
            public boolean equals(@Nullable Object other) {
                return other instanceof Pending;
            }

            @Override
            public int hashCode() {
                return 1;
            }
        }

        record Granted(int level) implements Access {}
    }

    /** Lacks equals, and has both constants and other instances. */
    public static final class Unit {
        static final Unit METRE = new Unit("m");

        final String symbol;

        public Unit(String symbol) {
            this.symbol = symbol;
        }
    }

    static final class Cell {
        @Nullable
        Object content;
    }

    static final class Order extends AbstractAggregateRoot<Order> {
        int number;

        Order ship() {
            registerEvent("shipped");
            return this;
        }

        List<Object> events() {
            return new ArrayList<>(domainEvents());
        }
    }

    static final class Retrying {
        transient int attempts = 3;
    }

    /** Its hash code includes its parent. */
    static final class Folder {
        final Set<Folder> children = new LinkedHashSet<>();
        final String name;
        final @Nullable Folder parent;

        Folder(String name, @Nullable Folder parent) {
            this.name = name;
            this.parent = parent;
            if (parent != null) {
                parent.children.add(this);
            }
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Folder that && name.equals(that.name) && Objects.equals(parent, that.parent);
        }

        @Override
        public int hashCode() {
            return Objects.hash(name, parent);
        }
    }

    /** Its hash code includes both its parent and its children, as one that Lombok generates does. */
    static final class Category {
        final Set<Category> children = new LinkedHashSet<>();

        @Nullable
        Category parent;

        static Category withChild() {
            Category root = new Category();
            Category child = new Category();
            root.children.add(child);
            child.parent = root;
            return root;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // The hash code is the subject of the test.
        public boolean equals(@Nullable Object other) {
            return this == other;
        }

        @Override
        public int hashCode() {
            return Objects.hash(parent, children);
        }
    }

    /** Its identity is a record, which is decoded after its set. */
    static final class Person {
        final Set<Person> friends = new LinkedHashSet<>();
        final Pair<String, Integer> id;

        Person(int id) {
            this.id = new Pair<>("person", id);
        }

        /** Returns one of three persons who all know each other. */
        static Person inCircle() {
            List<Person> all = List.of(new Person(1), new Person(2), new Person(3));
            all.forEach(person -> person.friends.addAll(all));
            return all.get(0);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Person that && Objects.equals(id, that.id);
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(id);
        }
    }

    /** Its constructor changes a value that it has changed before. */
    record Link(String target) {
        Link {
            target = "/app" + target;
        }
    }
}
