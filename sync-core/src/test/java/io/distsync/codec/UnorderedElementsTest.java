package io.distsync.codec;

import static io.distsync.codec.Formats.format;
import static io.distsync.codec.Formats.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonSerialize;

/** Tests how the check of a write pairs the elements of a set or a map with those of a copy in another order. */
class UnorderedElementsTest {

    static final class Cents extends ValueSerializer<BigDecimal> {
        @Override
        public void serialize(BigDecimal value, JsonGenerator generator, SerializationContext context) {
            generator.writeNumber(value.setScale(2, RoundingMode.HALF_UP));
        }
    }

    @SuppressWarnings("NonApiType") // The copy must have another order.
    record Prices(@JsonSerialize(contentUsing = Cents.class) HashMap<Integer, BigDecimal> byArticle) {}

    @Test
    void roundedValueStaysWithItsKey() {
        Prices prices = new Prices(new LinkedHashMap<>());
        prices.byArticle().put(11, new BigDecimal("9.999"));
        prices.byArticle().put(10, new BigDecimal("9.999"));

        assertThat(text(format(Prices.class).encode(prices))).isEqualTo("{'byArticle':{'11':10.00,'10':10.00}}");
    }

    public static final class Visitor {
        static final AtomicInteger READS = new AtomicInteger();

        private String name = "";
        int visits;

        public String getName() {
            READS.incrementAndGet();
            return name;
        }
    }

    @SuppressWarnings("NonApiType") // The copy must have another order.
    record Visitors(HashSet<Visitor> all) {}

    @Test
    void refusalOfALargeSetReadsEachElementAFewTimes() {
        Visitors visitors = new Visitors(new HashSet<>());
        for (int i = 0; i < 1_000; i++) {
            Visitor visitor = new Visitor();
            visitor.name = "visitor " + i;
            visitor.visits = 1;
            visitors.all().add(visitor);
        }

        assertThatIllegalArgumentException()
                .isThrownBy(() -> format(Visitors.class).encode(visitors))
                .withMessageContaining("'all[].visits'");
        assertThat(Visitor.READS).hasValueLessThan(50_000);
    }
}
