package io.distsync.testsupport.random;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.assertj.core.presentation.StandardRepresentation;
import org.jspecify.annotations.Nullable;

/**
 * The random values of one trial.
 *
 * <p>One number in ten is a bound of its range, or the number in the range that is closest to -1, 0 or 1. In ranges of more
 * than a thousand numbers, small numbers are more frequent than large ones. Not thread-safe.
 */
public final class RandomValues {

    /** The size at which a list or a text may have its maximum length. */
    static final int FULL_SIZE = 100;

    private static final int WIDE_RANGE = 1_000;
    private static final int MAX_SHOWN_LENGTH = 2_000;

    private final int size;
    private final List<@Nullable Object> drawn = new ArrayList<>();
    private SplittableRandom random;

    RandomValues(long seed, int size) {
        this.random = new SplittableRandom(seed);
        this.size = size;
    }

    /** A number from {@code min} to {@code max}, both included. */
    public int between(int min, int max) {
        return drawn((int) number(min, max));
    }

    /** A number from {@code min} to {@code max}, both included. */
    public long between(long min, long max) {
        return drawn(number(min, max));
    }

    /** Any {@code long}. */
    public long anyLong() {
        return between(Long.MIN_VALUE, Long.MAX_VALUE);
    }

    /** Any {@code byte}. */
    public byte anyByte() {
        return drawn((byte) number(Byte.MIN_VALUE, Byte.MAX_VALUE));
    }

    /**
     * A number from 0 to {@code bound - 1}, all equally likely. It chooses between branches of a test, and does not
     * appear in the message of a failure.
     */
    public int below(int bound) {
        return random.nextInt(bound);
    }

    /**
     * A number of repetitions from {@code min} to {@code max}, both included. A smaller trial has fewer repetitions, but draws
     * the same values in them.
     */
    public int count(int min, int max) {
        long atFullSize = number(min, max);
        return (int) (min + (atFullSize - min) * size / FULL_SIZE);
    }

    /** One of these values. */
    @SafeVarargs
    public final <T> T of(T... values) {
        return drawn(values[below(values.length)]);
    }

    /** One of the constants of an enum. */
    public <E extends Enum<E>> E of(Class<E> type) {
        return of(type.getEnumConstants());
    }

    /** A value of one of these suppliers. */
    @SafeVarargs
    public final <T> T oneOf(Supplier<? extends T>... suppliers) {
        return composed(() -> suppliers[below(suppliers.length)].get());
    }

    /** A value of the supplier, or {@code null} in one of three cases. */
    public <T> @Nullable T orNull(Supplier<T> supplier) {
        if (below(3) > 0) {
            return supplier.get();
        }
        drawn.add(null);
        return null;
    }

    /** A list of {@code min} to {@code max} elements. */
    public <T> List<T> list(int min, int max, Supplier<? extends T> element) {
        return composed(() -> {
            List<T> list = new ArrayList<>();
            for (int left = count(min, max); left > 0; left--) {
                list.add(element.get());
            }
            return list;
        });
    }

    /** A map of at most {@code max} entries. */
    public <K, V> Map<K, V> map(int max, Supplier<? extends K> key, Supplier<? extends V> value) {
        return composed(() -> {
            Map<K, V> map = new LinkedHashMap<>();
            for (int left = count(0, max); left > 0; left--) {
                map.put(key.get(), value.get());
            }
            return map;
        });
    }

    /** At most {@code max} bytes. */
    public byte[] bytes(int max) {
        return composed(() -> {
            byte[] bytes = new byte[count(0, max)];
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = (byte) number(Byte.MIN_VALUE, Byte.MAX_VALUE);
            }
            return bytes;
        });
    }

    /**
     * A text of at most {@code max} UTF-16 code units. It may have control characters, and surrogates with or without their
     * counterpart.
     */
    public String text(int max) {
        return composed(() -> {
            // The groups differ in the length of their UTF-8 encoding. A quarter of the texts are ASCII only.
            int groups = 1 + below(4);
            return text(0, max, () -> switch (below(groups)) {
                case 0 -> number(0, 0x7F);
                case 1 -> number(0x80, 0x7FF);
                case 2 -> number(0x800, 0xFFFF);
                default -> number(Character.MIN_SURROGATE, Character.MAX_SURROGATE);
            });
        });
    }

    /** A text of {@code min} to {@code max} of these characters. */
    public String text(int min, int max, String characters) {
        return composed(() -> text(min, max, () -> characters.charAt(below(characters.length()))));
    }

    private String text(int min, int max, LongSupplier character) {
        StringBuilder text = new StringBuilder();
        for (int left = count(min, max); left > 0; left--) {
            text.append((char) character.getAsLong());
        }
        return text.toString();
    }

    private long number(long min, long max) {
        long closestToZero = closest(0, min, max);
        if (below(10) == 0) {
            long[] edges = {min, max, closestToZero, closest(-1, min, max), closest(1, min, max)};
            return edges[below(edges.length)];
        }
        if (max - min > WIDE_RANGE || max - min < 0) { // negative if the difference exceeds a long
            // The shift makes numbers of 5 bits as likely as numbers of 50.
            long small = closestToZero + (random.nextLong() >> below(Long.SIZE));
            if (small >= min && small <= max) {
                return small;
            }
        }
        if (max < Long.MAX_VALUE) {
            return random.nextLong(min, max + 1);
        }
        return min > Long.MIN_VALUE ? random.nextLong(min - 1, max) + 1 : random.nextLong();
    }

    private static long closest(long number, long min, long max) {
        return Math.max(min, Math.min(number, max));
    }

    private <T> T drawn(T value) {
        drawn.add(value);
        return value;
    }

    /**
     * Draws the parts of a value from a generator of their own. The values after it therefore do not depend on the number
     * of its parts, so that a smaller trial differs from the original only in its lengths.
     */
    private <T> T composed(Supplier<T> composition) {
        SplittableRandom outer = random;
        int parts = drawn.size();
        random = outer.split();
        T value = composition.get();
        random = outer;
        drawn.subList(parts, drawn.size()).clear();
        return drawn(value);
    }

    /** The values drawn, each on a new line, with an escape for each character outside printable ASCII. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (Object value : drawn) {
            String shown = String.valueOf(StandardRepresentation.STANDARD_REPRESENTATION.toStringOf(value));
            text.append("\n  ");
            shown.chars().limit(MAX_SHOWN_LENGTH).forEach(c -> text.append(printable((char) c)));
            text.append(shown.length() > MAX_SHOWN_LENGTH ? "..." : "");
        }
        return text.toString();
    }

    private static String printable(char c) {
        boolean isPrintable = (c >= ' ' && c < 0x7F) || c == '\n';
        return isPrintable ? String.valueOf(c) : String.format("\\u%04x", (int) c);
    }
}
