package io.distsync.codec;

import static io.distsync.codec.Formats.bytes;
import static io.distsync.codec.Formats.format;
import static io.distsync.codec.Formats.text;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.NullSerializer;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.util.StdConverter;

/** Tests the report of Jackson 2's annotations. Each test has its own types, because a JVM reports a type once. */
class Jackson2AnnotationsTest {

    @Retention(RetentionPolicy.RUNTIME)
    @JacksonAnnotationsInside
    @JsonSerialize(using = NullSerializer.class)
    @interface Masked {}

    @JsonSerialize(using = NullSerializer.class)
    enum Grade {
        A
    }

    static class Person {
        @Masked
        public String phone = "123";
    }

    static final class Customer extends Person {}

    static final class Stars extends StdConverter<String, String> {
        @Override
        public String convert(String value) {
            return "****";
        }
    }

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distsync.internal.codec");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void capture() {
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void release() {
        logger.detachAppender(lines);
    }

    @Test
    void typeIsReportedOnceAndStoredAsBefore() {
        record Card(
                @JsonSerialize(using = NullSerializer.class) String number) {}

        format(Card.class).encode(new Card("4111"));

        assertThat(text(format(Card.class).encode(new Card("4111")))).isEqualTo("{'number':'4111'}");
        assertThat(messages())
                .singleElement()
                .asString()
                .contains(Card.class.getName(), "@JsonSerialize on number", "tools.jackson.databind.annotation")
                .doesNotContain("4111");
    }

    @Test
    void inheritedBundlesAndEnumsAreFoundInUntypedValues() {
        record Holder(List<Object> values) {}

        format(Holder.class).encode(new Holder(List.of(new Customer())));
        format(Grade.class).encode(Grade.A);

        assertThat(messages())
                .satisfiesExactly(
                        line -> assertThat(line).contains(Customer.class.getName(), "@JsonSerialize on phone"),
                        line -> assertThat(line).contains(Holder.class.getName(), "loses the class"),
                        line -> assertThat(line).contains(Grade.class.getName(), "@JsonSerialize on the class"));
    }

    @Test
    void nodeThatOnlyReadsReportsNestedTypes() {
        @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
        record Line(Number unitPrice) {
            Line(@JsonDeserialize(as = Long.class) Number unitPrice) {
                this.unitPrice = unitPrice;
            }
        }
        record Order(List<Line> lines) {}

        Order order = format(Order.class).decode(bytes("{'lines':[{'unitPrice':1}]}"));

        assertThat(order.lines()).containsExactly(new Line(1));
        assertThat(messages())
                .singleElement()
                .asString()
                .contains("@JsonNaming on the class", "@JsonDeserialize on a parameter");
    }

    @Test
    void annotationOfJackson3BesideItMasksTheFieldAndEndsTheReport() {
        record Card(
                @JsonProperty("no") @Masked @tools.jackson.databind.annotation.JsonSerialize(converter = Stars.class)
                String number) {}

        assertThat(text(format(Card.class).encode(new Card("4111")))).isEqualTo("{'no':'****'}");
        assertThat(messages())
                .singleElement()
                .asString()
                .contains("changes a value")
                .doesNotContain("Jackson 2");
    }

    private List<String> messages() {
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
