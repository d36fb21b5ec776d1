package io.distsync.codec;

import static io.distsync.codec.Formats.bytes;
import static io.distsync.codec.Formats.format;
import static io.distsync.codec.Formats.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonKey;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.distsync.LoggedEvents;
import io.distsync.backend.PayloadFormat;
import io.distsync.codec.WebModules.Marked;
import io.distsync.error.UndecodableStateException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/** A stored constant is read as itself or not at all. */
class EnumTest {

    @RegisterExtension
    final LoggedEvents logged = new LoggedEvents();

    enum Coded {
        ACTIVE,
        LOCKED;

        @JsonValue
        String code() {
            return this == ACTIVE ? "1" : "2";
        }
    }

    enum Annotated {
        @JsonProperty("1")
        ACTIVE,

        @JsonProperty("2")
        LOCKED
    }

    enum Labelled {
        @JsonAlias("Open")
        ACTIVE,
        LOCKED;

        @Override
        public String toString() {
            return this == ACTIVE ? "In use" : "Closed";
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Coded.class, Annotated.class, Labelled.class, Thread.State.class})
    void unknownCodeIsNoPosition(Class<?> type) {
        assertThatExceptionOfType(UndecodableStateException.class)
                .isThrownBy(() -> format(type).decode(bytes("'0'")));
    }

    @Test
    void codeThatBecameANumberIsNoPosition() {
        assertThat(format(Coded.class).decode(bytes("1"))).isEqualTo(Coded.ACTIVE);
        assertThatExceptionOfType(UndecodableStateException.class)
                .isThrownBy(() -> format(Coded.class).decode(bytes("0")));
    }

    @Test
    void positionsThatTheApplicationWritesAreRead() {
        record Row(
                @JsonFormat(shape = JsonFormat.Shape.NUMBER) Labelled number,
                @Marked Labelled text) {}
        Codec codec = WebModules.codec(WebModules.writingMarked(constant -> constant == Labelled.ACTIVE ? "0" : "1"));

        assertThat(codec.format(Row.class).decode(bytes("{'number':1,'text':'1'}")))
                .isEqualTo(new Row(Labelled.LOCKED, Labelled.LOCKED));
    }

    @Test
    void applicationsMapperKeepsItsSettings() {
        JsonMapper mapper = JsonMapper.builder().build();
        JacksonCodec.using(mapper).format(Labelled.class).encode(Labelled.ACTIVE);

        assertThat(mapper.readValue("\"1\"", Labelled.class)).isEqualTo(Labelled.LOCKED);
    }

    @Test
    void nameIsReadAfterTheEnumHasGainedAText() {
        record Account(Labelled status, Map<Labelled, Coded> history) {}

        assertThat(Formats.update(Account.class, "{'status':'LOCKED','history':{'ACTIVE':'LOCKED'},'new':1}", it -> it))
                .isEqualTo("{'status':'Closed','history':{'In use':'2'},'new':1}");
        assertThat(logged.of("sync.type.enum_text_changed"))
                .singleElement()
                .asString()
                .contains("EnumTest$", "@JsonProperty");
    }

    @Test
    void namesThatTheMappersSettingsHaveWrittenAreNotReported() {
        JsonMapper mapper = JsonMapper.builder()
                .disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING, EnumFeature.READ_ENUMS_USING_TO_STRING)
                .build();
        PayloadFormat<Labelled> format = JacksonCodec.using(mapper).format(Labelled.class);

        assertThat(format.decode(mapper.writeValueAsBytes(Labelled.LOCKED))).isEqualTo(Labelled.LOCKED);
        assertThat(logged.of("sync.type.enum_text_changed")).isEmpty();
    }

    @Test
    void rewordedTextIsReadThroughItsAlias() {
        assertThat(format(Labelled.class).decode(bytes("'Open'"))).isEqualTo(Labelled.ACTIVE);
    }

    @Test
    void nameThatEarlierReleasesCannotReadIsNotWritten() {
        record Row(@Marked Labelled status) {}
        PayloadFormat<Row> format = WebModules.codec(WebModules.writingMarked(constant -> ((Enum<?>) constant).name()))
                .format(Row.class);

        assertThatIllegalArgumentException().isThrownBy(() -> format.encode(new Row(Labelled.ACTIVE)));
    }

    enum Keyed {
        FIRST,
        SECOND;

        @JsonKey
        String key() {
            return "key " + name();
        }
    }

    @Test
    void keyThatCannotBeReadBackIsRefusedAfterAnEmptyMap() {
        record Counts(Map<Keyed, Integer> counts) {}
        PayloadFormat<Counts> format = format(Counts.class);
        assertThat(text(format.encode(new Counts(Map.of())))).isEqualTo("{'counts':{}}");

        assertThatIllegalArgumentException().isThrownBy(() -> format.encode(new Counts(Map.of(Keyed.FIRST, 1))));
    }
}
