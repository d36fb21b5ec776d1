package io.distsync.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.distsync.backend.PayloadFormat;
import io.distsync.error.NotAppliedException;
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

/** Stored values with newer versions of a type, settings of the application's mapper, and unusual contents. */
@SuppressWarnings("JavaUtilDate") // as users have them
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
        void takeTheirValueFromTheInitialOne() {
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

    /** Each changes the JSON of the web API. */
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
    class SettingsOfTheMapper {

        private final Price price = new Price(250, 0, "", List.of(), new Date(1_000));

        @ParameterizedTest
        @MethodSource("io.distsync.codec.StoredFormTest#mappers")
        void doNotChangeWhatIsStored(JsonMapper mapper) {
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

        @ParameterizedTest
        @MethodSource("io.distsync.codec.StoredFormTest#mappers")
        void canStillBeWritten(JsonMapper mapper) {
            PayloadFormat<Price> format =
                    JacksonCodec.using(mapper).writingMapperSettings().format(Price.class);
            assertThat(format.encode(price)).isEqualTo(mapper.writeValueAsBytes(price));
            assertThat(format.decode(format.encode(price))).isEqualTo(price);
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
            assertSurvives(new Dates(
                    ZonedDateTime.of(2026, 3, 1, 0, 30, 0, 0, ZoneId.of("Europe/Berlin")),
                    OffsetDateTime.of(2026, 3, 1, 0, 30, 0, 0, ZoneOffset.ofHours(5))));
            assertSurvives(new Dates(
                    ZonedDateTime.of(2026, 3, 1, 0, 30, 0, 0, ZoneId.of("UTC")),
                    OffsetDateTime.of(2026, 3, 1, 0, 30, 0, 0, ZoneOffset.UTC)));
        }

        @Test
        void whatCanBeWrittenCanBeRead() {
            assertSurvives(new Large(
                    BigInteger.TEN.pow(5_000),
                    Map.of("k".repeat(60_000), "v".repeat(25_000_000)),
                    new TreeSet<>(Set.of("a"))));
        }

        @Test
        void namesWithHalfACharacterAreRefused() {
            String half = "party \ud83c";
            PayloadFormat<Large> format = codec.format(Large.class);
            format.encode(new Large(BigInteger.ONE, Map.of(), new TreeSet<>()));
            assertThatThrownBy(() -> format.encode(new Large(BigInteger.ONE, Map.of(half, ""), new TreeSet<>())))
                    .isInstanceOf(IllegalArgumentException.class);
            assertSurvives(new Large(BigInteger.ONE, Map.of("", half), new TreeSet<>()));
        }

        private void assertSurvives(Object value) {
            PayloadFormat<Object> format = codec.format(value.getClass());
            assertThat(format.decode(format.encode(value)).equals(value)).isTrue();
        }
    }

    @Nested
    class UnsuitableTypes {

        @Test
        void areRefused() {
            assertRefused(new Job("7", new Running("me")), "cannot be read back");
            assertRefused(new Silent(5), "no JSON properties");
            assertRefused(new Pair("a", new Silent(5)), "no JSON properties");
            assertRefused(new Halved(5), "different JSON");
            assertRefused(new Rounded(5), "value (");
            assertRefused(new WithoutCreator(3, "s"), "cannot be read back");
        }

        @Test
        void areRefusedWhenTheyAppearLater() {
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

        private void assertRefused(Object value, String reason) {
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

    @SuppressWarnings("ArrayRecordComponent") // as users have them
    record Arrays(byte[] bytes, String[] names, Plain plain) {}

    static final class Plain {
        public int value = 3;
    }

    static final class Silent {
        private final int value;

        Silent(int value) {
            this.value = value;
        }

        int twice() {
            return 2 * value;
        }
    }

    /** Writes something else than it reads. */
    record Halved(int value) {
        @com.fasterxml.jackson.annotation.JsonProperty("value")
        int half() {
            return value / 2;
        }
    }

    /** Its JSON has less than its equality. */
    record Rounded(
            @com.fasterxml.jackson.annotation.JsonFormat(
                    shape = com.fasterxml.jackson.annotation.JsonFormat.Shape.STRING,
                    pattern = "yyyy-MM-dd")
            Date value) {
        Rounded(long millis) {
            this(new Date(millis));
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
