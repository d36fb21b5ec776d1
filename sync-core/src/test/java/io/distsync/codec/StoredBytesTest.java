package io.distsync.codec;

import static io.distsync.codec.Formats.bytes;
import static io.distsync.codec.Formats.format;
import static io.distsync.codec.Formats.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonView;
import io.distsync.backend.PayloadFormat;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.Month;
import java.time.Year;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import tools.jackson.databind.EnumNamingStrategies;
import tools.jackson.databind.annotation.EnumNaming;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;

/** Pins the stored JSON, which must be the same with each supported version of Jackson. */
class StoredBytesTest {

    enum Size {
        @JsonProperty("s")
        SMALL
    }

    @EnumNaming(EnumNamingStrategies.KebabCaseStrategy.class)
    enum Colour {
        DARK_RED
    }

    record Stock(Map<Size, Colour> bySize, Map<Colour, Size> byColour, Map<Month, Month> byMonth) {}

    record Times(Instant at, ZonedDateTime zoned, Duration takes, Year year, Date date) {}

    record Scalars(String text, BigDecimal exact, double rough, Locale locale, Optional<String> none) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    sealed interface Shape {}

    record Circle(int radius) implements Shape {}

    record Point(int y, int x) {}

    record Drawing(
            @JsonProperty("form") Shape shape,
            @JsonUnwrapped Point centre,
            boolean isOpen) {}

    record Viewed(@JsonView(Integer.class) Instant at) {}

    @Test
    void enumHasOneNameAsKeyAndAsValue() {
        assertStoredAs(
                new Stock(
                        Map.of(Size.SMALL, Colour.DARK_RED),
                        Map.of(Colour.DARK_RED, Size.SMALL),
                        Map.of(Month.MAY, Month.MAY)),
                "{'bySize':{'s':'dark-red'},'byColour':{'dark-red':'s'},'byMonth':{'MAY':5}}");
    }

    @Test
    void timesKeepTheirForm() {
        ZonedDateTime zoned = ZonedDateTime.parse("2020-01-01T00:00+01:00[Europe/Paris]");

        assertStoredAs(
                new Times(
                        Instant.ofEpochSecond(0, 5),
                        zoned,
                        Duration.ofMillis(-1_500),
                        Year.of(2020),
                        Date.from(Instant.EPOCH)),
                "{'at':'1970-01-01T00:00:00.000000005Z','zoned':'2020-01-01T00:00:00+01:00[Europe/Paris]',"
                        + "'takes':'PT-1.5S','year':2020,'date':'1970-01-01T00:00:00.000Z'}");
    }

    @Test
    void scalarsKeepTheirForm() {
        assertStoredAs(
                new Scalars("a/é😀", new BigDecimal("1.10"), 1e21, Locale.US, Optional.empty()),
                "{'text':'a/é😀','exact':1.10,'rough':1.0E21,'locale':'en-US','none':null}");
    }

    @Test
    void propertiesKeepTheirNamesAndOrder() {
        assertStoredAs(
                new Drawing(new Circle(1), new Point(2, 3), true),
                "{'form':{'@type':'Circle','radius':1},'y':2,'x':3,'isOpen':true}");
    }

    @Test
    @DisabledIf("isJackson30")
    void defaultViewsAndTruncationDoNotApply() throws ReflectiveOperationException {
        // The names are text, so that this class also compiles with Jackson 3.0.
        JsonMapper.Builder mapper = JsonMapper.builder()
                .enable(DateTimeFeature.valueOf("TRUNCATE_TO_MSECS_ON_READ"))
                .enable(DateTimeFeature.valueOf("TRUNCATE_TO_MSECS_ON_WRITE"));
        JsonMapper.Builder.class
                .getMethod("defaultSerializationView", Class.class)
                .invoke(mapper, String.class);
        JsonMapper.Builder.class
                .getMethod("defaultDeserializationView", Class.class)
                .invoke(mapper, String.class);
        JacksonCodec codec = JacksonCodec.using(mapper.build());
        PayloadFormat<Viewed> format = codec.format(Viewed.class);
        Viewed value = new Viewed(Instant.ofEpochSecond(0, 5));

        assertThat(format.decode(format.encode(value))).isEqualTo(value);
    }

    static boolean isJackson30() {
        return JsonMapper.shared().version().getMinorVersion() == 0;
    }

    private static void assertStoredAs(Object value, String json) {
        assertThat(text(Codec.json().format(value.getClass()).encode(value))).isEqualTo(json);
        assertThat(format(value.getClass()).decode(bytes(json))).isEqualTo(value);
    }
}
