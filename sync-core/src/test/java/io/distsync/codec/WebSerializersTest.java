package io.distsync.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.internal.backend.SimulatedConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

/** Tests mappers that an application has set up for its web API. */
class WebSerializersTest {

    private static final String PHONE = "13800000000";

    static final class Mask extends ValueSerializer<String> {
        @Override
        public void serialize(String value, JsonGenerator json, SerializationContext context) {
            json.writeString(value.replaceAll("(\\d{3})\\d{4}(\\d{4})", "$1****$2"));
        }
    }

    static final class MaskingCard extends ValueSerializer<Card> {
        @Override
        public void serialize(Card card, JsonGenerator json, SerializationContext context) {
            json.writeStartObject().writeStringProperty("phone", "****").writeEndObject();
        }
    }

    record User(@JsonSerialize(using = Mask.class) String phone) {}

    record Team(List<User> members) {}

    record Owner(@JsonIgnoreProperties("orders") User user) {}

    record Single(
            @JsonFormat(with = JsonFormat.Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
            List<User> users) {}

    record Contacts(
            @JsonSerialize(contentUsing = Mask.class) List<String> phones) {}

    @JsonSerialize(using = MaskingCard.class)
    record Card(String phone) {}

    record Order(
            @JsonSerialize(using = ToStringSerializer.class) long id,
            @JsonFormat(pattern = "yyyy-MM-dd HH:mm") LocalDateTime time,
            @JsonIgnore String secret,
            User user) {}

    static Stream<Arguments> masked() {
        return Stream.of(
                Arguments.of(new User(PHONE), "'phone'"),
                Arguments.of(new Team(List.of(new User(""), new User(PHONE))), "'members[].phone'"),
                Arguments.of(new Contacts(List.of(PHONE)), "'phones[]'"),
                Arguments.of(new Owner(new User(PHONE)), "'user.phone'"),
                Arguments.of(new Single(List.of(new User(PHONE))), "'users[].phone'"),
                Arguments.of(new Card(PHONE), "'phone'"));
    }

    @ParameterizedTest
    @MethodSource("masked")
    void maskedTextIsRefused(Object value, String path) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Codec.json().format(value.getClass()).encode(value))
                .withMessageContainingAll(path, "Codec bean")
                .withMessageNotContaining("138");
    }

    @Test
    void conversionsThatKeepEachTextPass() {
        Order order = new Order(1, LocalDateTime.of(2020, 1, 2, 3, 4, 5), "secret", new User("none"));

        assertThat(Codec.json().format(Order.class).encode(order))
                .asString(StandardCharsets.UTF_8)
                .contains("03:04");
    }

    @Test
    void untypedLongThatBecomesTextIsRefused() {
        record Attributes(Map<String, Long> typed, Map<String, Object> untyped) {}
        PayloadFormat<Attributes> format = JacksonCodec.using(longsAsText()).format(Attributes.class);

        format.encode(new Attributes(Map.of("id", 5L), Map.of("count", 5)));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> format.encode(new Attributes(Map.of(), Map.of("id", 5L))))
                .withMessageContainingAll("'untyped", "Long", "String");
    }

    @Test
    void additionToALongThatWasWrittenAsText() {
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SyncBackend remote = new SimulatedConnection(store, Duration.ZERO);
                SyncService node = SyncService.builder(remote)
                        .codec(JacksonCodec.using(longsAsText()))
                        .build()) {
            SyncMap<Long> stock = node.map(Topic.of("stock", Long.class));
            stock.put("tea", 5L);

            stock.commit(commit -> commit.add("tea", 1));

            assertThat(stock.update("tea", count -> count + 1).value()).isEqualTo(7);
        }
    }

    private static JsonMapper longsAsText() {
        return JsonMapper.builder()
                .addModule(new SimpleModule().addSerializer(Long.class, ToStringSerializer.instance))
                .build();
    }
}
