package io.distsync.codec;

import static io.distsync.codec.Formats.bytes;
import static io.distsync.codec.Formats.format;
import static io.distsync.codec.Formats.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.backend.PayloadFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.annotation.JsonPOJOBuilder;
import tools.jackson.databind.annotation.JsonSerialize;

/** Tests the fields such as {@code isTaken}, which Jackson writes as {@code taken}. The classes have the shapes of Lombok. */
class FlagsTest {

    public static class Seat {
        private final int row;
        private final boolean isTaken;

        public Seat(int row, boolean isTaken) {
            this.row = row;
            this.isTaken = isTaken;
        }

        public int getRow() {
            return row;
        }

        public boolean isTaken() {
            return isTaken;
        }
    }

    @Test
    void parameterReadsTheNameOfItsGetter() {
        PayloadFormat<Seat> format = format(Seat.class);

        assertThat(text(format.encode(new Seat(1, false)))).isEqualTo("{'row':1,'taken':false}");
        assertThat(text(format.encode(new Seat(1, true)))).isEqualTo("{'row':1,'taken':true}");
        assertThat(format.decode(bytes("{'row':1,'taken':true}")).isTaken()).isTrue();
    }

    @Test
    void parameterAlsoReadsItsOwnName() {
        assertThat(format(Seat.class).decode(bytes("{'row':1,'isTaken':true}")).isTaken())
                .isTrue();
    }

    @Test
    void onlyAMissingFlagComesFromTheInitialValue() {
        PayloadFormat<Seat> format = format(Seat.class);

        assertThat(format.decode(bytes("{'row':1}"), () -> new Seat(0, true)).isTaken())
                .isTrue();
        assertThat(format.decode(bytes("{'row':1,'taken':false}"), () -> new Seat(0, true))
                        .isTaken())
                .isFalse();
    }

    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    @JsonDeserialize(builder = Door.Builder.class)
    public static final class Door {
        private final boolean isWideOpen;

        private Door(boolean isWideOpen) {
            this.isWideOpen = isWideOpen;
        }

        public boolean isWideOpen() {
            return isWideOpen;
        }

        @JsonPOJOBuilder(withPrefix = "")
        public static final class Builder {
            private boolean isWideOpen;

            public Builder isWideOpen(boolean value) {
                isWideOpen = value;
                return this;
            }

            public Door build() {
                return new Door(isWideOpen);
            }
        }
    }

    @Test
    void builderReadsTheNameOfTheGetter() {
        PayloadFormat<Door> format = format(Door.class);

        assertThat(text(format.encode(new Door(true)))).isEqualTo("{'wide_open':true}");
        assertThat(format.decode(bytes("{'wide_open':true}")).isWideOpen()).isTrue();
    }

    public static final class Consent {
        private boolean isGiven;

        public Consent(boolean isGiven, String unused) {
            this.isGiven = isGiven;
        }

        @JsonSerialize(using = YesWriter.class)
        public boolean isGiven() {
            return isGiven;
        }

        @JsonDeserialize(using = YesReader.class)
        public void setGiven(boolean given) {
            isGiven = given;
        }
    }

    static final class YesWriter extends ValueSerializer<Boolean> {
        @Override
        public void serialize(Boolean value, JsonGenerator generator, SerializationContext context) {
            generator.writeString(value ? "Y" : "N");
        }
    }

    static final class YesReader extends ValueDeserializer<Boolean> {
        @Override
        public Boolean deserialize(JsonParser parser, DeserializationContext context) {
            return parser.getString().equals("Y");
        }
    }

    @Test
    void annotatedSetterKeepsItsProperty() {
        PayloadFormat<Consent> format = format(Consent.class);

        assertThat(text(format.encode(new Consent(true, "")))).isEqualTo("{'given':'Y'}");
        assertThat(format.decode(bytes("{'given':'Y'}")).isGiven()).isTrue();
    }

    record Shop(boolean isOpen, String open) {}

    @Test
    void twoPropertiesWithBothSpellingsStayApart() {
        assertThat(format(Shop.class).decode(bytes("{'isOpen':true,'open':'9 to 5'}")))
                .isEqualTo(new Shop(true, "9 to 5"));
    }

    public static final class Ticket {
        private boolean isUsed;

        public boolean isUsed() {
            return isUsed;
        }
    }

    @Test
    void flagThatNothingReadsIsRefusedWithBothSpellings() {
        Ticket ticket = new Ticket();
        ticket.isUsed = true;

        assertThatIllegalArgumentException()
                .isThrownBy(() -> format(Ticket.class).encode(ticket))
                .withMessageContainingAll("'isUsed'", "written as 'used'", "@JsonProperty(\"used\")");
    }

    public static final class Kiosk {
        private boolean isOpen;
        private transient String sign = "";

        public Kiosk(int number, boolean isOpen) {
            this.isOpen = isOpen;
        }

        public boolean isOpen() {
            return isOpen;
        }

        public void setOpen(boolean open) {
            isOpen = open;
            sign = open ? "open" : "closed";
        }
    }

    @Test
    void setterReceivesTheFlagToo() {
        assertThat(format(Kiosk.class).decode(bytes("{'number':1,'open':true}")).sign)
                .isEqualTo("open");
    }

    public static final class Account {
        private final String role;
        private final boolean isAdmin;

        public Account(String role, boolean isAdmin) {
            this.role = role;
            this.isAdmin = isAdmin;
        }

        public String getRole() {
            return role;
        }

        public boolean isAdmin() {
            return isAdmin || role.equals("root");
        }
    }

    @Test
    void getterThatCalculatesTheFlagIsNamedAsTheCause() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> format(Account.class).encode(new Account("root", false)))
                .withMessageContainingAll("'isAdmin'", "Let each getter return its field")
                .withMessageNotContaining("not read");
    }

    record Hall(List<Seat> seats) {}

    @Test
    void flagTellsElementsApart() {
        String stored = "{'seats':[{'row':1,'taken':false,'x':1},{'row':1,'taken':true,'x':2}]}";

        assertThat(Formats.update(
                        Hall.class, stored, hall -> new Hall(hall.seats().subList(1, 2))))
                .isEqualTo("{'seats':[{'row':1,'taken':true,'x':2}]}");
    }
}
