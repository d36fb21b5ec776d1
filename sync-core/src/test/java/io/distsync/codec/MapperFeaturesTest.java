package io.distsync.codec;

import static io.distsync.codec.Formats.bytes;
import static io.distsync.codec.Formats.format;
import static io.distsync.codec.Formats.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.Nulls;
import io.distsync.backend.PayloadFormat;
import io.distsync.error.UndecodableStateException;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.tier.SlowTest;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Month;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.DatatypeFeature;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/** Tests that the features and the default inclusion of an application's mapper change no stored value. */
@SlowTest
class MapperFeaturesTest {

    private static final Access INITIAL = new Access(List.of("*"), "anyone", true);

    private static final Order ORDER = new Order(
            Size.LARGE,
            Map.of(Size.SMALL, 1),
            Instant.parse("2026-03-01T10:00:00.123Z"),
            Duration.ofMillis(1_500),
            LocalDate.of(2026, 3, 1),
            List.of("one"),
            List.of(),
            "",
            null,
            new BigDecimal("10.10"));

    @Test
    void randomFeaturesChangeNothingAndTheirValuesStayReadable() {
        String plain = text(format(Order.class).encode(ORDER));
        List<Consumer<JsonMapper.Builder>> toggles = toggles();
        RandomTrials.run(150, random -> {
            JsonMapper.Builder builder = JsonMapper.builder();
            random.list(1, 12, () -> toggles.get(random.below(toggles.size()))).forEach(each -> each.accept(builder));
            JsonMapper mapper = builder.build();
            JacksonCodec codec = JacksonCodec.using(mapper);
            PayloadFormat<Order> format = codec.format(Order.class);

            assertThat(text(format.encode(ORDER))).isEqualTo(plain);
            assertThat(format.decode(bytes(plain))).isEqualTo(ORDER);
            if (readsItsOwn(mapper)) {
                assertThat(format.decode(mapper.writeValueAsBytes(ORDER))).isEqualTo(ORDER);
            }
        });
    }

    private static boolean readsItsOwn(JsonMapper mapper) {
        try {
            return mapper.readValue(mapper.writeValueAsBytes(ORDER), Order.class)
                    .equals(ORDER);
        } catch (RuntimeException e) {
            return false;
        }
    }

    private static List<Consumer<JsonMapper.Builder>> toggles() {
        List<Consumer<JsonMapper.Builder>> toggles = new ArrayList<>();
        for (SerializationFeature feature : SerializationFeature.values()) {
            toggles.add(builder -> builder.configure(feature, !feature.enabledByDefault()));
        }
        for (DeserializationFeature feature : DeserializationFeature.values()) {
            toggles.add(builder -> builder.configure(feature, !feature.enabledByDefault()));
        }
        List<DatatypeFeature> others = new ArrayList<>(List.of(EnumFeature.values()));
        others.addAll(List.of(DateTimeFeature.values()));
        others.forEach(feature -> toggles.add(builder -> builder.configure(feature, !feature.enabledByDefault())));
        toggles.add(JsonMapper.Builder::configureForJackson2);
        toggles.add(
                builder -> builder.changeDefaultNullHandling(old -> JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY)));
        return toggles;
    }

    @Test
    void storedNumbersKeepTheirMeaning() {
        JsonMapper mapper = JsonMapper.builder()
                .enable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(DateTimeFeature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS)
                .disable(DateTimeFeature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS, DateTimeFeature.ONE_BASED_MONTHS)
                .build();
        Due due = new Due(Instant.ofEpochMilli(1_700_000_000_000L), Month.MARCH);
        assertThat(JacksonCodec.using(mapper).<Due>format(Due.class).decode(mapper.writeValueAsBytes(due)))
                .isEqualTo(due);
    }

    @ParameterizedTest
    @EnumSource(names = {"READ_UNKNOWN_ENUM_VALUES_AS_NULL", "READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE"})
    void unknownConstantIsUndecodable(EnumFeature feature) {
        JacksonCodec codec =
                JacksonCodec.using(JsonMapper.builder().enable(feature).build());
        assertThatThrownBy(() -> codec.format(Order.class).decode(bytes("{'size':'huge'}")))
                .isInstanceOf(UndecodableStateException.class)
                .hasMessageContaining("property 'size'");
    }

    @Test
    void unknownSubtypeIsUndecodable() {
        JsonMapper mapper = JsonMapper.builder()
                .disable(DeserializationFeature.FAIL_ON_INVALID_SUBTYPE)
                .build();
        assertThatThrownBy(
                        () -> JacksonCodec.using(mapper).format(Drawing.class).decode(bytes("{'shape':{'@type':'x'}}")))
                .isInstanceOf(UndecodableStateException.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"NON_NULL", "NON_ABSENT", "NON_EMPTY", "NON_DEFAULT"})
    void emptyStaysEmptyAndNullStaysNullInBothStepsOfAnUpgrade(Include inclusion) {
        JacksonCodec codec = JacksonCodec.using(omitting(inclusion));
        PayloadFormat<Access> upgrading = codec.readingOmittedAsNull().format(Access.class);
        PayloadFormat<Access> upgraded = codec.format(Access.class);
        for (Access access : List.of(new Access(null, null, false), new Access(List.of(), "", false))) {
            byte[] stored = upgrading.encode(access);
            assertThat(upgrading.decode(stored, () -> INITIAL)).isEqualTo(access);
            assertThat(upgraded.decode(stored, () -> INITIAL)).isEqualTo(access);
            assertThat(omitting(inclusion).readValue(stored, Access.class)).isEqualTo(access);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NON_EMPTY", "NON_DEFAULT"})
    void emptyValuesThatAnEarlierReleaseOmittedStayEmpty(Include inclusion) {
        JacksonCodec codec = JacksonCodec.using(omitting(inclusion));
        Access empty = new Access(List.of(), "", false);
        byte[] stored = omitting(inclusion).writeValueAsBytes(empty);
        for (Codec each : List.of(codec, codec.readingOmittedAsNull())) {
            assertThat(each.<Access>format(Access.class).decode(stored, () -> INITIAL))
                    .isEqualTo(empty);
        }
    }

    @Test
    void missingPropertyIsNullDuringAnUpgradeAndInitialAfterIt() {
        JacksonCodec codec = JacksonCodec.using(omitting(Include.NON_NULL));
        byte[] stored = bytes("{'open':false}");
        assertThat(codec.readingOmittedAsNull().<Access>format(Access.class).decode(stored, () -> INITIAL))
                .isEqualTo(new Access(null, null, false));
        assertThat(codec.<Access>format(Access.class).decode(stored, () -> INITIAL))
                .isEqualTo(new Access(List.of("*"), "anyone", false));
    }

    @Test
    void annotationsThatOmitValuesLoseNone() {
        PayloadFormat<Defaults> format = format(Defaults.class);
        assertThat(text(format.encode(new Defaults()))).isEqualTo("{'allowed':['*']}");
        Defaults emptied = new Defaults();
        emptied.allowed = List.of();
        assertThat(format.decode(format.encode(emptied)).allowed).isEmpty();
        emptied.allowed = null;
        assertThat(format.decode(format.encode(emptied)).allowed).isNull();
    }

    private static JsonMapper omitting(Include inclusion) {
        return JsonMapper.builder()
                .changeDefaultPropertyInclusion(old -> old.withValueInclusion(inclusion))
                .build();
    }

    enum Size {
        @JsonEnumDefaultValue
        SMALL,
        LARGE;

        @Override
        public String toString() {
            return "Size " + name();
        }
    }

    record Order(
            Size size,
            Map<Size, Integer> counts,
            Instant at,
            Duration takes,
            LocalDate day,
            List<String> single,
            List<String> empty,
            String blank,
            @Nullable String absent,
            BigDecimal price) {}

    record Due(Instant at, Month month) {}

    record Access(@Nullable List<String> allowed, @Nullable String owner, boolean open) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    interface Shape {}

    record Drawing(Shape shape) {}

    @JsonInclude(Include.NON_EMPTY)
    static final class Defaults {
        public @Nullable List<String> allowed = List.of("*");
    }
}
