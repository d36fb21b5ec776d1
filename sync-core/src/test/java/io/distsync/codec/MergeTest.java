package io.distsync.codec;

import static io.distsync.codec.Formats.bytes;
import static io.distsync.codec.Formats.format;
import static io.distsync.codec.Formats.text;
import static io.distsync.codec.Formats.update;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.distsync.backend.PayloadFormat;
import io.distsync.error.NotAppliedException;
import io.distsync.error.SyncException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonPOJOBuilder;
import tools.jackson.databind.json.JsonMapper;

/** Tests which object of an update keeps which unknown property. */
class MergeTest {

    @Test
    void formerNameOfAPropertyIsNotMergedBack() {
        String json = "{'count':5,'note':'x'}";
        for (int i = 0; i < 3; i++) {
            json = update(Renamed.class, json, value -> new Renamed(value.total() + 1));
        }
        assertThat(json).isEqualTo("{'total':8,'note':'x'}");
    }

    @Test
    void objectUnderAFormerNameKeepsItsUnknownProperties() {
        assertThat(update(Moved.class, "{'old':{'id':1,'x':2}}", value -> new Moved(new Item(3))))
                .isEqualTo("{'item':{'id':3,'x':2}}");
    }

    @Test
    void oldestElementIsDroppedAndANewOneAppended() {
        assertThat(update(Items.class, "{'items':[{'id':1,'x':1},{'id':2,'x':2}]}", value -> items(2, 3)))
                .isEqualTo("{'items':[{'id':2,'x':2},{'id':3}]}");
    }

    @Test
    void equalElementsAreMatchedInOrder() {
        String stored = "{'items':[{'id':1,'x':1},{'id':2,'x':2},{'id':1,'x':3}]}";
        assertThat(update(Items.class, stored, value -> items(2, 1, 4)))
                .isEqualTo("{'items':[{'id':2,'x':2},{'id':1,'x':3},{'id':4}]}");
        assertThat(update(Items.class, stored, value -> items(1, 1)))
                .isEqualTo("{'items':[{'id':1,'x':1},{'id':1,'x':3}]}");
    }

    @Test
    void changedElementIsRefusedWithTheRemedy() {
        String stored = "{'items':[{'id':1,'legacy':1},{'id':2}]}";
        assertRefused(() -> update(Items.class, stored, value -> items(3, 2)), "items[0].legacy");
        assertThatThrownBy(() -> update(Items.class, stored, value -> items(2, 2)))
                .hasMessageContaining("@JsonIgnoreProperties(\"legacy\") on " + Item.class.getName());
    }

    @Test
    void retiredPropertyIsDroppedAndNeedsNoMerge() {
        PayloadFormat<RetiredItems> format = format(RetiredItems.class);
        byte[] stored = bytes("{'items':[{'id':1,'legacy':1}]}");
        assertThat(text(update(format, stored, value -> new RetiredItems(List.of(new Retired(2))))))
                .isEqualTo("{'items':[{'id':2}]}");
        assertThat(format.dependsOnStored()).isFalse();
        assertThat(update(Retired.class, "{'id':1,'legacy':1,'x':2}", value -> new Retired(2)))
                .isEqualTo("{'id':2,'x':2}");
    }

    @Test
    void setKeepsItsElementsInAnyOrder() {
        String stored = "{'items':[{'id':9,'x':9},{'id':2,'x':2},{'id':5,'x':5}]}";
        assertThat(update(ItemSet.class, stored, value -> new ItemSet(Set.of(new Item(5), new Item(9)))))
                .contains("{'id':9,'x':9}", "{'id':5,'x':5}")
                .doesNotContain("2");
        assertRefused(
                () -> update(
                        ItemSet.class, stored, value -> new ItemSet(Set.of(new Item(2), new Item(5), new Item(1)))),
                ".x");
    }

    @Test
    void setElementsThatDifferOnlyInUnknownPropertiesAreNotLost() {
        String stored = "{'items':[{'id':1,'x':1},{'id':1,'x':2}]}";
        assertRefused(() -> update(ItemSet.class, stored, value -> new ItemSet(Set.of(new Item(1), new Item(2)))), "x");
    }

    @Test
    void elementKeepsItsPropertiesInAnotherCollectionOrUnderAnotherKey() {
        String stored = "{'open':[{'id':1,'x':1}],'done':[],'named':{'a':{'id':2,'x':2},'b':{'id':3,'x':3}}}";
        Board next = new Board(List.of(new Item(4)), List.of(new Item(1)), Map.of("c", new Item(2), "b", new Item(5)));
        assertThat(update(Board.class, stored, value -> next))
                .contains("'open':[{'id':4}]", "'done':[{'id':1,'x':1}]", "'c':{'id':2,'x':2}", "'b':{'id':5,'x':3}");
    }

    @Test
    void keysThatExchangeTheirValuesAreRefused() {
        String stored = "{'open':[],'done':[],'named':{'secret':{'id':1,'x':1},'b':{'id':2,'x':2}}}";
        Board next = new Board(List.of(), List.of(), Map.of("secret", new Item(2), "b", new Item(1)));
        assertRefused(() -> update(Board.class, stored, value -> next), "named[].x");
    }

    @Test
    void objectThatTakesThePlaceOfAnotherOneIsRefused() {
        String stored = "{'current':{'id':2,'x':2},'previous':{'id':1,'x':1},'older':[]}";
        assertRefused(
                () -> update(History.class, stored, old -> new History(new Item(3), old.current(), List.of())), ".x");
        assertRefused(
                () -> update(
                        History.class, stored, old -> new History(new Item(3), old.previous(), List.of(old.current()))),
                "current.x");
    }

    @Test
    void anotherSubtypeStartsClean() {
        String stored = "{'method':{'@type':'card','id':1,'verified':true},'all':[{'@type':'card','id':1,'v':1}]}";
        assertThat(update(Payment.class, stored, value -> new Payment(new Account(1), List.of(new Account(1)))))
                .isEqualTo("{'method':{'@type':'account','id':1},'all':[{'@type':'account','id':1}]}");
        assertThat(update(Payment.class, stored, value -> new Payment(new Card(2), value.all())))
                .isEqualTo(stored.replaceFirst("1", "2"));
    }

    @Test
    void subtypesAreRecognizedInEveryStyleOfTypeId() {
        String stored = "{'array':['card',{'id':1,'a':1}],'object':{'card':{'id':1,'b':1}},"
                + "'external':{'id':1,'c':1},'kind':'card','d':1}";
        assertThat(update(Styles.class, stored, value -> new Styles(new Card(2), new Card(2), new Card(2))))
                .isEqualTo(stored.replace("'id':1", "'id':2"));
        assertThat(update(Styles.class, stored, value -> new Styles(new Account(1), new Account(1), new Account(1))))
                .isEqualTo(stored.replace("card", "account").replaceAll(",'[abc]':1", ""));
    }

    @Test
    void constructorThatSortsOrCopiesKeepsThePropertiesWithTheirObjects() {
        String stored = "{'items':[{'id':2,'x':2},{'id':1,'x':1}],'count':0}";
        assertThat(update(Sorting.class, stored, value -> new Sorting(value.items(), 1)))
                .isEqualTo("{'items':[{'id':1,'x':1},{'id':2,'x':2}],'count':1}");
    }

    @Test
    void constructorThatRequiresAnAddedPropertyDoesNotLoseUnknownOnes() {
        PayloadFormat<Required> format = format(Required.class);
        byte[] stored = bytes("{'id':1,'x':1}");
        format.decode(stored, () -> new Required(0, "initial"));
        assertThat(text(format.encodeUpdate(new Required(2, "initial"), stored)))
                .isEqualTo("{'id':2,'name':'initial','x':1}");
    }

    @Test
    void buildersAndUnwrappedPropertiesKeepUnknownProperties() {
        assertThat(update(Built.class, "{'x':1,'id':1}", value -> new Built(2))).isEqualTo("{'id':2,'x':1}");
        assertThat(update(Flat.class, "{'id':1,'x':1,'count':1}", value -> new Flat(new Item(2), 3)))
                .contains("'id':2", "'count':3", "'x':1");
    }

    @Test
    void computedPropertyIsNeitherUnknownNorAChange() {
        PayloadFormat<Clocks> format = format(Clocks.class);
        format.decode(format.encode(new Clocks(List.of(new Clock(1)))));
        assertThat(format.dependsOnStored()).isFalse();
        assertThat(text(update(format, bytes("{'all':[{'id':1,'now':0,'x':1}]}"), value -> new Clocks(value.all()))))
                .matches("\\{'all':\\[\\{'id':1,'now':\\d+,'x':1}]}");
    }

    @Test
    void numbersAndTextsKeepTheirExactForm() {
        String unknown = "'é\\n':[1.10,-0.0,1e400,12345678901234567890123,{'a':null}]}";
        assertThat(update(Measured.class, "{'value':1.0," + unknown, value -> new Measured(-0.0)))
                .isEqualTo("{'value':-0.0," + unknown);
    }

    @Test
    void emptiedListStaysEmptyBesideUnknownProperties() {
        assertThat(update(Sparse.class, "{'id':1,'tags':['a'],'x':1}", value -> new Sparse(1, List.of())))
                .isEqualTo("{'id':1,'tags':[],'x':1}");
    }

    @Test
    void valueOfTheFirstReleaseKeepsItsNamingStrategy() {
        JsonMapper mapper = JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .build();
        byte[] stored = bytes("{'unit_price':1,'in_stock':2}");
        assertThat(text(update(JacksonCodec.using(mapper).format(Price.class), stored, value -> new Price(3))))
                .isEqualTo("{'unit_price':3,'in_stock':2}");
    }

    @Test
    void longListIsReversed() {
        int size = 20_000;
        String stored = IntStream.range(0, size)
                .mapToObj(i -> "{'id':" + i + ",'x':" + i + "}")
                .collect(Collectors.joining(",", "{'items':[", "]}"));
        String reversed = IntStream.range(0, size)
                .mapToObj(i -> "{'id':" + (size - 1 - i) + ",'x':" + (size - 1 - i) + "}")
                .collect(Collectors.joining(",", "{'items':[", "]}"));
        Items next = items(IntStream.range(0, size).map(i -> size - 1 - i).toArray());
        assertThat(update(Items.class, stored, value -> next).equals(reversed)).isTrue();
    }

    private static void assertRefused(ThrowingCallable update, String property) {
        assertThatThrownBy(update)
                .isExactlyInstanceOf(NotAppliedException.class)
                .matches(failure -> !SyncException.isRetryable(failure), "permanent")
                .hasMessageContaining(property + "'")
                .hasMessageNotContaining("secret");
    }

    private static Items items(int... ids) {
        return new Items(IntStream.of(ids).mapToObj(Item::new).toList());
    }

    record Renamed(@JsonAlias("count") int total) {}

    record Item(int id) {}

    record Moved(@JsonAlias("old") Item item) {}

    record Items(List<Item> items) {}

    record History(Item current, Item previous, List<Item> older) {}

    record ItemSet(Set<Item> items) {}

    record Board(List<Item> open, List<Item> done, Map<String, Item> named) {}

    @JsonIgnoreProperties("legacy")
    record Retired(int id) {}

    record RetiredItems(List<Retired> items) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Card.class, name = "card"),
        @JsonSubTypes.Type(value = Account.class, name = "account")
    })
    sealed interface Method {}

    record Card(int id) implements Method {}

    record Account(int id) implements Method {}

    record Payment(Method method, List<Method> all) {}

    record Styles(
            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_ARRAY)
            Method array,

            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
            Method object,

            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.EXTERNAL_PROPERTY, property = "kind")
            Method external) {}

    record Sorting(List<Item> items, int count) {
        Sorting {
            items = new ArrayList<>(
                    items.stream().map(item -> new Item(item.id())).toList());
            items.sort(Comparator.comparing(Item::id));
        }
    }

    record Required(int id, String name) {
        Required {
            Objects.requireNonNull(name);
        }
    }

    @JsonDeserialize(builder = Built.Builder.class)
    record Built(int id) {

        @JsonPOJOBuilder(withPrefix = "")
        static final class Builder {
            private int id;

            public Builder id(int value) {
                id = value;
                return this;
            }

            public Built build() {
                return new Built(id);
            }
        }
    }

    record Flat(@JsonUnwrapped Item item, int count) {}

    record Clock(int id) {
        private static final AtomicLong TICKS = new AtomicLong();

        public long getNow() {
            return TICKS.incrementAndGet();
        }
    }

    record Clocks(List<Clock> all) {}

    record Measured(double value) {}

    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    record Sparse(int id, @Nullable List<String> tags) {}

    record Price(int unitPrice) {}

    record Score(String name, int points) {}

    record Ranking(List<Score> open, List<Score> closed) {}

    private static String rank(String open, String closed) {
        String stored =
                "{'open':[{'name':'a','points':3,'x':1},{'name':'b','points':2,'x':2},{'name':'c','points':1,'x':3}],'closed':[]}";
        return Formats.update(Ranking.class, stored, ranking -> new Ranking(scores(open), scores(closed)));
    }

    private static List<Score> scores(String text) {
        return Stream.of(text.split(" "))
                .filter(each -> !each.isEmpty())
                .map(each -> new Score(each.substring(0, 1), Integer.parseInt(each.substring(1))))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"c9 a3 b2, ''", "b2 c1 a0, ''", "b9 a3 c1, ''", "a3 c1 z0, ''", "a3 b2, c9"})
    void elementThatMayHaveChangedAndMovedIsRefused(String open, String closed) {
        assertThatThrownBy(() -> rank(open, closed)).isInstanceOf(NotAppliedException.class);
    }

    @ParameterizedTest
    @CsvSource({"a3 b2 c1 d0, 3", "a3 c1, 2", "b2 c1 d0, 2", "b2 c1 d3, 2", "c1 d0 e9, 1", "d4 a3 b2, 2"})
    void appendingRemovingAndASlidingWindowKeepTheOtherElements(String open, int kept) {
        assertThat(rank(open, "").split("'x'")).hasSize(kept + 1);
    }

    @JsonPropertyOrder("next")
    public static final class Counter {
        public List<Item> arrived = new ArrayList<>();
        public List<Item> waiting = new ArrayList<>();

        public @Nullable Item getNext() {
            return waiting.isEmpty() ? null : waiting.get(0);
        }
    }

    @Test
    void computedPropertyTakesNoUnknownProperty() {
        String stored = "{'next':null,'arrived':[{'id':1,'x':1}],'waiting':[]}";

        assertThat(update(Counter.class, stored, counter -> {
                    counter.waiting.add(counter.arrived.remove(0));
                    return counter;
                }))
                .isEqualTo("{'next':{'id':1},'arrived':[],'waiting':[{'id':1,'x':1}]}");
    }
}
