package io.distsync.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.distsync.backend.PayloadFormat;
import io.distsync.error.NotAppliedException;
import io.distsync.error.SyncException;
import io.distsync.error.UndecodableStateException;
import io.distsync.registry.ServiceInstance;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.text.SimpleDateFormat;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Tests the stored JSON against newer versions of a type, application mapper settings and unusual values. */
@SuppressWarnings("JavaUtilDate") // applications use such types
class StoredFormTest {

    private final Codec codec = Codec.json();

    @Nested
    class UpdatesKeepUnknownProperties {

        @Test
        void inTheValueAndInNestedObjects() {
            assertThat(update(
                            "{\"limit\":1,\"region\":\"eu\",\"owner\":{\"name\":\"a\",\"mail\":[1.10]}}",
                            new Settings(2, new Owner("b"), List.of())))
                    .isEqualTo(
                            "{\"limit\":2,\"owner\":{\"name\":\"b\",\"mail\":[1.10]},\"groups\":[],\"region\":\"eu\"}");
        }

        @Test
        void ofTypesThatIgnoreThem() {
            PayloadFormat<Ignoring> format = codec.format(Ignoring.class);
            byte[] stored = bytes("{\"limit\":1,\"region\":\"eu\"}");
            format.decode(stored);
            assertThat(text(format.encodeUpdate(new Ignoring(2), stored))).isEqualTo("{\"limit\":2,\"region\":\"eu\"}");
        }

        @Test
        void inListsWhoseOtherElementsChange() {
            String stored = "{\"limit\":1,\"owner\":null,\"groups\":[{\"name\":\"a\",\"x\":1},{\"name\":\"b\"}]}";
            assertThat(update(stored, new Settings(1, null, List.of(new Owner("a"), new Owner("c")))))
                    .isEqualTo("{\"limit\":1,\"owner\":null,\"groups\":[{\"name\":\"a\",\"x\":1},{\"name\":\"c\"}]}");
            assertThat(update(stored, new Settings(1, null, List.of(new Owner("b")))))
                    .isEqualTo("{\"limit\":1,\"owner\":null,\"groups\":[{\"name\":\"b\"}]}");
        }

        @Test
        void orFailIfAnObjectInAListLosesThem() {
            String stored = "{\"limit\":1,\"owner\":null,\"groups\":[{\"name\":\"a\",\"x\":1},{\"name\":\"b\"}]}";
            assertThatThrownBy(() -> update(stored, new Settings(1, null, List.of(new Owner("c"), new Owner("b")))))
                    .isExactlyInstanceOf(NotAppliedException.class)
                    .matches(failure -> !SyncException.isRetryable(failure), "permanent")
                    .hasMessageContaining("groups[0].x");
        }

        private String update(String stored, Settings next) {
            PayloadFormat<Settings> format = codec.format(Settings.class);
            format.decode(bytes(stored));
            assertThat(format.dependsOnStored()).isTrue();
            return text(format.encodeUpdate(next, bytes(stored)));
        }
    }

    @Nested
    class MissingProperties {

        @Test
        void areFilledFromTheInitialValue() {
            PayloadFormat<Settings> format = codec.format(Settings.class);
            Settings initial = new Settings(7, new Owner("nobody"), List.of(new Owner("all")));
            assertThat(format.decode(bytes("{\"owner\":{}}"), () -> initial)).isEqualTo(initial);
            assertThat(format.decode(bytes("{\"limit\":0,\"groups\":[{}]}"), () -> initial))
                    .isEqualTo(new Settings(0, new Owner("nobody"), List.of(new Owner(null))));
            assertThat(format.decode(bytes("{\"owner\":null,\"groups\":[]}"), () -> initial))
                    .isEqualTo(new Settings(7, null, List.of()));
            assertThat(format.decode(bytes("{}"), () -> null)).isEqualTo(new Settings(0, null, null));
        }

        @Test
        void areNullIfTheTypeOmitsNull() {
            PayloadFormat<Omitting> format = codec.format(Omitting.class);
            byte[] stored = format.encode(new Omitting(null, 1));
            assertThat(text(stored)).isEqualTo("{\"count\":1}");
            assertThat(format.decode(stored, () -> new Omitting("initial", 5))).isEqualTo(new Omitting(null, 1));
        }
    }

    /** Returns mappers with settings that applications choose for their web APIs. */
    static List<JsonMapper> mappers() {
        return List.of(
                JsonMapper.builder()
                        .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                        .build(),
                JsonMapper.builder()
                        .enable(SerializationFeature.WRAP_ROOT_VALUE)
                        .build(),
                JsonMapper.builder()
                        .changeDefaultPropertyInclusion(
                                inclusion -> inclusion.withValueInclusion(JsonInclude.Include.NON_EMPTY))
                        .build(),
                JsonMapper.builder()
                        .changeDefaultPropertyInclusion(
                                inclusion -> inclusion.withValueInclusion(JsonInclude.Include.NON_DEFAULT))
                        .build(),
                JsonMapper.builder()
                        .defaultDateFormat(new SimpleDateFormat("yyyy-MM-dd HH:mm:ss"))
                        .build());
    }

    @Nested
    class MapperSettings {

        private final Price price = new Price(250, 0, "", List.of(), new Date(1_000));

        @ParameterizedTest
        @MethodSource("io.distsync.codec.StoredFormTest#mappers")
        void doNotChangeTheStoredJson(JsonMapper mapper) {
            byte[] plain = codec.<Price>format(Price.class).encode(price);
            assertThat(JacksonCodec.using(mapper).<Price>format(Price.class).encode(price))
                    .asString()
                    .isEqualTo(text(plain));
            assertThat(JacksonCodec.using(mapper).<Price>format(Price.class).decode(plain))
                    .isEqualTo(price);
        }

        @ParameterizedTest
        @MethodSource("io.distsync.codec.StoredFormTest#mappers")
        void areReadInValuesOfTheFirstRelease(JsonMapper mapper) {
            byte[] stored = mapper.writeValueAsBytes(price);
            PayloadFormat<Price> format = JacksonCodec.using(mapper).format(Price.class);
            assertThat(format.decode(stored)).isEqualTo(price);
            ServiceInstance instance = ServiceInstance.of("orders", "host", 0);
            assertThat(JacksonCodec.using(mapper)
                            .<ServiceInstance>format(ServiceInstance.class)
                            .decode(mapper.writeValueAsBytes(instance)))
                    .isEqualTo(instance);
        }

        @Test
        void differentNamesAreReported() {
            byte[] stored = bytes("{\"unit_price\":250,\"in_stock\":3}");
            assertThatThrownBy(() -> codec.format(Price.class).decode(stored))
                    .isInstanceOf(UndecodableStateException.class)
                    .hasMessageContaining("naming strategy");
        }
    }

    @Nested
    class UnusualValues {

        @Test
        void datesKeepTheirZone() {
            assertRoundTrip(new Dates(
                    ZonedDateTime.of(2026, 3, 1, 0, 30, 0, 0, ZoneId.of("Europe/Berlin")),
                    OffsetDateTime.of(2026, 3, 1, 0, 30, 0, 0, ZoneOffset.ofHours(5))));
            assertRoundTrip(new Dates(
                    ZonedDateTime.of(2026, 3, 1, 0, 30, 0, 0, ZoneId.of("UTC")),
                    OffsetDateTime.of(2026, 3, 1, 0, 30, 0, 0, ZoneOffset.UTC)));
        }

        @Test
        void veryLargeValuesRoundTrip() {
            assertRoundTrip(new Large(
                    BigInteger.TEN.pow(5_000),
                    Map.of("k".repeat(60_000), "v".repeat(25_000_000)),
                    new TreeSet<>(Set.of("a"))));
        }

        @Test
        void namesWithAnUnpairedSurrogateAreRejected() {
            String half = "party \ud83c";
            PayloadFormat<Large> format = codec.format(Large.class);
            format.encode(new Large(BigInteger.ONE, Map.of(), new TreeSet<>()));
            assertThatThrownBy(() -> format.encode(new Large(BigInteger.ONE, Map.of(half, ""), new TreeSet<>())))
                    .isInstanceOf(IllegalArgumentException.class);
            assertRoundTrip(new Large(BigInteger.ONE, Map.of("", half), new TreeSet<>()));
        }

        private void assertRoundTrip(Object value) {
            PayloadFormat<Object> format = codec.format(value.getClass());
            assertThat(format.decode(format.encode(value)).equals(value)).isTrue();
        }
    }

    @Nested
    class UnsuitableTypes {

        @Test
        void areRejected() {
            assertRejected(new Job("7", new Running("me")), "cannot be read back");
            assertRejected(new WithoutProperties(5), "no JSON properties");
            assertRejected(new Pair("a", new WithoutProperties(5)), "no JSON properties");
            assertRejected(new Halved(5), "property 'value'");
            assertRejected(new WithoutCreator(3, "s"), "cannot be read back");
        }

        @Test
        void areRejectedWhenTheyAppearLater() {
            PayloadFormat<Job> format = codec.format(Job.class);
            codec.format(Running.class).encode(new Running("me"));
            format.encode(new Job("1", null));
            for (int i = 0; i < 3; i++) {
                assertThatThrownBy(() -> format.encode(new Job("2", new Running("me"))))
                        .isInstanceOf(IllegalArgumentException.class);
                format.encode(new Job("3", null));
            }
        }

        @Test
        void areNotConfusedWithTypesThatDefineNoEquality() {
            codec.format(Arrays.class).encode(new Arrays(new byte[] {1, 2}, new String[] {"a"}, new Plain()));
            codec.format(Pair.class).encode(new Pair("a", 5L));
            codec.format(Pair.class).encode(new Pair("a", Map.of("b", 1.5f)));
            codec.format(Pair.class).encode(new Pair("a", new ArrayList<>(List.of(1L, 'c'))));
            codec.format(Pair.class).encode(new Pair("a", new Object[] {1L}));
        }

        private void assertRejected(Object value, String reason) {
            PayloadFormat<Object> format = codec.format(value.getClass());
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> format.encode(value))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining(value.getClass().getName())
                        .hasMessageContaining(reason);
            }
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    record Owner(@Nullable String name) {}

    record Settings(
            int limit, @Nullable Owner owner, @Nullable List<Owner> groups) {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Ignoring(int limit) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Omitting(@Nullable String note, int count) {}

    record Price(int unitPrice, int inStock, String label, List<String> tags, Date since) {}

    record Dates(ZonedDateTime zoned, OffsetDateTime offset) {}

    record Large(BigInteger number, Map<String, String> texts, Set<String> names) {}

    sealed interface Step permits Running {}

    record Running(String by) implements Step {}

    record Job(String id, @Nullable Step step) {}

    record Pair(String name, Object value) {}

    @SuppressWarnings("ArrayRecordComponent") // applications use such types
    record Arrays(byte[] bytes, String[] names, Plain plain) {}

    static final class Plain {
        public int value = 3;
    }

    static final class WithoutProperties {
        private final int value;

        WithoutProperties(int value) {
            this.value = value;
        }

        int twice() {
            return 2 * value;
        }
    }

    /** A type that serializes a different value than it was created with. */
    record Halved(int value) {
        @com.fasterxml.jackson.annotation.JsonProperty("value")
        int half() {
            return value / 2;
        }
    }

    static final class WithoutCreator {
        private final int max;
        private final String unit;

        WithoutCreator(int max, String unit) {
            this.max = max;
            this.unit = unit;
        }

        public int getMax() {
            return max;
        }

        public String getUnit() {
            return unit;
        }
    }
}
