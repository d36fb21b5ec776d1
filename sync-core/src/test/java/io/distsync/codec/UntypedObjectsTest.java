package io.distsync.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.distsync.backend.PayloadFormat;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.node.JsonNodeFactory;

/** The codec refuses an untyped property that would turn an object into a map. */
class UntypedObjectsTest {

    private static final Details DETAILS = new Details("10.0.0.7");

    record Note(Object extra) {}

    record Details(String address) {}

    static Stream<Object> holdersOfAnObject() {
        return Stream.of(DETAILS, List.of("first", DETAILS), Map.of("details", DETAILS));
    }

    @ParameterizedTest
    @MethodSource("holdersOfAnObject")
    void objectInAnUntypedPropertyIsRefused(Object extra) {
        PayloadFormat<Note> format = JacksonCodec.create().format(Note.class);
        format.encode(new Note("text"));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> format.encode(new Note(extra)))
                .withMessageContainingAll("'extra", Details.class.getName(), "instead of Object")
                .withMessageNotContaining(DETAILS.address());
    }

    @Test
    void plainJsonAndValueTypesAreStored() {
        record Order(Map<String, Object> attributes, Details details, Payment payment) {}
        Map<String, Object> attributes = Map.of(
                "count",
                1L,
                "at",
                Instant.EPOCH,
                "state",
                Thread.State.NEW,
                "tags",
                List.of("a"),
                "size",
                Map.of("width", 1.5),
                "tree",
                JsonNodeFactory.instance.objectNode().put("a", 1));
        PayloadFormat<Order> format = JacksonCodec.create().format(Order.class);

        Order read = format.decode(format.encode(new Order(attributes, DETAILS, new Card("visa"))));

        assertThat(read.attributes()).containsEntry("tree", Map.of("a", 1)).containsEntry("state", "NEW");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    sealed interface Payment permits Card {}

    record Card(String brand) implements Payment {}
}
