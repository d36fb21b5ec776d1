package io.distsync.backend.redis.internal.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScriptsTest {

    private static final String SECTIONS = """
            -- @section outer
            match('$1')
              -- @include inner
            -- @end
            -- @section inner
            return
            -- @end
            """;

    @Test
    void nestedSectionsAreIncludedLiterally() {
        assertThat(Scripts.expandIncludes("do\n-- @include outer\nend", SECTIONS))
                .isEqualTo("do\nmatch('$1')\nreturn\nend");
    }

    @Test
    void unknownSectionIsRejected() {
        assertThatThrownBy(() -> Scripts.expandIncludes("-- @include out", SECTIONS))
                .hasMessageContaining("'out'");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void scriptsHaveNoPlaceholdersAndNoLinesOfTheOtherMode(boolean broadcast) {
        Scripts scripts = new Scripts("", "watch:", false, broadcast ? 1 << 20 : 0, UnaryOperator.identity());

        assertThat(scripts.forIncarnation("a-1", List.of()).values())
                .allSatisfy(script -> assertThat(script.text())
                        .doesNotContainPattern("@\\w+@")
                        .doesNotContain("@include", broadcast ? "-- @channel" : "-- @broadcast"));
    }
}
