package io.distsync.codec;

import static io.distsync.codec.Formats.bytes;
import static io.distsync.codec.Formats.format;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonValue;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.local.LocalSyncBackend;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/** Tests that an initial value which Jackson cannot write still supplies the missing properties that it has. */
class UnwritableInitialValueTest {

    record Room(@Nullable Integer seats, int floor) {
        public int getFree() {
            return Objects.requireNonNull(seats) - 1;
        }
    }

    record Hotel(String name, Room suite) {}

    @Test
    void computedGetterThrows() {
        assertThat(format(Room.class).decode(bytes("{'seats':4}"), () -> new Room(null, 3)))
                .isEqualTo(new Room(4, 3));
    }

    @Test
    void missingObjectHasAGetterThatThrows() {
        assertThat(format(Hotel.class).decode(bytes("{'name':'Ritz'}"), () -> new Hotel("", new Room(null, 3))))
                .isEqualTo(new Hotel("Ritz", new Room(null, 3)));
    }

    record Code(@Nullable String text) {
        @JsonValue
        String trimmed() {
            return Objects.requireNonNull(text).trim();
        }
    }

    record Order(Code code, @Nullable List<String> tags, int limit) {
        @Override
        public List<String> tags() {
            return List.copyOf(Objects.requireNonNull(tags));
        }
    }

    @Test
    void storedPropertiesCannotBeWritten() {
        Order read = format(Order.class).decode(bytes("{'code':'a'}"), () -> new Order(new Code(null), null, 7));

        assertThat(read).isEqualTo(new Order(new Code("a"), null, 7));
    }

    record Folder(String name, int quota, List<Folder> links) {}

    @Test
    void initialValueHasACycle() {
        Folder root = new Folder("", 7, new ArrayList<>());
        root.links().add(root);

        assertThat(format(Folder.class).decode(bytes("{'name':'a','links':[]}"), () -> root))
                .isEqualTo(new Folder("a", 7, List.of()));
    }

    record Session(String user, @JsonIgnore @Nullable String token) {}

    @Test
    void propertyThatIsNeverWrittenNeedsNoInitialValue() {
        Session read = format(Session.class).decode(bytes("{'user':'ada'}"), () -> {
            throw new AssertionError("the initial value was created");
        });

        assertThat(read).isEqualTo(new Session("ada", null));
    }

    record Note(String text, @Nullable String author) {}

    @Test
    void writeIsRefusedIfReadersWouldFailOnTheInitialValue() {
        SimpleModule omitsAuthor = new SimpleModule().setSerializerModifier(new OmittingNull());
        Topic<Note> topic = Topic.of("notes", Note.class).withInitial(() -> {
            throw new IllegalStateException("no default");
        });
        try (LocalSyncBackend backend = LocalSyncBackend.create();
                SyncService service = SyncService.builder(backend)
                        .codec(JacksonCodec.using(
                                JsonMapper.builder().addModule(omitsAuthor).build()))
                        .build()) {
            SyncMap<Note> notes = service.map(topic);
            notes.put("signed", new Note("a", "ada"));

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> notes.put("anonymous", new Note("a", null)))
                    .withMessageContainingAll("cannot be read back", "IllegalStateException");
            assertThat(notes.get("anonymous")).isEmpty();
        }
    }

    static final class OmittingNull extends ValueSerializerModifier {
        private static final long serialVersionUID = 1L;

        @Override
        public List<BeanPropertyWriter> changeProperties(
                SerializationConfig config, BeanDescription.Supplier description, List<BeanPropertyWriter> writers) {
            writers.replaceAll(writer -> new BeanPropertyWriter(writer) {
                @Override
                public void serializeAsProperty(Object bean, JsonGenerator generator, SerializationContext context)
                        throws Exception {
                    if (get(bean) != null) {
                        super.serializeAsProperty(bean, generator, context);
                    }
                }
            });
            return writers;
        }
    }
}
