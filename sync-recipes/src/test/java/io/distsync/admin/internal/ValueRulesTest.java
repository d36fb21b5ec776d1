package io.distsync.admin.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.distsync.Topic;
import io.distsync.codec.JacksonCodec;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Limits;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An edit stores what the operator has written, or is refused. */
@SlowTest
class ValueRulesTest {

    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    @JsonIgnoreProperties("retired")
    record Settings(
            int count,
            boolean on,
            float ratio,
            double share,
            byte small,
            @JsonAlias("title") String name,
            DayOfWeek day,
            Duration pause,
            Instant at,
            LocalDate date,
            Set<String> tags,
            Map<Integer, Line> byId,
            Set<Line> lines) {}

    record Line(int amount) {

        Line {
            amount = Math.min(amount, 100);
        }

        public int getTwice() {
            return 2 * amount;
        }
    }

    private static String edit(Class<?> type, String stored, String text) {
        ValueRules rules = new ValueRules(JacksonCodec.create(), Topic.of("t", type), Limits.DEFAULT_MAX_PAYLOAD_BYTES);
        return new String(
                        rules.replacement(
                                text.replace('\'', '"'),
                                stored.replace('\'', '"').getBytes(UTF_8)),
                        UTF_8)
                .replace('"', '\'');
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'count':null",
                "'count':''",
                "'count':'7'",
                "'count':1.5",
                "'on':null",
                "'on':2",
                "'ratio':16777217",
                "'ratio':1e99",
                "'share':9007199254740993",
                "'share':1e-999",
                "'small':200",
                "'name':1.10",
                "'day':1",
                "'pause':500",
                "'at':''",
                "'date':'2026-01-01T10:00'",
                "'tags':['a','a']",
                "'byId':{'01':{'amount':1}}",
                "'byId':{'1':{'amount':101}}",
                "'lines':[{'amount':1},{'amount':null}]",
                "'lines':[{'amount':1,'twice':5}]",
                "'retired':1,'count':1"
            })
    void editThatWouldStoreSomethingElseNamesTheProperty(String property) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> edit(Settings.class, "{}", "{" + property + "}"))
                .withMessageContaining(property.substring(1, property.indexOf("':")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'count':0",
                "'name':null",
                "'title':'a'",
                "'ratio':0.1",
                "'share':1",
                "'share':1.50e2",
                "'pause':'PT90S'",
                "'at':'2026-01-01T10:00:00.000+01:00'",
                "'tags':['z','a','m']",
                "'tags':[]",
                "'lines':[{'amount':9},{'amount':1,'twice':2},{'amount':5}]"
            })
    void anotherSpellingOfTheSameValueIsAccepted(String property) {
        assertThat(edit(Settings.class, "", "{" + property + "}")).startsWith("{");
    }

    @Test
    void untouchedComputedAndRetiredPropertiesDoNotPreventAnEdit() {
        assertThat(edit(Line.class, "{'amount':1,'twice':2}", "{'amount':3,'twice':2}"))
                .isEqualTo("{'amount':3,'twice':6}");
        assertThat(edit(Settings.class, "{'count':1,'retired':1}", "{'count':2,'retired':1}"))
                .contains("'count':2");
    }

    @Test
    void propertyOfANewerReleaseDoesNotTurnTheCheckOff() {
        assertThat(edit(Line.class, "{'amount':1,'unit':1}", "{'amount':1,'unit':2}"))
                .contains("'unit':2");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> edit(Line.class, "{'amount':1,'unit':1}", "{'amount':null,'unit':1}"));
    }

    @Test
    void wholeValueIsNotConverted() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> edit(Long.class, "1", "'2'"))
                .withMessageContaining("would not keep the value");
    }
}
