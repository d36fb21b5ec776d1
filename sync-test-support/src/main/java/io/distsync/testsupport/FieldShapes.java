package io.distsync.testsupport;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Objects that show which fields a stored format contains, and in which order. Their fields have distinct values, and
 * sort differently by declaration, by name, by type and by declaring class.
 */
public final class FieldShapes {

    private FieldShapes() {}

    /** Returns a record, and objects with inherited, shadowed, static, transient and synthetic fields. */
    public static List<Object> all() {
        return List.of(
                new Row(List.of("1"), "2", 3),
                new Base(),
                new Derived(),
                new Shadowing(),
                new WithTransient(),
                capturing("captured"));
    }

    private static Object capturing(String variable) {
        return new Base() {
            @Override
            public String toString() {
                return super.toString() + variable;
            }
        };
    }

    private record Row(List<String> m, String z, int a) {}

    private static class Base {

        static final String SEPARATOR = ";";

        String z = "1";
        List<String> b = List.of("2");
        String m = "3";

        @SuppressWarnings("EffectivelyPrivate") // Jackson treats a public field as a property.
        public String p = "0";

        @Override
        public final boolean equals(@Nullable Object other) {
            return other instanceof Base && toString().equals(other.toString());
        }

        @Override
        public final int hashCode() {
            return toString().hashCode();
        }

        @Override
        public String toString() {
            return z + b + m + p + SEPARATOR;
        }
    }

    private static class Derived extends Base {

        int y = 4;
        List<String> a = List.of("5");
        String c = "6";

        @Override
        public String toString() {
            return super.toString() + y + a + c;
        }
    }

    private static final class Shadowing extends Derived {

        @SuppressWarnings("HidingField") // Only the position tells the two fields apart.
        String m = "7";

        @Override
        public String toString() {
            return super.toString() + m;
        }
    }

    private static final class WithTransient extends Base {

        transient int n;

        @Override
        public String toString() {
            return super.toString() + n;
        }
    }
}
