package io.distsync.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.distsync.backend.PayloadFormat;
import io.distsync.codec.Codec;
import io.distsync.error.UndecodableStateException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Verifies the tables under "Changing a state type" in docs/state/types.md. */
class TypeChangesTest {

    record Original(int max) {}

    record Limits(@JsonProperty("max") int maximum) {} // renamed from max

    record WithZone(int max, String zone) {}

    record Wider(long max) {}

    record Listed(List<Integer> max) {}

    enum Level {
        LOW
    }

    enum MoreLevels {
        LOW,
        HIGH
    }

    enum Labeled {
        @JsonProperty("LOW")
        LOW;

        @Override
        public String toString() {
            return "Low priority";
        }
    }

    enum Coded {
        LOW;

        @JsonValue
        String code() {
            return "L";
        }
    }

    enum Recoded {
        @JsonProperty("L")
        @JsonAlias("L")
        LOW;

        @JsonValue
        String code() {
            return "lo";
        }
    }

    record Old(Level level) {}

    record New(MoreLevels level) {}

    @Test
    void addedPropertyDefaultsToTheInitialValueAndSurvivesOldNodes() {
        assertThat(format(WithZone.class).decode(bytes("{\"max\":1}"), () -> new WithZone(0, "eu")))
                .isEqualTo(new WithZone(1, "eu"));
        assertThat(update(Original.class, "{\"max\":1,\"zone\":\"us\"}", new Original(2)))
                .isEqualTo("{\"max\":2,\"zone\":\"us\"}");
    }

    @Test
    void removedPropertyStaysStoredUntilTheValueIsReplaced() {
        assertThat(update(Original.class, "{\"max\":1,\"zone\":\"us\"}", new Original(2)))
                .contains("zone");
        assertThat(text(format(Original.class).encode(new Original(2)))).isEqualTo("{\"max\":2}");
    }

    @Test
    void renamedPropertyKeepsItsStoredName() {
        assertThat(read(Limits.class, "{\"max\":1}")).isEqualTo(new Limits(1));
        assertThat(text(format(Limits.class).encode(new Limits(2)))).isEqualTo("{\"max\":2}");
    }

    @Test
    void widerNumberWorksAsLongAsValuesFit() {
        assertThat(read(Wider.class, "{\"max\":1}")).isEqualTo(new Wider(1));
        assertThat(read(Original.class, text(format(Wider.class).encode(new Wider(2)))))
                .isEqualTo(new Original(2));
        assertUndecodable(Original.class, text(format(Wider.class).encode(new Wider(Long.MAX_VALUE))));
    }

    @Test
    void changedPropertyTypeIsUndecodable() {
        assertUndecodable(Listed.class, "{\"max\":1}");
        assertUndecodable(Original.class, "{\"max\":[1]}");
    }

    @Test
    void newConstantIsUndecodableToOldNodesOnceItIsUsed() {
        PayloadFormat<New> format = format(New.class);

        assertThat(read(Old.class, text(format.encode(new New(MoreLevels.LOW)))))
                .isEqualTo(new Old(Level.LOW));
        assertUndecodable(Old.class, text(format.encode(new New(MoreLevels.HIGH))));
    }

    @Test
    void annotatedConstantKeepsItsStoredTextDespiteAToString() {
        assertThat(read(Level.class, text(format(Labeled.class).encode(Labeled.LOW))))
                .isEqualTo(Level.LOW);
    }

    @Test
    void codeOfAnEnumIsUndecodableToOldNodesWhileNewNodesReadTheName() {
        assertUndecodable(Level.class, text(format(Coded.class).encode(Coded.LOW)));
        assertThat(read(Coded.class, "\"LOW\"")).isEqualTo(Coded.LOW);
    }

    @Test
    void changedCodeIsUndecodableDespiteAnnotations() {
        assertUndecodable(Recoded.class, text(format(Coded.class).encode(Coded.LOW)));
    }

    private static <T> PayloadFormat<T> format(Class<T> type) {
        return Codec.json().format(type);
    }

    private static <T> T read(Class<T> type, String json) {
        return format(type).decode(bytes(json));
    }

    private static void assertUndecodable(Class<?> type, String json) {
        assertThatThrownBy(() -> read(type, json)).isInstanceOf(UndecodableStateException.class);
    }

    private static <T> String update(Class<T> type, String stored, T value) {
        PayloadFormat<T> format = format(type);
        T unused = format.decode(bytes(stored)); // an update always decodes the stored value first
        return text(format.encodeUpdate(value, bytes(stored)));
    }

    private static byte[] bytes(String json) {
        return json.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] json) {
        return new String(json, StandardCharsets.UTF_8);
    }
}
