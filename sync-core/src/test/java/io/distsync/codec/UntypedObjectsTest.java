package io.distsync.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.distsync.LoggedEvents;
import io.distsync.backend.PayloadFormat;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The codec warns if an untyped property turns an object into a map. */
class UntypedObjectsTest {

    private static final String CLASS_LOST = "sync.type.class_lost";
    private static final Details DETAILS = new Details("10.0.0.7");

    @RegisterExtension
    final LoggedEvents logged = new LoggedEvents();

    record Note(Object extra) {}

    record Details(String address) {}

    static Stream<Object> holdersOfAnObject() {
        return Stream.of(DETAILS, List.of("first", DETAILS), Map.of("details", DETAILS));
    }

    @ParameterizedTest
    @MethodSource("holdersOfAnObject")
    void objectInAnUntypedPropertyIsStoredWithOneWarning(Object extra) {
        PayloadFormat<Note> format = JacksonCodec.create().format(Note.class);
        format.encode(new Note("text"));

        byte[] stored = format.encode(new Note(extra));
        format.encode(new Note(extra));

        assertThat(format.decode(stored).toString()).contains("{address=10.0.0.7}");
        assertThat(logged.of(CLASS_LOST))
                .singleElement()
                .asString()
                .contains(Note.class.getName(), "'extra", Details.class.getName())
                .doesNotContain(DETAILS.address());
    }

    @Test
    void plainJsonAndDeclaredTypesStaySilent() {
        record Order(Map<String, Object> attributes, Details details, Payment payment) {}

        JacksonCodec.create()
                .format(Order.class)
                .encode(new Order(
                        Map.of("count", 1L, "at", Instant.EPOCH, "tags", List.of("a"), "size", Map.of("width", 1.5)),
                        DETAILS,
                        new Card("visa")));

        assertThat(logged.of(CLASS_LOST)).isEmpty();
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    sealed interface Payment permits Card {}

    record Card(String brand) implements Payment {}
}
