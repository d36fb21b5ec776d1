package io.distsync.internal.write;

import io.distsync.backend.Check;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.error.RejectedException;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.message.Text;
import io.distsync.version.Limits;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Knows how the values of an application's topic relate to the decimal integers of {@link Mutation.Add}. Thread-safe. */
final class Sums<T> {

    private static final Set<Class<?>> HOLD_EVERY_SUM = Set.of(Long.class, BigInteger.class, BigDecimal.class);

    /** A mapper for web APIs may write a number as text. */
    private static final Pattern NUMBER = Pattern.compile("(\"?)(-?\\d+(?:\\.\\d+)?(?:E\\+?\\d{1,2})?)\\1");

    private static final int MAX_LENGTH = 64;

    /** The limit of the stores (B18). */
    private static final BigDecimal MAX_SUM = BigDecimal.valueOf((1L << 53) - 1);

    private final TopicFormat<T> format;

    /** Is {@code null} until the first addition. */
    private volatile @Nullable Boolean holdsEverySum;

    Sums(TopicFormat<T> format) {
        this.format = format;
    }

    private boolean keepsPlainDigits() {
        try {
            return HOLD_EVERY_SUM.stream().anyMatch(format.topic().type()::equals)
                    && Stream.of(1L, Long.MAX_VALUE)
                            .map(Payload::ofInteger)
                            .allMatch(digits ->
                                    Arrays.equals(format.encode(format.decode(digits.bytes())), digits.bytes()));
        } catch (RuntimeException e) {
            return false;
        }
    }

    /**
     * Returns the keys of the additions that the store cannot make alone, because it knows neither the type nor the initial value.
     *
     * @throws IllegalArgumentException if the type takes no numbers
     */
    List<String> keysToRead(List<Check> checks, List<Mutation> mutations) {
        boolean holdsEverySum = Objects.requireNonNullElseGet(this.holdsEverySum, this::keepsPlainDigits);
        this.holdsEverySum = holdsEverySum;
        boolean startsAtZero = holdsEverySum && startsAtZero();
        Set<String> keys = new LinkedHashSet<>();
        for (Mutation mutation : mutations) {
            if (mutation instanceof Mutation.Add add && !startsAtZero) {
                boolean exists =
                        checks.contains(Check.exists(add.key())) && !mutations.contains(Mutation.delete(add.key()));
                if (!(holdsEverySum && exists)) {
                    keys.add(add.key());
                }
            }
        }
        if (!holdsEverySum) {
            requireNumbers();
        }
        if (keys.size() + checks.size() > Limits.MAX_MUTATIONS) {
            throw new IllegalArgumentException("a commit may have at most " + Limits.MAX_MUTATIONS + " checks, but has "
                    + checks.size() + ", and add needs one for each of " + keys.size() + " keys of topic '"
                    + format.givenName() + "'");
        }
        return List.copyOf(keys);
    }

    private boolean startsAtZero() {
        T initial = format.initial().get();
        return initial == null || (initial instanceof Number number && number.doubleValue() == 0);
    }

    /**
     * An enum, a flag or a time reads a number too, but is none. A constructor that refuses this number may take others. The codec's
     * exception has no cause, which could show the value.
     */
    private void requireNumbers() {
        UndecodableStateException failure = null;
        boolean takesNumbers;
        try {
            T one = format.decode(Payload.ofInteger(1).bytes());
            takesNumbers = one instanceof Number || numberOf(format.encode(one)) != null;
        } catch (UndecodableStateException e) {
            takesNumbers = String.valueOf(e.getMessage()).contains("ValueInstantiationException");
            failure = e;
        }
        if (!takesNumbers || (format.topic().type() instanceof Class<?> type && type.isEnum())) {
            throw new IllegalArgumentException(
                    "add would store a number in topic '" + format.givenName() + "', but its type " + typeName()
                            + " is no number; use update or updateAll",
                    failure);
        }
    }

    /**
     * Returns the sum of an addition to the stored payload, or else to the initial value.
     *
     * @throws RejectedException if that is no integer, or if the type cannot hold the sum
     */
    Payload sum(Mutation.Add add, @Nullable Payload stored) {
        T initial = stored == null ? format.initial().get() : null;
        byte @Nullable [] start = stored != null ? stored.bytes() : initial == null ? null : format.encode(initial);
        BigDecimal before = start == null ? BigDecimal.ZERO : numberOf(start);
        if (before == null || before.stripTrailingZeros().scale() > 0) {
            throw new RejectedException(describe(add) + " holds no decimal integer; change it with update");
        }
        BigDecimal sum = before.add(BigDecimal.valueOf(add.delta()));
        if (sum.abs().compareTo(MAX_SUM) > 0) {
            throw new RejectedException(
                    "the sum " + sum + " for " + describe(add) + " is outside the range of ±" + MAX_SUM);
        }
        try {
            Payload payload = Payload.ofInteger(sum.longValueExact());
            BigDecimal read = numberOf(format.encode(format.decode(payload.bytes())));
            if (read != null && read.compareTo(sum) != 0) {
                throw new ArithmeticException("it would be read as " + read);
            }
            return payload;
        } catch (RuntimeException e) {
            throw new RejectedException(
                    describe(add) + " has the type " + typeName() + ", which cannot hold the sum " + sum, e);
        }
    }

    private static @Nullable BigDecimal numberOf(byte[] bytes) {
        Matcher number =
                NUMBER.matcher(new String(bytes, 0, Math.min(bytes.length, MAX_LENGTH), StandardCharsets.US_ASCII));
        return bytes.length <= MAX_LENGTH && number.matches() ? new BigDecimal(number.group(2)) : null;
    }

    private String describe(Mutation.Add add) {
        return "key '" + Text.quote(add.key()) + "' of topic '" + format.givenName() + "'";
    }

    private String typeName() {
        return format.topic().type().getTypeName();
    }
}
