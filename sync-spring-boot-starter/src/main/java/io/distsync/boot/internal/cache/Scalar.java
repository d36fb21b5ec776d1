package io.distsync.boot.internal.cache;

import io.distsync.internal.value.Classes;
import java.io.File;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Base64;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A value type of the JDK with a text form that is the same in every JVM.
 *
 * @param tag the name of the type in stored values
 */
record Scalar<T>(String tag, Class<T> type, Function<T, String> printer, Function<String, T> parser) {

    private static final List<Scalar<?>> ALL = List.of(
            of(String.class, text -> text),
            of(Boolean.class, Boolean::valueOf),
            of(Character.class, text -> text.charAt(0)),
            of(Byte.class, Byte::valueOf),
            of(Short.class, Short::valueOf),
            of(Integer.class, Integer::valueOf),
            of(Long.class, Long::valueOf),
            of(Float.class, Float::valueOf),
            of(Double.class, Double::valueOf),
            of(BigInteger.class, BigInteger::new),
            of(BigDecimal.class, BigDecimal::new),
            of(UUID.class, UUID::fromString),
            of(URI.class, URI::create),
            of(File.class, File::new),
            of(Path.class, Path::of),
            of(Charset.class, Charset::forName),
            of(Currency.class, Currency::getInstance),
            of(Instant.class, Instant::parse),
            of(Duration.class, Duration::parse),
            of(Period.class, Period::parse),
            of(LocalDate.class, LocalDate::parse),
            of(LocalTime.class, LocalTime::parse),
            of(LocalDateTime.class, LocalDateTime::parse),
            of(OffsetTime.class, OffsetTime::parse),
            of(OffsetDateTime.class, OffsetDateTime::parse),
            of(ZonedDateTime.class, ZonedDateTime::parse),
            of(Year.class, text -> Year.of(Integer.parseInt(text))),
            of(YearMonth.class, YearMonth::parse),
            of(MonthDay.class, MonthDay::parse),
            of(ZoneId.class, ZoneId::of),
            new Scalar<>("Locale", Locale.class, Scalar::printLocale, Scalar::parseLocale),
            new Scalar<>("Bytes", byte[].class, Base64.getEncoder()::encodeToString, Base64.getDecoder()::decode),
            new Scalar<>(
                    "Timestamp",
                    java.sql.Timestamp.class,
                    time -> time.toInstant().toString(),
                    text -> java.sql.Timestamp.from(Instant.parse(text))),
            ofMillis("SqlDate", java.sql.Date.class, java.sql.Date::new),
            ofMillis("SqlTime", java.sql.Time.class, java.sql.Time::new),
            ofMillis("Date", Date.class, millis -> Date.from(Instant.ofEpochMilli(millis))));

    private static final Map<String, Scalar<?>> BY_TAG = new HashMap<>();
    private static final Map<Class<?>, Optional<Scalar<?>>> BY_CLASS = new ConcurrentHashMap<>();

    static {
        ALL.forEach(scalar -> BY_TAG.put(scalar.tag, scalar));
    }

    static @Nullable Scalar<?> forTag(String tag) {
        return BY_TAG.get(tag);
    }

    static @Nullable Scalar<?> forClass(Class<?> type) {
        if (!Classes.isJdk(type)) {
            return null;
        }
        Optional<Scalar<?>> known = BY_CLASS.get(type);
        if (known == null) {
            known = ALL.stream()
                    .filter(scalar -> scalar.type.isAssignableFrom(type))
                    .findFirst();
            BY_CLASS.put(type, known);
        }
        return known.orElse(null);
    }

    /** Returns the text, or throws if it denotes another value, as that of a path in a ZIP file does. */
    String print(Object value) {
        String text = printer.apply(type.cast(value));
        if (!Objects.deepEquals(value, parser.apply(text))) {
            throw new IllegalArgumentException(
                    "the text of a " + value.getClass().getName() + " denotes another value");
        }
        return text;
    }

    private static <T> Scalar<T> of(Class<T> type, Function<String, T> parser) {
        return new Scalar<>(type.getSimpleName(), type, Object::toString, parser);
    }

    @SuppressWarnings("JavaUtilDate") // Applications choose their types.
    private static <T extends Date> Scalar<T> ofMillis(String tag, Class<T> type, LongFunction<T> factory) {
        return new Scalar<>(
                tag, type, date -> Long.toString(date.getTime()), text -> factory.apply(Long.parseLong(text)));
    }

    /** Ill-formed locales, such as {@code new Locale("en_US")}, all have the same language tag. */
    private static String printLocale(Locale locale) {
        String tag = locale.toLanguageTag();
        return Locale.forLanguageTag(tag).equals(locale)
                ? tag
                : String.join("|", locale.getLanguage(), locale.getCountry(), locale.getVariant());
    }

    @SuppressWarnings("deprecation") // The replacement of the constructor needs Java 19.
    private static Locale parseLocale(String text) {
        String[] parts = text.split("\\|", 3);
        return parts.length == 1 ? Locale.forLanguageTag(text) : new Locale(parts[0], parts[1], parts[2]);
    }
}
