package io.distsync.codec;

import static io.distsync.codec.Formats.text;
import static io.distsync.codec.WebModules.codec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.distsync.LoggedEvents;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.codec.WebModules.Marked;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.DefaultTyping;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.NullSerializer;

/** Another node reads an accepted value unchanged. The order of the values is irrelevant. */
class WebModulesTest {

    private static final String PHONE = "13812345678";

    @RegisterExtension
    final LoggedEvents logged = new LoggedEvents();

    record Box<T>(@Marked @Nullable T content) {}

    record Quota(String name, @Nullable Integer limit) {}

    static class Bean {
        @Marked
        public @Nullable String content;

        Bean() {}

        Bean(@Nullable String content) {
            this.content = content;
        }
    }

    static Stream<Arguments> alterations() {
        JacksonModule mask = WebModules.writingMarked(WebModules::mask);
        return Stream.of(
                boxed(mask, null, PHONE),
                boxed(WebModules.maskingMarkedWriters(), "none", PHONE),
                boxed(WebModules.writingMarked(text -> text.toString().replace("&", "&amp;")), "a", "&"),
                boxed(WebModules.readingMarked(String::trim), "a", " a "),
                boxed(WebModules.readingTexts(String::trim), "a", " a "),
                boxed(WebModules.readingTexts(text -> text.isEmpty() ? null : text), "a", ""),
                boxed(WebModules.writingMarked(salary -> 0), 0, 5678),
                boxed(WebModules.writingMarked(flag -> false), false, true),
                boxed(WebModules.writingMarked(day -> LocalDate.EPOCH), null, LocalDate.of(1999, 1, 2)),
                boxed(
                        WebModules.writingMarked(time -> ((LocalDateTime) time).plusHours(8)),
                        null,
                        LocalDateTime.of(2020, 1, 2, 3, 4)),
                Arguments.of(mask, Bean.class, new Bean(null), new Bean(PHONE), "'content'"),
                Arguments.of(
                        WebModules.writingMarkedElements(WebModules::mask),
                        new GenericType(Box.class, new GenericType(List.class, String.class)),
                        new Box<>(List.of()),
                        new Box<>(List.of(PHONE)),
                        "'content[]'"),
                quota(WebModules.writingNullAs(Integer.class, 0)),
                quota(WebModules.module(
                        context -> context.overrideDefaultNullValueSerializer(WebModules.writing(none -> 0)))));
    }

    private static Arguments boxed(JacksonModule module, @Nullable Object intact, Object altered) {
        return Arguments.of(
                module,
                new GenericType(Box.class, altered.getClass()),
                new Box<>(intact),
                new Box<>(altered),
                "'content'");
    }

    private static Arguments quota(JacksonModule module) {
        return Arguments.of(module, Quota.class, new Quota("a", 5), new Quota("a", null), "'limit'");
    }

    @ParameterizedTest
    @MethodSource("alterations")
    void alteredValueIsRefusedWhetherItComesFirstOrLater(
            JacksonModule module, Type type, Object intact, Object altered, String path) {
        PayloadFormat<Object> later = codec(module).format(type);
        later.encode(intact);
        later.encode(intact);

        for (PayloadFormat<Object> format : List.of(later, codec(module).format(type))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> format.encode(altered))
                    .withMessageContainingAll(path, "Codec bean")
                    .withMessageNotContaining("5678");
        }
    }

    @Test
    void roundingAndChosenOmissionsPass() {
        record Offer(
                @Marked BigDecimal price,
                @JsonFormat(pattern = "yyyy-MM-dd HH:mm") LocalDateTime time,
                @JsonIgnore String secret,
                Optional<String> note) {}
        PayloadFormat<Offer> format = codec(
                        WebModules.writingMarked(price -> ((BigDecimal) price).setScale(2, RoundingMode.HALF_UP)))
                .format(Offer.class);

        Offer offer =
                new Offer(new BigDecimal("1.005"), LocalDateTime.of(2020, 1, 2, 3, 4, 5), "secret", Optional.empty());

        assertThat(text(format.encode(offer))).contains("1.01");
    }

    @Test
    void annotatedSerializerThatWritesNullIsRefused() {
        record Hidden(
                @JsonSerialize(using = NullSerializer.class) String token) {}

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Formats.format(Hidden.class).encode(new Hidden("secret")))
                .withMessageContaining("'token'");
    }

    @Test
    void valueThatCannotBeReadBackIsRefusedWhetherItComesFirstOrLater() {
        PayloadFormat<Box<Integer>> format =
                codec(WebModules.writingMarked(number -> "***")).format(new GenericType(Box.class, Integer.class));

        for (int i = 0; i < 2; i++) {
            format.encode(new Box<>(null));
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> format.encode(new Box<>(5)))
                    .withMessageContaining("cannot be read back");
        }
    }

    @Test
    void requiredPropertyThatItsInclusionOmitsIsWritten() {
        @JsonInclude(JsonInclude.Include.NON_NULL)
        record Required(
                @JsonProperty(required = true) @Nullable String name) {}
        PayloadFormat<Required> format = Formats.format(Required.class);
        format.encode(new Required("a"));

        assertThat(format.decode(format.encode(new Required(null)))).isEqualTo(new Required(null));
    }

    static final class Subclass extends Bean {
        public int more = 1;
    }

    @Test
    void moduleDoesNotExcuseALostSubclass() {
        record Holder(Bean bean) {}
        PayloadFormat<Holder> format = codec(WebModules.skippingNull()).format(Holder.class);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> format.encode(new Holder(new Subclass())))
                .withMessageContaining("@JsonSubTypes");
    }

    record WriteOnly(
            @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
            String password) {}

    record ReadOnly(
            @JsonProperty(access = JsonProperty.Access.READ_ONLY)
            String author) {}

    static final class MaskingGetter {
        private String phone = "";

        public String getPhone() {
            return String.valueOf(WebModules.mask(phone));
        }

        public void setPhone(String phone) {
            this.phone = phone;
        }
    }

    @Test
    void deserializerOfTextsExcusesOnlyItsOwnChanges() {
        MaskingGetter masking = new MaskingGetter();
        masking.setPhone(PHONE);
        Codec codec = codec(WebModules.readingTexts(String::trim));

        for (Object lossy : List.of(new WriteOnly("secret"), new ReadOnly("ann"), masking)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codec.format(lossy.getClass()).encode(lossy));
        }
    }

    @Test
    void omittedPropertyThatReadersFillInIsRefused() {
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SyncService node = SyncService.builder(store)
                        .codec(codec(WebModules.skippingNull()))
                        .build()) {
            Topic<Quota> topic = Topic.of("quota", Quota.class).withInitial(() -> new Quota("a", 100));
            node.send(topic, new Quota("a", 5));
            node.send(topic.withName("unlimited").withInitial(() -> new Quota("a", null)), new Quota("a", null));

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> node.send(topic, new Quota("a", null)))
                    .withMessageContainingAll("'limit'", "initial value");
        }
    }

    @Test
    void readOnlyValueKeepsItsStoredClassNames() {
        record Cart(List<String> items) {}
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SyncService node =
                        SyncService.builder(store).codec(withDefaultTyping()).build()) {
            SyncMap<Cart> carts = node.map(Topic.of("carts", Cart.class));
            carts.put("first", new Cart(new ArrayList<>()));

            carts.put("second", carts.sync("first").get());

            assertThat(carts.get("second").orElseThrow().value().items()).isInstanceOf(ArrayList.class);
        }
    }

    record Counted(String name, List<Long> ids, Thread.State state) {
        static final AtomicInteger CREATED = new AtomicInteger();

        Counted {
            CREATED.incrementAndGet();
        }
    }

    @Test
    void modulesThatLeaveARecordAloneKeepItsShortcut() {
        PayloadFormat<Counted> format = codec(
                        WebModules.maskingMarkedWriters(),
                        WebModules.readingMarked(String::trim),
                        new SimpleModule().addSerializer(Bean.class, WebModules.writing(bean -> "bean")))
                .format(Counted.class);
        Counted value = new Counted("a", List.of(1L), Thread.State.NEW);
        Counted.CREATED.set(0);

        format.encode(value);
        format.encode(value);

        assertThat(Counted.CREATED).hasValue(1);
    }

    @Test
    void defaultTypingOfAModuleKeepsItsFormAndIsReportedOnce() {
        record Cart(@Nullable List<String> items) {}
        Codec codec = withDefaultTyping();
        PayloadFormat<Cart> format = codec.format(Cart.class);

        assertThat(text(format.encode(new Cart(new ArrayList<>())))).contains("java.util.ArrayList");
        assertThatIllegalArgumentException().isThrownBy(() -> format.encode(new Cart(List.of("tea"))));
        codec.format(Quota.class).encode(new Quota("a", 1));

        assertThat(logged.of("sync.type.class_names_stored"))
                .singleElement()
                .asString()
                .contains("default typing", "Spring Security", "Codec", "until they are rewritten");
    }

    private static Codec withDefaultTyping() {
        return codec(WebModules.configuring(mapper -> mapper.activateDefaultTyping(
                BasicPolymorphicTypeValidator.builder()
                        .allowIfSubType(ArrayList.class)
                        .build(),
                DefaultTyping.NON_FINAL,
                JsonTypeInfo.As.PROPERTY)));
    }
}
