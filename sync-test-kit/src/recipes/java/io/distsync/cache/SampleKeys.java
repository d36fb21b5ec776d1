package io.distsync.cache;

import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Classes of keys whose {@code equals} compares more, less or exactly as much as their fields hold. */
@SuppressWarnings({"UnusedVariable", "ClassCanBeStatic", "BigDecimalEquals"}) // The cache reads these fields.
final class SampleKeys {

    private SampleKeys() {}

    /** Compares one list of values. */
    abstract static class Key {

        abstract List<?> identity();

        @Override
        @SuppressWarnings("EqualsGetClass") // Each subclass is a key of its own.
        public final boolean equals(@Nullable Object other) {
            return other != null && other.getClass() == getClass() && identity().equals(((Key) other).identity());
        }

        @Override
        public int hashCode() {
            return identity().hashCode();
        }

        @Override
        public String toString() {
            return getClass().getSimpleName() + identity();
        }
    }

    record Pair(Object first, Object second) {}

    static final class Plain extends Key {
        private final Object part;
        private final int number;

        Plain(Object part, int number) {
            this.part = part;
            this.number = number;
        }

        @Override
        List<?> identity() {
            return List.of(part, number);
        }
    }

    /** Remembers its hash code and its text. */
    static final class Remembering extends Key {
        private final String name;
        private int hash;
        private final transient String text;

        Remembering(String name) {
            this.name = name;
            text = "key " + name;
        }

        @Override
        List<?> identity() {
            return List.of(name);
        }

        @Override
        public int hashCode() {
            hash = name.hashCode();
            return hash;
        }
    }

    static final class Tenant {
        private final String name;

        Tenant(String name) {
            this.name = name;
        }

        /** Its equality includes the enclosing instance. */
        final class Row extends Key {
            private final int id;

            Row(int id) {
                this.id = id;
            }

            @Override
            List<?> identity() {
                return List.of(name, id);
            }
        }

        /** Its equality ignores the enclosing instance. */
        final class Country extends Key {
            private final int code;

            Country(int code) {
                this.code = code;
            }

            String label() {
                return name + code;
            }

            @Override
            List<?> identity() {
                return List.of(code);
            }
        }
    }

    static Key capturing(String captured, int number) {
        class Local extends Key {
            private final int id;

            Local(int id) {
                this.id = id;
            }

            @Override
            List<?> identity() {
                return List.of(captured, id);
            }
        }
        return new Local(number);
    }

    static final class Hiding extends Key {
        private final transient String secret;
        private final int id;

        Hiding(String secret, int id) {
            this.secret = secret;
            this.id = id;
        }

        @Override
        List<?> identity() {
            return List.of(secret, id);
        }
    }

    static final class Entity extends Key {
        private final int id;
        private @Nullable String name;

        Entity(int id, @Nullable String name) {
            this.id = id;
            this.name = name;
        }

        @Override
        List<?> identity() {
            return List.of(id);
        }
    }

    /** Its equality includes its subclasses. */
    static class Account {
        private final int id;

        Account(int id) {
            this.id = id;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Account that && id == that.id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    static class AccountProxy extends Account {
        private final Object session = new Object();

        AccountProxy(int id) {
            super(id);
        }
    }

    /** Compares its text in a normal form. */
    static final class Normalizing extends Key {
        private final String text;
        private final Form form;

        enum Form {
            TRIMMED,
            WITHOUT_TRAILING_SPACE,
            WITHOUT_HYPHENS,
            WITHOUT_LEADING_ZEROS
        }

        Normalizing(String text, Form form) {
            this.text = text;
            this.form = form;
        }

        @Override
        List<?> identity() {
            String normal = switch (form) {
                case TRIMMED -> text.trim();
                case WITHOUT_TRAILING_SPACE -> text.stripTrailing();
                case WITHOUT_HYPHENS -> text.replace("-", "");
                case WITHOUT_LEADING_ZEROS -> text.replaceFirst("^0+", "");
            };
            return List.of(normal, form);
        }
    }

    record Request(int id, String trace) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Request that && id == that.id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    static final class Email extends Key {
        private final String given;
        private final String lowerCase;

        Email(String given) {
            this.given = given;
            lowerCase = given.toLowerCase(Locale.ROOT);
        }

        @Override
        List<?> identity() {
            return List.of(lowerCase);
        }
    }

    static final class Lenient extends Key {
        private final String currency;
        private final BigDecimal amount;

        Lenient(String currency, BigDecimal amount) {
            this.currency = currency;
            this.amount = amount;
        }

        @Override
        List<?> identity() {
            return List.of(currency.toUpperCase(Locale.ROOT), amount.stripTrailingZeros());
        }
    }

    /** Its hash code differs between JVMs. */
    static final class Weekday extends Key {
        private final DayOfWeek day;
        private final int hash;

        Weekday(DayOfWeek day) {
            this.day = day;
            hash = day.hashCode();
        }

        @Override
        List<?> identity() {
            return List.of(day);
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    static final class NamedList extends ArrayList<Integer> {
        private final String name;

        NamedList(String name, int element) {
            super(List.of(element));
            this.name = name;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof NamedList that && name.equals(that.name) && super.equals(that);
        }

        @Override
        public int hashCode() {
            return Objects.hash(name, super.hashCode());
        }
    }
}
