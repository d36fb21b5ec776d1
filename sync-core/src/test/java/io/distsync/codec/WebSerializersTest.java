package io.distsync.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import io.distsync.LoggedEvents;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.RejectedException;
import io.distsync.internal.backend.SimulatedConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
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

    private static final String ALTERED = "sync.type.text_altered";
    private static final String PHONE = "13800000000";

    @RegisterExtension
    final LoggedEvents logged = new LoggedEvents();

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
                Arguments.of(new Card(PHONE), "'phone'"));
    }

    @ParameterizedTest
    @MethodSource("masked")
    void maskedTextIsStoredAsBeforeAndReportedOnce(Object value, String path) {
        PayloadFormat<Object> format = Codec.json().format(value.getClass());

        assertThat(format.encode(value))
                .isEqualTo(format.encode(value))
                .asString(StandardCharsets.UTF_8)
                .contains("****");

        assertThat(logged.of(ALTERED)).singleElement().asString().contains(path).doesNotContain("138");
    }

    @Test
    void conversionsThatKeepEachTextAreNotReported() {
        Codec.json()
                .format(Order.class)
                .encode(new Order(1, LocalDateTime.of(2020, 1, 2, 3, 4, 5), "secret", new User("none")));

        assertThat(logged.of(ALTERED)).isEmpty();
    }

    @Test
    void untypedLongThatBecomesTextIsReported() {
        record Attributes(Map<String, Long> typed, Map<String, Object> untyped) {}
        PayloadFormat<Attributes> format = JacksonCodec.using(longsAsText()).format(Attributes.class);

        format.encode(new Attributes(Map.of("id", 5L), Map.of("count", 5)));
        assertThat(logged.of(ALTERED)).isEmpty();

        format.encode(new Attributes(Map.of(), Map.of("id", 5L)));
        assertThat(logged.of(ALTERED)).singleElement().asString().contains("'untyped", "Long", "String");
    }

    @Test
    void additionToALongThatWasWrittenAsTextNamesTheCause() {

        try (LocalSyncBackend store = LocalSyncBackend.create();
                SyncBackend remote = new SimulatedConnection(store, Duration.ZERO);
                SyncService node = SyncService.builder(remote)
                        .codec(JacksonCodec.using(longsAsText()))
                        .build()) {
            SyncMap<Long> stock = node.map(Topic.of("stock", Long.class));
            stock.put("tea", 5L);

            assertThatThrownBy(() -> stock.commit(commit -> commit.add("tea", 1)))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContainingAll("'tea'", "longs as text", "update(key");
            assertThat(stock.update("tea", count -> count + 1).value()).isEqualTo(6);
        }
    }

    private static JsonMapper longsAsText() {
        return JsonMapper.builder()
                .addModule(new SimpleModule().addSerializer(Long.class, ToStringSerializer.instance))
                .build();
    }
}
