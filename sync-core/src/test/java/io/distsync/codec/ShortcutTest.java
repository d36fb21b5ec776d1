package io.distsync.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonKey;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.Nulls;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.codec.WebModules.Marked;
import io.distsync.internal.backend.SimulatedConnection;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.testsupport.tier.SlowTest;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.DefaultTyping;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.LogicalType;

/**
 * Generates records, mappers and sequences of values. The reference for each value is a new format, which encodes, decodes and compares its first
 * value.
 */
@SlowTest
class ShortcutTest {

    record Plain<T>(@Nullable T content) {}

    record MarkedContent<T>(@Marked @Nullable T content) {}

    @JsonInclude(Include.NON_NULL)
    record Sparse<T>(@Nullable T content) {}

    @JsonInclude(Include.NON_NULL)
    record Required<T>(
            @JsonProperty(required = true) @Nullable T content) {}

    @JsonInclude(Include.NON_NULL)
    record Aliased<T>(
            @JsonAlias("second") @Nullable T first,
            @Nullable T second) {}

    enum Coded {
        ACTIVE,
        LOCKED;

        @JsonValue
        int code() {
            return this == ACTIVE ? 1 : 0;
        }
    }

    enum Keyed {
        ONLY;

        @JsonKey
        String key() {
            return "key";
        }
    }

    /** A type with values, of which the first is the least likely to change. */
    private record Shape(Type type, List<@Nullable Object> values) {

        static Shape of(Class<?> type, Object... values) {
            return new Shape(type, Arrays.asList(values));
        }

        /** Wraps each value and {@code null}. */
        Shape in(Type wrapper, @Nullable Object empty, Function<@Nullable Object, Object> wrap) {
            List<@Nullable Object> wrapped = new ArrayList<>();
            wrapped.add(empty == null ? wrap.apply(values.get(0)) : empty);
            values.forEach(value -> wrapped.add(wrap.apply(value)));
            wrapped.add(wrap.apply(null));
            return new Shape(wrapper, wrapped);
        }

        Shape in(Class<?> wrapper, Function<@Nullable Object, Object> wrap) {
            return in(new GenericType(wrapper, type), null, wrap);
        }
    }

    private static final Shape TEXTS = Shape.of(String.class, "a", "", " a ", "13812345678");

    private static final Shape[] LEAVES = {
        Shape.of(String.class, "a", "<&>", "\ud83d"),
        Shape.of(Integer.class, 5, 0, Integer.MIN_VALUE),
        Shape.of(Double.class, 0.5, Double.NaN, -0.0, Double.MIN_VALUE, Double.NEGATIVE_INFINITY),
        Shape.of(Character.class, 'a', ' ', '\0'),
        Shape.of(BigDecimal.class, new BigDecimal("1.50"), BigDecimal.TEN, new BigDecimal("1E+3")),
        Shape.of(Coded.class, Coded.ACTIVE, Coded.LOCKED),
        Shape.of(Instant.class, Instant.EPOCH, Instant.MAX, Instant.MIN, Instant.ofEpochSecond(-1, 1)),
        Shape.of(Duration.class, Duration.ZERO, Duration.ofNanos(-1), Duration.ofSeconds(Long.MAX_VALUE)),
        Shape.of(LocalDate.class, LocalDate.EPOCH, LocalDate.MAX, LocalDate.MIN),
        Shape.of(OffsetDateTime.class, OffsetDateTime.parse("2020-01-01T00:00Z"), OffsetDateTime.MAX),
        Shape.of(
                ZonedDateTime.class,
                ZonedDateTime.parse("2020-01-01T00:00Z"),
                ZonedDateTime.parse("2020-10-25T02:30+02:00[Europe/Paris]").withLaterOffsetAtOverlap())
    };

    private static Shape shape(RandomValues random) {
        Shape shape = random.below(2) == 0 ? TEXTS : random.of(LEAVES);
        for (int i = random.between(1, 3); i > 0; i--) {
            Type type = shape.type();
            shape = switch (random.below(11)) {
                case 0 -> shape.in(Plain.class, Plain::new);
                case 1, 2, 3 -> shape.in(MarkedContent.class, MarkedContent::new);
                case 4 -> shape.in(Sparse.class, Sparse::new);
                case 5 -> shape.in(Required.class, Required::new);
                case 6 -> shape.in(Aliased.class, value -> new Aliased<>(null, value));
                case 7 -> shape.in(new GenericType(List.class, type), List.of(), Collections::singletonList);
                case 8 -> shape.in(new GenericType(Set.class, type), Set.of(), Collections::singleton);
                case 9 -> shape.in(Optional.class, Optional::ofNullable).in(Plain.class, Plain::new);
                default -> {
                    Object key = random.<Object>of("13812345678", Coded.LOCKED, Keyed.ONLY, 5L);
                    yield shape.in(
                            new GenericType(Map.class, key.getClass(), type),
                            Map.of(),
                            value -> Collections.singletonMap(key, value));
                }
            };
        }
        return shape;
    }

    private static final List<Consumer<JsonMapper.Builder>> CUSTOMIZATIONS = List.of(
            mapper -> mapper.addModule(WebModules.writingMarked(WebModules::mask)),
            mapper -> mapper.addModule(WebModules.writingMarkedElements(WebModules::mask)),
            mapper -> mapper.addModule(WebModules.maskingMarkedWriters()),
            mapper -> mapper.addModule(WebModules.writingNullAs(Integer.class, 0)),
            mapper -> mapper.addModule(WebModules.writingNullAs(List.class, List.of())),
            mapper -> mapper.addModule(WebModules.skippingNull()),
            mapper -> mapper.addModule(WebModules.readingMarked(String::trim)),
            mapper -> mapper.addModule(WebModules.readingTexts(text -> text.isEmpty() ? null : text)),
            mapper -> mapper.addModule(
                    new SimpleModule().addSerializer(String.class, WebModules.writing(WebModules::mask))),
            mapper -> mapper.addModule(new SimpleModule().addKeySerializer(String.class, new MaskingKeys())),
            mapper -> mapper.addModule(new SimpleModule().setDefaultNullValueSerializer(WebModules.writing(it -> ""))),
            mapper -> mapper.addModule(WebModules.configuring(
                    owner -> owner.changeDefaultPropertyInclusion(all -> all.withValueInclusion(Include.NON_EMPTY)))),
            mapper -> mapper.addModule(
                    WebModules.configuring(owner -> owner.disable(SerializationFeature.WRITE_EMPTY_JSON_ARRAYS))),
            mapper -> mapper.addModule(
                    WebModules.configuring(owner -> owner.enable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS))),
            mapper -> mapper.addModule(WebModules.configuring(owner -> owner.activateDefaultTyping(
                    BasicPolymorphicTypeValidator.builder()
                            .allowIfSubType(List.of().getClass())
                            .build(),
                    DefaultTyping.NON_FINAL))),
            mapper -> mapper.withConfigOverride(
                    String.class, type -> type.setNullHandling(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY))),
            mapper -> mapper.withConfigOverride(
                    List.class, type -> type.setNullHandling(JsonSetter.Value.forContentNulls(Nulls.FAIL))),
            mapper -> mapper.withConfigOverride(
                    Map.class, type -> type.setInclude(JsonInclude.Value.construct(null, Include.NON_NULL))),
            mapper -> mapper.withCoercionConfig(
                    LogicalType.Float,
                    rules -> rules.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                            .setCoercion(CoercionInputShape.String, CoercionAction.Fail)),
            mapper -> mapper.disable(MapperFeature.ALLOW_COERCION_OF_SCALARS),
            mapper -> mapper.changeDefaultPropertyInclusion(all -> all.withValueInclusion(Include.NON_DEFAULT)));

    private static final class MaskingKeys extends ValueSerializer<String> {
        @Override
        public void serialize(String key, JsonGenerator json, SerializationContext context) {
            json.writeName(String.valueOf(WebModules.mask(key)));
        }
    }

    @Test
    void valueIsTreatedAsIfItCameFirstAndIsReadUnchangedOrRefused() {
        int[] outcomes = new int[2];
        RandomTrials.run(Integer.getInteger("sync.test.types", 400), random -> {
            JsonMapper.Builder mapper = JsonMapper.builder();
            int customization = random.below(CUSTOMIZATIONS.size() + 2);
            if (customization < CUSTOMIZATIONS.size()) {
                CUSTOMIZATIONS.get(customization).accept(mapper);
            }
            Codec codec = JacksonCodec.using(mapper.build());
            Shape shape = shape(random);
            PayloadFormat<Object> format = codec.format(shape.type());
            for (int i = 0; i < 5; i++) {
                Object value = shape.values()
                        .get(i == 0 ? 0 : random.below(shape.values().size()));
                String description = "customization " + customization + ", " + value + " as " + shape.type();
                Optional<String> stored = encode(format, value);

                assertThat(stored).as(description).isEqualTo(encode(codec.format(shape.type()), value));
                boolean isUnchanged = stored.isPresent() && survives(format, value);
                assertThat(stored.isEmpty() || isUnchanged)
                        .as(description + " is stored silently as " + stored)
                        .isTrue();
                outcomes[stored.isEmpty() ? 0 : 1]++;
            }
        });
        assertThat(Arrays.stream(outcomes)).as("refused, unchanged").allMatch(count -> count >= 10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyReaderReceivesTheValueOrItsWriteIsRefusedAsByTheCodec(boolean isRemote) {
        RandomTrials.run(Integer.getInteger("sync.test.types", 100), random -> {
            JsonMapper.Builder mapper = JsonMapper.builder();
            CUSTOMIZATIONS.get(random.below(CUSTOMIZATIONS.size())).accept(mapper);
            Codec codec = JacksonCodec.using(mapper.build());
            Shape shape = shape(random);
            Topic<Object> topic = Topic.ofGeneric("state", shape.type());
            PayloadFormat<Object> reference = codec.format(shape.type());
            try (LocalSyncBackend store = LocalSyncBackend.create();
                    SimulatedConnection connection = new SimulatedConnection(store, Duration.ZERO);
                    SyncService writer = SyncService.builder(isRemote ? connection : store)
                            .codec(codec)
                            .build();
                    SyncService reader = SyncService.builder(isRemote ? connection : store)
                            .codec(codec)
                            .build()) {
                for (Object value : shape.values().stream()
                        .filter(Objects::nonNull)
                        .limit(5)
                        .toList()) {
                    if (encode(reference, value).isEmpty()) {
                        assertThatIllegalArgumentException().isThrownBy(() -> writer.send(topic, value));
                        continue;
                    }
                    writer.send(topic, value);
                    Object decoded = reference.decode(reference.encode(value));
                    assertThat(List.of(
                                    writer.optimisticUpdate(topic, same -> same).value(),
                                    writer.sync(topic).get(),
                                    reader.fetchLatest(topic).orElseThrow().value()))
                            .as("%s as %s", value, shape.type())
                            .allSatisfy(read -> assertThat(spelling(read)).isEqualTo(spelling(decoded)));
                }
            }
        });
    }

    private static Optional<String> encode(PayloadFormat<Object> format, @Nullable Object value) {
        try {
            return Optional.ofNullable(value).map(format::encode).map(Formats::text);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static boolean survives(PayloadFormat<Object> format, @Nullable Object value) {
        return value != null && spelling(format.decode(format.encode(value))).equals(spelling(value));
    }

    /** Treats an empty {@code Optional} as {@code null}, and the zone UTC as its offset. */
    private static String spelling(Object value) {
        return value.toString().replace("Optional.empty", "null").replace("Z[UTC]", "Z");
    }
}
