package io.distsync.internal.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.random.RandomTrials;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextTest {

    @ParameterizedTest
    @CsvSource({
        "PT5S, 5 s",
        "PT0.25S, 250 ms",
        "PT1.5S, 1.5 s",
        "PT0S, 0 s",
        "PT0.0005S, 0.5 ms",
        "PT1M, 1 min",
        "PT2M30S, 2 min 30 s",
        "PT1H0.001S, 1 h 0.001 s",
        "P365D, 365 d",
        "PT-0.001S, -1 ms",
        "PT-90S, -90 s"
    })
    void durationsHaveUnits(Duration duration, String text) {
        assertThat(Text.of(duration)).isEqualTo(text);
    }

    @Test
    void longestDurationsHaveUnits() {
        assertThat(Text.of(Duration.ofSeconds(Long.MAX_VALUE, 999_999_999))).startsWith("106751991167300 d");
        assertThat(Text.of(Duration.ofSeconds(Long.MIN_VALUE))).isEqualTo("-9223372036854775808 s");
    }

    @Test
    void printableTextHasOneLine() {
        assertThat(Text.printable("a\nb\r\tc\u0000\u001b[31m\u2028\u202e"))
                .isEqualTo("a\\nb\\r\\tc\\u0000\\u001b[31m\\u2028\\u202e");
        RandomTrials.run(
                1_000,
                random ->
                        assertThat(Text.printable(random.text(100))).doesNotContainPattern("[\\p{Cc}\\p{Zl}\\p{Zp}]"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "M\u00fcller",
                "\u4f60\u597d",
                "\ud83d\ude00",
                "C:\\new",
                "a  b",
                "\ud83d\udc69\u200d\ud83d\udcbb"
            })
    void printableTextIsUnchanged(String text) {
        assertThat(Text.printable(text)).isSameAs(text);
        assertThat(Text.quote(text)).isSameAs(text);
    }

    @Test
    void longQuoteIsTruncated() {
        assertThat(Text.quote("x".repeat(60))).isEqualTo("x".repeat(60));
        assertThat(Text.quote("x".repeat(61))).isEqualTo("x".repeat(60) + "...");
        assertThat(Text.quote("x".repeat(59) + "\ud83d\ude00")).isEqualTo("x".repeat(59) + "...");
    }
}
