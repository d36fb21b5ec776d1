package io.distsync.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.distsync.backend.PayloadFormat;
import org.junit.jupiter.api.Test;

/** Tests where a decoded object takes its missing properties from, and the message for a class that has no creator. */
class ObjectCreationTest {

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    sealed interface Plan {}

    record Free(String name, int limit) implements Plan {}

    record Paid(String name, int limit) implements Plan {}

    record Account(Plan plan) {}

    static final class Built {

        private final String name;

        Built(String name, int unused) {
            this.name = name;
        }

        public String getName() {
            return name;
        }
    }

    @Test
    void missingPropertyComesOnlyFromAnObjectOfTheSameClass() {
        PayloadFormat<Account> format = Codec.json().format(Account.class);
        byte[] stored = "{\"plan\":{\"@type\":\"Paid\",\"name\":\"gold\"}}".getBytes(UTF_8);

        assertThat(format.decode(stored, () -> new Account(new Free("", 3))).plan())
                .isEqualTo(new Paid("gold", 0));
        assertThat(format.decode(stored, () -> new Account(new Paid("", 3))).plan())
                .isEqualTo(new Paid("gold", 3));
    }

    @Test
    void subtypeAtTheRootTakesNothingFromAnotherSubtype() {
        PayloadFormat<Plan> format = Codec.json().format(Plan.class);
        byte[] stored = "{\"@type\":\"Paid\",\"name\":\"gold\"}".getBytes(UTF_8);

        assertThat(format.decode(stored, () -> new Free("", 3))).isEqualTo(new Paid("gold", 0));
    }

    @Test
    void classWithoutCreatorNamesTheRemedies() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Codec.json().format(Built.class).encode(new Built("a", 1)))
                .withMessageContainingAll(
                        "cannot create a " + Built.class.getName(), "@Jacksonized", "jackson-module-kotlin");
    }
}
