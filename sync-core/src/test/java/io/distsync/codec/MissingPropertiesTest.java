package io.distsync.codec;

import static io.distsync.codec.Formats.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.distsync.backend.PayloadFormat;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import java.lang.reflect.Type;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** A missing property takes its value from the initial value, unless its inclusion could have omitted it. */
class MissingPropertiesTest {

    record Always(String name, int max, @Nullable String note) {}

    @JsonInclude(Include.NON_NULL)
    record NonNull(String name, int max, @Nullable String note) {}

    @JsonInclude(Include.NON_ABSENT)
    record NonAbsent(String name, int max, @Nullable String note) {}

    @JsonInclude(Include.NON_EMPTY)
    record NonEmpty(String name, int max, @Nullable String note) {}

    @JsonInclude(Include.NON_DEFAULT)
    record NonDefault(String name, int max, @Nullable String note) {}

    record Parent<T>(@JsonAlias("former") T child) {}

    record Flat(String city) {}

    record Unwrapping<T>(T child, @JsonUnwrapped Flat flat) {}

    @JsonTypeInfo(
            use = JsonTypeInfo.Id.NAME,
            include = JsonTypeInfo.As.EXISTING_PROPERTY,
            property = "kind",
            visible = true)
    @JsonSubTypes(@JsonSubTypes.Type(value = Tagged.class, name = "tagged"))
    interface Kind<T> {
        T child();
    }

    record Tagged<T>(T child, String kind) implements Kind<T> {}

    @Test
    void addedPrimitiveTakesItsInitialValueAlthoughNullIsOmitted() {
        assertThat(read("{'name':'a'}", new NonNull("", 100, "note"))).isEqualTo(new NonNull("a", 100, null));
        assertThat(read("{'name':'a'}", new NonDefault("", 100, "note"))).isEqualTo(new NonDefault("a", 0, null));
    }

    @Test
    void initialValueIsReadAsItsPropertyIs() {
        record Plan(
                String name,
                @JsonFormat(pattern = "dd.MM.yyyy") LocalDate since) {}

        assertThat(read("{'name':'a'}", new Plan("", LocalDate.EPOCH))).isEqualTo(new Plan("a", LocalDate.EPOCH));
    }

    @Test
    void unwrappedRecordGainsAProperty() {
        record Limits(int min, int max) {}
        record Plan(String name, @JsonUnwrapped Limits limits) {}

        assertThat(read("{'name':'a','min':5}", new Plan("", new Limits(1, 100))))
                .isEqualTo(new Plan("a", new Limits(5, 100)));
    }

    @Test
    void nullThatAnOverrideForItsTypeOmitsStaysNull() {
        JsonMapper mapper = JsonMapper.builder()
                .withConfigOverride(
                        String.class,
                        override -> override.setInclude(JsonInclude.Value.construct(Include.NON_NULL, null)))
                .build();
        PayloadFormat<Always> format = JacksonCodec.using(mapper).format(Always.class);
        Always value = new Always("a", 1, null);

        assertThat(format.decode(format.encode(value), () -> new Always("", 100, "note")))
                .isEqualTo(value);
    }

    private static Object read(String json, Object initial) {
        return Codec.json().format(initial.getClass()).decode(bytes(json), () -> initial);
    }

    /** A record that can lack {@code max} and {@code note}, and the properties that its inclusion can omit. */
    private record Leaf(
            Class<?> type,
            BiFunction<Integer, @Nullable String, Object> create,
            boolean omitsZero,
            boolean omitsNull) {}

    private static final Leaf[] LEAVES = {
        new Leaf(Always.class, (max, note) -> new Always("a", max, note), false, false),
        new Leaf(NonNull.class, (max, note) -> new NonNull("a", max, note), false, true),
        new Leaf(NonAbsent.class, (max, note) -> new NonAbsent("a", max, note), false, true),
        new Leaf(NonEmpty.class, (max, note) -> new NonEmpty("a", max, note), false, true),
        new Leaf(NonDefault.class, (max, note) -> new NonDefault("a", max, note), true, true)
    };

    /** A container, with its stored JSON, and whether the initial value has an object at the same place. */
    private record Place(UnaryOperator<Type> type, UnaryOperator<Object> value, String json, boolean hasInitial) {}

    private static final Place[] PLACES = {
        new Place(type -> new GenericType(Parent.class, type), Parent::new, "{'child':%s}", true),
        new Place(type -> new GenericType(Parent.class, type), Parent::new, "{'former':%s}", true),
        new Place(
                type -> new GenericType(Optional.class, new GenericType(Parent.class, type)),
                it -> Optional.of(new Parent<>(it)),
                "{'child':%s}",
                true),
        new Place(type -> new GenericType(Map.class, String.class, type), it -> Map.of("k", it), "{'k':%s}", true),
        new Place(type -> new GenericType(List.class, type), List::of, "[%s]", false),
        new Place(
                type -> new GenericType(Unwrapping.class, type),
                it -> new Unwrapping<>(it, new Flat("c")),
                "{'child':%s,'city':'c'}",
                true),
        new Place(
                type -> new GenericType(Kind.class, type),
                it -> new Tagged<>(it, "tagged"),
                "{'child':%s,'kind':'tagged'}",
                true)
    };

    @Test
    void generatedTypesFollowTheRulesOfTheManual() {
        RandomTrials.run(120, MissingPropertiesTest::compareWithReference);
    }

    private static void compareWithReference(RandomValues random) {
        Leaf leaf = random.of(LEAVES);
        List<Place> places = new ArrayList<>();
        for (int i = random.between(0, 3); i > 0; i--) {
            places.add(random.of(PLACES));
        }
        boolean hasInitial = places.stream().allMatch(Place::hasInitial);
        boolean lacksMax = random.below(4) > 0;
        boolean lacksNote = random.below(2) > 0;
        int defaultMax = hasInitial && !leaf.omitsZero() ? 100 : 0;
        String defaultNote = hasInitial && !leaf.omitsNull() ? "initial" : null;

        Type type = leaf.type();
        String json = "{'name':'a'" + (lacksMax ? "" : ",'max':5") + (lacksNote ? "" : ",'note':'stored'") + "}";
        Object initial = leaf.create().apply(100, "initial");
        Object expected = leaf.create().apply(lacksMax ? defaultMax : 5, lacksNote ? defaultNote : "stored");
        for (Place place : places) {
            type = place.type().apply(type);
            json = place.json().replace("%s", json);
            initial = place.value().apply(initial);
            expected = place.value().apply(expected);
        }

        assertThat(Codec.json().format(type).decode(bytes(json), Optional.of(initial)::get))
                .as(json)
                .isEqualTo(expected);
    }

    record Allowance(int maxItems, int maxUsers) {}

    record Tariff(String name, Allowance daily, Allowance monthly) {}

    record Contract(int id, @JsonUnwrapped Tariff tariff) {}

    record Customer(@JsonUnwrapped Contract contract) {}

    record Billing(@Nullable Tariff offer, Customer customer) {}

    @Test
    void recordInsideAnUnwrappedRecordTakesItsInitialValue() {
        String stored = "{'id':1,'name':'a','daily':{'maxItems':5},'monthly':{'maxItems':6}}";
        Contract initial = new Contract(0, new Tariff("", new Allowance(0, 100), new Allowance(0, 900)));
        Contract expected = new Contract(1, new Tariff("a", new Allowance(5, 100), new Allowance(6, 900)));

        assertThat(Formats.format(Contract.class).decode(Formats.bytes(stored), () -> initial))
                .isEqualTo(expected);
        assertThat(Formats.format(Billing.class)
                        .decode(
                                Formats.bytes("{'offer':null,'customer':" + stored + "}"),
                                () -> new Billing(null, new Customer(initial))))
                .isEqualTo(new Billing(null, new Customer(expected)));
    }
}
