package io.distsync.codec;

import static io.distsync.codec.Formats.bytes;
import static io.distsync.codec.Formats.format;
import static io.distsync.codec.Formats.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.deser.std.StringDeserializer;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.databind.util.StdConverter;
import io.distsync.SyncService;
import io.distsync.backend.PayloadFormat;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.internal.codec.ExactFormat;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The codec refuses a property that the application seems to keep out of its JSON, although Jackson 3 writes it in clear. */
class ClearTextTest {

    static final class Cipher extends StdConverter<String, String> {
        @Override
        public String convert(String value) {
            return new StringBuilder(value).reverse().toString();
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    @JacksonAnnotationsInside
    @JsonSerialize(converter = Cipher.class)
    @JsonDeserialize(converter = Cipher.class)
    @interface Encrypted {}

    record Card(@Encrypted String number) {}

    record Wallet(List<Card> cards) {}

    record Session(
            @JsonIgnoreProperties(ignoreUnknown = true) Login login) {}

    @Encrypted
    record Secret(String text) {}

    static final class Split {
        private String pin = "secret";

        @JsonSerialize(converter = Cipher.class)
        public String getPin() {
            return pin;
        }

        @JsonDeserialize(converter = Cipher.class)
        public void setPin(String pin) {
            this.pin = pin;
        }
    }

    static final class Login {
        private transient String password = "secret";

        public String getPassword() {
            return password;
        }

        public void setPassword(String password) {
            this.password = password;
        }
    }

    static Stream<Arguments> exposed() {
        return Stream.of(
                Arguments.of(new Card("secret"), "'number'", "tools.jackson.databind.annotation"),
                Arguments.of(new Secret("secret"), "'text'", "tools.jackson.databind.annotation"),
                Arguments.of(new Split(), "'pin'", "tools.jackson.databind.annotation"),
                Arguments.of(new Session(new Login()), "'login.password'", "@JsonIgnore"),
                Arguments.of(new Login(), "'password'", "@JsonIgnore"));
    }

    @ParameterizedTest
    @MethodSource("exposed")
    void writeIsRefusedWithThePropertyAndTheRemedy(Object value, String property, String remedy) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Codec.json().format(value.getClass()).encode(value))
                .withMessageContainingAll(property, remedy)
                .withMessageNotContaining("secret");
    }

    @Test
    void laterValueIsRefusedToo() {
        PayloadFormat<Wallet> format = format(Wallet.class);
        format.encode(new Wallet(List.of()));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> format.encode(new Wallet(List.of(new Card("4111")))))
                .withMessageContaining("'cards[].number'");
    }

    @Test
    void storedValuesStillOpen() {
        record Order(Card card, int limit) {}

        assertThat(format(Order.class).decode(bytes("{'card':{'number':'4111'}}"), () -> new Order(new Card(""), 7)))
                .isEqualTo(new Order(new Card("4111"), 7));
        assertThat(format(Login.class).decode(bytes("{'password':'old'}")).getPassword())
                .isEqualTo("old");
    }

    /** Has the name of the annotations of JPA and Spring Data. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Transient {}

    static final class Decided {
        @Transient
        public String a = "a";

        @JsonIgnore
        public transient @Nullable String b;

        @JsonSerialize(converter = Cipher.class)
        public String c = "c";

        @JsonSerialize(using = ToStringSerializer.class)
        @JsonDeserialize(using = StringDeserializer.class)
        public String d = "d";

        @Encrypted
        @tools.jackson.databind.annotation.JsonSerialize
        public String e = "e";

        private transient String f = "f";

        @JsonProperty
        public String getF() {
            return f;
        }
    }

    @Test
    void otherAnnotationsAndConfirmedPropertiesAreStored() {
        assertThat(text(format(Decided.class).encode(new Decided())))
                .isEqualTo("{'a':'a','c':'c','d':'d','e':'e','f':'f'}");
    }

    @Test
    void cacheCopiesSuchAValueButKeepsItOutOfTheStore() {
        try (SyncService service = SyncService.local();
                SyncCaches caches = SyncCaches.using(service)) {
            SyncCache<String, Login> cache = caches.cache("logins", Login.class);
            cache.put("ada", new Login());

            Objects.requireNonNull(cache.get("ada", key -> new Login())).setPassword("changed");

            assertThat(Objects.requireNonNull(cache.get("ada", key -> new Login()))
                            .getPassword())
                    .isEqualTo("secret");
        }
        ExactFormat<Login> exact = ExactFormat.of(format(Login.class));
        exact.encode(new Login());
        assertThat(exact.clearText(new Login())).contains("'password'");
    }
}
