package io.distsync.codec;

import static io.distsync.codec.Formats.bytes;
import static io.distsync.codec.Formats.format;
import static io.distsync.codec.Formats.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.UndecodableStateException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.ext.javatime.ser.LocalDateTimeSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.JsonNodeFactory;

/** Tests which values the codec refuses. The verdict on a value must not depend on the values before it. */
@SuppressWarnings("JavaUtilDate") // applications use such types
class WriteCheckTest {

    @Test
    void fieldWithoutGetterIsRefused() {
        assertRefused(new Account("a", 0), new Account("a", 5), "property 'balance' is a field that is not stored");
        assertRefused(
                new Accounts(Map.of()),
                new Accounts(Map.of("secret", List.of(new Account("a", 5)))),
                "property 'byName[][].balance'");
        Account tagged = new Account("a", 0);
        tagged.tags = List.of("a");
        assertRefused(new Account("a", 0), tagged, "property 'tags'");
    }

    @Test
    void propertyThatIsOnlyWrittenOrOnlyReadIsRefused() {
        assertRefused(new User(null, null), new User(7L, null), "property 'id'");
        assertRefused(new User(null, null), new User(null, "secret"), "property 'password'");
    }

    @Test
    void getterThatFiltersItsFieldIsRefused() {
        assertRefused(new Tags(List.of("a")), new Tags(List.of("a", "_b")), "property 'tags'");
    }

    @Test
    void relativePathIsRefused() {
        assertRefused(new Location(Path.of("a").toAbsolutePath()), new Location(Path.of("a")), "property 'path'");
    }

    @Test
    void subclassThatIsReadAsItsSuperclassIsRefused() {
        assertRefused(new Owner(new Animal()), new Owner(new Dog()), "property 'pet'");
    }

    @Test
    void propertyThatCannotBeDecodedIsNamed() {
        assertRefused(new Job(null), new Job(new Running("secret")), "property 'step'");
    }

    @Test
    void constantThatSharesItsTextIsRefused() {
        PayloadFormat<Light> format = format(Light.class);
        Color kept = format.decode(bytes("{'color':'color'}")).color();
        assertRefused(new Light(kept), new Light(kept == Color.RED ? Color.GREEN : Color.RED), "property 'color'");
    }

    @Test
    void keysThatBecomeStringsAreRefused() {
        assertRefused(
                new Untyped(Map.of("a", Map.of("1", 1))),
                new Untyped(Map.of("a", Map.of(1L, 1))),
                "declare the type of the map's keys");
    }

    @Test
    void untypedNumberThatLosesDigitsIsRefused() {
        assertRefused(
                new Untyped(Map.of("a", new BigDecimal("10.10"), "b", 1.1f)),
                new Untyped(Map.of("a", new BigDecimal("12345678901234567.89"))),
                "property 'values[]'");
    }

    @Test
    void setKeepsItsOrder() {
        PayloadFormat<Waiting> format = format(Waiting.class);
        byte[] stored = format.encode(new Waiting(new LinkedHashSet<>(List.of(30, 2, 100))));
        assertThat(format.decode(stored).ids()).containsExactly(30, 2, 100);
    }

    @Test
    void sortedSetThatLosesItsOrderIsRefused() {
        SortedSet<Integer> descending = new TreeSet<>(Comparator.reverseOrder());
        descending.addAll(List.of(1, 2));
        assertRefused(new Ranking(new TreeSet<>(List.of(1, 2))), new Ranking(descending), "has a comparator");
    }

    @Test
    void serializerWithoutItsDeserializerIsRefused() {
        assertRefused(new Cents(0), new Cents(5), "property 'amount'");
        JsonMapper mapper = JsonMapper.builder()
                .addModule(new SimpleModule()
                        .addSerializer(new LocalDateTimeSerializer(DateTimeFormatter.ofPattern("dd.MM.yyyy HH:mm"))))
                .build();
        PayloadFormat<Visit> format = JacksonCodec.using(mapper).format(Visit.class);
        format.encode(new Visit(null));
        format.encode(new Visit(null));
        assertThatThrownBy(() -> format.encode(new Visit(LocalDateTime.of(2026, 3, 1, 0, 0))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("property 'at'");
    }

    @Test
    void strictLocalModeChecksEveryValue() {
        Topic<Job> topic = Topic.of("jobs", Job.class);
        try (LocalSyncBackend backend = LocalSyncBackend.create();
                SyncService service = SyncService.builder(backend).build()) {
            service.send(topic, new Job(null));
            assertThatThrownBy(() -> service.send(topic, new Job(new Running("a"))))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void computedGetterIsAccepted() {
        assertAccepted(new Person(2000));
        assertAccepted(new Memoizing());
    }

    @Test
    void conversionsThatTheApplicationChoseAreAccepted() {
        assertAccepted(new Untyped(Map.of("price", new BigDecimal("10.10"), "id", new UUID(1, 2), "long", 5L)));
        assertAccepted(new Day(new Date(5)));
        assertAccepted(new Session("a", "token"));
        assertAccepted(new Maybe(null));
        assertAccepted(new Tree(JsonNodeFactory.instance.objectNode().put("price", new BigDecimal("19.90"))));
        Entity entity = new Entity();
        entity.isLoaded = true;
        assertAccepted(entity);
    }

    @Test
    void cachesLocksAndBackReferencesAreAccepted() {
        Rule rule = new Rule("a+");
        assertThat(rule.matches("aa")).isTrue();
        assertThat(rule.hashCode()).isNotZero();
        assertAccepted(rule);
        Parent parent = new Parent();
        parent.children.add(new Child());
        parent.children.get(0).parent = parent;
        assertAccepted(parent);
    }

    @Test
    void serializersMayUseTheMapperThroughTheirStream() {
        PayloadFormat<Custom> format = format(Custom.class);
        byte[] stored = format.encode(new Custom(List.of("a")));
        assertThat(text(stored)).isEqualTo("{'list':['a']}");
        assertThat(format.decode(stored)).isEqualTo(new Custom(List.of("a")));
    }

    @Test
    void ordinaryRecordIsDecodedOnlyOnce() {
        PayloadFormat<Counted> format = format(Counted.class);
        Counted value = new Counted("a", List.of(1L), Map.of("b", new Visit(null)), Thread.State.NEW);
        Counted.CREATED.set(0);
        for (int i = 0; i < 10; i++) {
            format.encode(value);
        }
        assertThat(Counted.CREATED).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'count':1.5}",
                "{'total':0.1}",
                "{'small':200}",
                "{'flag':7}",
                "{'single':0.123456789012}",
                "{'wide':9007199254740993}",
                "{'wide':1e400}",
                "{'all':[1,1.5]}",
                "{'maybe':1.5}"
            })
    void numberThatDoesNotFitItsNewTypeIsUndecodable(String json) {
        assertThatThrownBy(() -> format(Numbers.class).decode(bytes(json)))
                .isInstanceOf(UndecodableStateException.class);
    }

    @Test
    void numberThatFitsItsNewTypeIsRead() {
        String json = "{'count':2.0,'total':3,'small':-5,'flag':1,'single':0.1,'wide':7,'all':[1,2.0],'maybe':4.0}";
        assertThat(format(Numbers.class).decode(bytes(json)))
                .usingRecursiveComparison()
                .isEqualTo(new Numbers(2, 3L, (byte) -5, true, 0.1f, 7, new int[] {1, 2}, OptionalInt.of(4)));
    }

    private static void assertRefused(Object harmless, Object lossy, String reason) {
        for (List<Object> order : List.of(List.of(harmless, harmless, lossy), List.of(lossy, harmless, lossy))) {
            PayloadFormat<Object> format = Codec.json().format(harmless.getClass());
            for (Object value : order) {
                if (value == harmless) {
                    format.encode(value);
                } else {
                    assertThatThrownBy(() -> format.encode(value))
                            .isInstanceOf(IllegalArgumentException.class)
                            .hasMessageContaining(reason)
                            .hasMessageNotContaining("secret");
                }
            }
        }
    }

    private static void assertAccepted(Object value) {
        PayloadFormat<Object> format = Codec.json().format(value.getClass());
        assertThat(format.decode(format.encode(value))).isInstanceOf(value.getClass());
    }

    /** An entity whose {@code equals} compares only the id. */
    static final class Account {
        public String id = "";

        @SuppressWarnings("UnusedVariable") // the codec must notice it
        private long balance;

        @SuppressWarnings("UnusedVariable") // the codec must notice it
        private @Nullable List<String> tags;

        Account() {}

        Account(String id, long balance) {
            this.id = id;
            this.balance = balance;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Account account && id.equals(account.id);
        }

        @Override
        public int hashCode() {
            return id.hashCode();
        }
    }

    record Accounts(Map<String, List<Account>> byName) {}

    record User(
            @JsonProperty(access = JsonProperty.Access.READ_ONLY) @Nullable
            Long id,

            @JsonProperty(access = JsonProperty.Access.WRITE_ONLY) @Nullable
            String password) {}

    static class Animal {
        public String name = "a";
    }

    static final class Dog extends Animal {
        public int tricks = 3;
    }

    record Owner(Animal pet) {}

    interface Step {}

    record Running(String by) implements Step {}

    record Job(@Nullable Step step) {}

    enum Color {
        RED,
        GREEN;

        @Override
        public String toString() {
            return "color";
        }
    }

    record Light(Color color) {}

    record Untyped(Map<String, Object> values) {}

    record Waiting(Set<Integer> ids) {}

    record Ranking(SortedSet<Integer> scores) {}

    record Cents(@JsonSerialize(using = TimesHundred.class) long amount) {}

    static final class TimesHundred extends ValueSerializer<Long> {
        @Override
        public void serialize(Long value, JsonGenerator generator, SerializationContext context) {
            generator.writeNumber(100 * value);
        }
    }

    record Visit(@Nullable LocalDateTime at) {}

    record Person(int born) {
        private static final AtomicInteger YEAR = new AtomicInteger(2026);

        public int getAge() {
            return YEAR.incrementAndGet() - born;
        }
    }

    static final class Memoizing {
        public String name = "a";
        private @Nullable String greeting;

        public String getGreeting() {
            greeting = greeting == null ? "hello " + name : greeting;
            return greeting;
        }
    }

    record Day(@JsonFormat(pattern = "yyyy-MM-dd") Date date) {}

    record Session(String user, @JsonIgnore String token) {}

    @SuppressWarnings("NullableOptional") // applications use such types
    record Maybe(@Nullable Optional<String> text) {}

    static final class Rule {
        private final Object lock = new Object();
        private final String regex;
        private @Nullable Pattern compiled;
        private int hash;

        Rule(@JsonProperty("regex") String regex) {
            this.regex = regex;
        }

        public String getRegex() {
            return regex;
        }

        boolean matches(String text) {
            synchronized (lock) {
                compiled = compiled == null ? Pattern.compile(regex) : compiled;
                return compiled.matcher(text).matches();
            }
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Rule rule && regex.equals(rule.regex);
        }

        @Override
        public int hashCode() {
            hash = hash == 0 ? regex.hashCode() : hash;
            return hash;
        }
    }

    static final class Parent {
        @JsonManagedReference
        public List<Child> children = new ArrayList<>();
    }

    static final class Child {
        public int id;

        @JsonBackReference
        public @Nullable Parent parent;
    }

    @JsonSerialize(using = CustomWriter.class)
    @JsonDeserialize(using = CustomReader.class)
    record Custom(List<String> names) {}

    static final class CustomWriter extends ValueSerializer<Custom> {
        @Override
        public void serialize(Custom value, JsonGenerator generator, SerializationContext context) {
            generator
                    .writeStartObject()
                    .writePOJOProperty("list", value.names())
                    .writeEndObject();
        }
    }

    static final class CustomReader extends ValueDeserializer<Custom> {
        @Override
        public Custom deserialize(JsonParser parser, DeserializationContext context) {
            JsonNode tree = parser.readValueAsTree();
            return new Custom(
                    tree.get("list").valueStream().map(JsonNode::asString).toList());
        }
    }

    record Counted(@JsonProperty("n") String name, List<Long> ids, Map<String, Visit> visits, Thread.State state) {
        static final AtomicInteger CREATED = new AtomicInteger();

        Counted {
            CREATED.incrementAndGet();
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // applications use such types
    record Numbers(
            int count,
            @Nullable Long total,
            byte small,
            boolean flag,
            float single,
            double wide,
            int[] all,
            OptionalInt maybe) {}

    record Tags(List<String> tags) {
        public List<String> getTags() {
            return tags.stream().filter(tag -> !tag.startsWith("_")).toList();
        }
    }

    record Location(Path path) {}

    record Tree(JsonNode root) {}

    /** Has the name of the annotations of JPA and Spring Data. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Transient {}

    static final class Entity {
        public int id;

        @Transient
        boolean isLoaded;
    }
}
