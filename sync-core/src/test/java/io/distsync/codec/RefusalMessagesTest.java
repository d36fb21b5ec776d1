package io.distsync.codec;

import static io.distsync.codec.Formats.format;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import io.distsync.backend.PayloadFormat;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.PriorityBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/** Tests that a refusal names its cause, and that its remedy works. */
class RefusalMessagesTest {

    record Point(int x, int y) {}

    record Name(String text) {}

    record Board(Map<Point, String> pieces) {}

    record Scores(Map<Name, Integer> points) {}

    @Test
    void keyOfAMapIsNamedAsAKey() {
        Map.of(
                        new Board(Map.of(new Point(1, 2), "king")), Point.class,
                        new Board(Map.of()), Point.class,
                        new Scores(Map.of(new Name("ada"), 1)), Name.class)
                .forEach((value, key) -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> Codec.json().format(value.getClass()).encode(value))
                        .withMessageContainingAll(key.getName(), "key of a map", "UUID", "@JsonValue", "@JsonCreator")
                        .withMessageNotContaining("make it a record"));
    }

    record Square(int x, int y) {
        @JsonCreator
        static Square parse(String text) {
            return new Square(text.charAt(0) - '0', text.charAt(1) - '0');
        }

        @JsonValue
        String text() {
            return "" + x + y;
        }
    }

    record Chess(Map<Square, String> pieces) {}

    @Test
    void keyWithATextIsStored() {
        Chess chess = new Chess(Map.of(new Square(1, 2), "king"));

        assertThat(format(Chess.class).decode(format(Chess.class).encode(chess)))
                .isEqualTo(chess);
    }

    static final class Order {
        public List<Line> lines = new ArrayList<>();
    }

    static final class Line {
        public @Nullable Order order;
        public @Nullable Line next;
    }

    @Test
    void cycleIsNamedOnce() {
        Order order = new Order();
        order.lines.add(new Line());
        order.lines.get(0).order = order;
        Line loop = new Line();
        loop.next = loop;

        Map.of(order, "'lines[].order'", loop, "'next'")
                .forEach((value, path) -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> Codec.json().format(value.getClass()).encode(value))
                        .withMessageContainingAll(path, "refers back", "@JsonIgnore", "id")
                        .withNoCause()
                        .satisfies(refusal -> assertThat(refusal.getMessage()).hasSizeLessThan(300)));
    }

    @Test
    void deepValueNamesTheLimit() {
        Line first = new Line();
        for (int i = 0; i < 600; i++) {
            Line earlier = new Line();
            earlier.next = first;
            first = earlier;
        }
        Line chain = first;

        assertThatIllegalArgumentException()
                .isThrownBy(() -> format(Line.class).encode(chain))
                .withMessageContainingAll("'next.next", "(500")
                .withMessageNotContaining("refers back")
                .satisfies(refusal -> assertThat(refusal.getMessage()).hasSizeLessThan(500));
    }

    /** Stands for the class of a library. */
    record Login(Map<String, Object> attributes) {}

    interface TypedAttributes {
        @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
        @JsonSubTypes(@JsonSubTypes.Type(Point.class))
        Map<String, Object> attributes();
    }

    @Test
    void untypedObjectNamesAMixIn() {
        Login login = new Login(Map.of("user", "ada", "home", new Point(1, 2)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> format(Login.class).encode(login))
                .withMessageContainingAll("declare its class", "cannot change", "mix-in", "default typing");

        PayloadFormat<Login> format = JacksonCodec.using(JsonMapper.builder()
                        .addMixIn(Login.class, TypedAttributes.class)
                        .build())
                .format(Login.class);

        assertThat(format.decode(format.encode(login))).isEqualTo(login);
    }

    record User(String password) {}

    record Annotated(
            @JsonSerialize(contentUsing = Stars.class) List<String> passwords) {}

    static final class Stars extends ValueSerializer<Object> {
        @Override
        public void serialize(Object value, JsonGenerator generator, SerializationContext context) {
            generator.writeString("***");
        }
    }

    static final class Trimmer extends ValueDeserializer<String> {
        @Override
        public String deserialize(JsonParser parser, DeserializationContext context) {
            return parser.getString().trim();
        }
    }

    static final class MaskingEachProperty extends ValueSerializerModifier {
        private static final long serialVersionUID = 1L;

        @Override
        public List<BeanPropertyWriter> changeProperties(
                SerializationConfig config, BeanDescription.Supplier description, List<BeanPropertyWriter> writers) {
            writers.forEach(writer -> writer.assignSerializer(new Stars()));
            return writers;
        }
    }

    @Test
    void handlerThatChangesAValueIsNamed() {
        User user = new User(" hunter2 ");

        assertNames(Stars.class, new SimpleModule().setSerializerModifier(new MaskingEachProperty()), user);
        assertNames(Stars.class, new SimpleModule().addSerializer(String.class, new Stars()), user);
        assertNames(Stars.class, new SimpleModule().addSerializer(String.class, new Stars()), "hunter2");
        assertNames(Stars.class, new SimpleModule(), new Annotated(List.of("hunter2")));
        assertNames(Trimmer.class, new SimpleModule().addDeserializer(String.class, new Trimmer()), user);
    }

    private static void assertNames(Class<?> handler, SimpleModule module, Object value) {
        Codec codec = JacksonCodec.using(JsonMapper.builder().addModule(module).build());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.format(value.getClass()).encode(value))
                .withMessageContainingAll(handler.getName(), "Codec bean")
                .withMessageNotContaining("hunter2");
    }

    @Test
    void untypedNumberWithTooManyDigitsNamesItsType() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> format(Login.class)
                        .encode(new Login(Map.of("average", new BigDecimal("3.33333333333333333333")))))
                .withMessageContainingAll("declare it as a BigDecimal", "15 digits")
                .withMessageNotContaining("module");
    }

    record Route(SortedSet<Point> stops) {}

    record Tour(SortedSet<Point> stops) {
        @JsonCreator
        static Tour of(@JsonProperty("stops") Collection<Point> stops) {
            SortedSet<Point> sorted = new TreeSet<>(Comparator.comparing(Point::x));
            sorted.addAll(stops);
            return new Tour(sorted);
        }
    }

    @Test
    void sortedCollectionWithoutItsComparatorNamesTheParameter() {
        Tour tour = Tour.of(List.of(new Point(2, 1), new Point(1, 2)));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> format(Route.class).encode(new Route(tour.stops())))
                .withMessageContainingAll("'stops", "comparator", "take a Collection");
        assertThat(format(Tour.class).decode(format(Tour.class).encode(tour))).isEqualTo(tour);
    }

    /** Fails without a message, as a cast does that has failed often in optimized code. */
    record Stop(int number) implements Comparable<Stop> {
        @Override
        public int compareTo(Stop other) {
            throw new ClassCastException();
        }
    }

    record BusLine(SortedSet<Stop> stops) {}

    @Test
    void remedyForASortedCollectionNeedsNoMessageOfTheJvm() {
        SortedSet<Stop> stops = new TreeSet<>(Comparator.comparing(Stop::number));
        stops.add(new Stop(1));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> format(BusLine.class).encode(new BusLine(stops)))
                .withMessageContainingAll("'stops", "comparator", "take a Collection");
    }

    record Waiting(PriorityQueue<Stop> stops) {}

    record Arriving(PriorityBlockingQueue<Stop> stops) {}

    @Test
    void priorityQueueWithoutItsComparatorNamesTheParameter() {
        PriorityQueue<Stop> stops = new PriorityQueue<>(Comparator.comparing(Stop::number));
        stops.addAll(List.of(new Stop(1), new Stop(2)));
        PriorityBlockingQueue<Stop> blocking = new PriorityBlockingQueue<>(2, stops.comparator());
        blocking.addAll(stops);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> format(Waiting.class).encode(new Waiting(stops)))
                .withMessageContainingAll("'stops", "comparator", "take a Collection");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> format(Arriving.class).encode(new Arriving(blocking)))
                .withMessageContainingAll("'stops", "comparator", "take a Collection");
    }

    record Prices(SortedMap<Locale, Integer> byLocale) {}

    @Test
    void sortedMapWithoutItsComparatorNamesTheParameter() {
        SortedMap<Locale, Integer> prices = new TreeMap<>(Comparator.comparing(Locale::toString));
        prices.put(Locale.FRANCE, 3);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> format(Prices.class).encode(new Prices(prices)))
                .withMessageContainingAll("'byLocale", "comparator", "or a Map");
    }
}
