package io.distsync.cache.internal.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.internal.deployment.Disagreements;
import java.time.DayOfWeek;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyClassesTest {

    private static final String QUERY = "io.distsync.cache.internal.key.KeyClassesTest$Query";

    record Query(long id, @Nullable String region, Object tag) {}

    record Similar(long id, String region, DayOfWeek tag) {}

    private final Disagreements disagreements = Disagreements.of(null);
    private final KeyClasses classes = new KeyClasses("products", disagreements);

    @BeforeEach
    void useKey() {
        classes.onUse(KeyIds.identify(new Query(1, "eu", 1)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                QUERY + "(Long(1),eu)",
                QUERY + "(Long(1),eu,a,b)",
                QUERY + "(Integer(1),eu,a)",
                QUERY + "(eu,Long(1),a)",
                "List(a,%!" + QUERY + "())",
                "com.example.Renamed(Long(1),eu,a)",
                "com.example.Query(Long(1))"
            })
    void anotherVersionOfTheClassIsReported(String id) {
        classes.onInvalidation(id);

        assertThat(disagreements.messages()).singleElement().asString().contains("'products'", QUERY);
    }

    @Test
    void keysOfThisReleaseAreNotReported() {
        Stream.of(
                        new Query(2, null, "text"),
                        new Query(2, "", List.of()),
                        new Query(2, "a,(b)", new Query(3, "eu", new int[] {1, 2})),
                        new Query(2, "x".repeat(300), 1),
                        new Similar(1, "eu", DayOfWeek.MONDAY),
                        "com.example.Query(1)")
                .map(KeyIds::identify)
                .forEach(id -> {
                    classes.onInvalidation(id.text());
                    classes.onUse(id);
                    classes.onInvalidation(id.text());
                });

        assertThat(disagreements.messages()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"com.example.Additional(eu)", "),)((", QUERY + "("})
    void unrelatedAndMalformedIdsAreNotReported(String id) {
        classes.onInvalidation(id);

        assertThat(disagreements.messages()).isEmpty();
    }
}
