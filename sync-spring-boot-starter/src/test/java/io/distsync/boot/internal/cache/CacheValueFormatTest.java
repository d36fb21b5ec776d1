package io.distsync.boot.internal.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.distsync.error.UndecodableStateException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.core.ResolvableType;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Sort;
import org.springframework.util.LinkedCaseInsensitiveMap;

class CacheValueFormatTest {

    private final CacheValueFormat writer = new CacheValueFormat(new TrustedClasses(List.of(), null));

    @Test
    void valuesKeepTheirTypes() {
        for (Object value : List.<Object>of(
                "text\ud800",
                1,
                1L,
                (short) 1,
                'c',
                0.1f,
                Double.NaN,
                new BigDecimal("1.50"),
                new UUID(1, 2),
                Locale.CANADA_FRENCH,
                ZonedDateTime.parse("2020-01-01T00:00+01:00[Europe/Paris]"),
                ZoneId.of("Asia/Tokyo"),
                java.sql.Timestamp.from(Instant.ofEpochSecond(1, 2)),
                DayOfWeek.MONDAY,
                new byte[] {1},
                new long[][] {{1}, {}},
                new Item[] {new Item(1, "a")},
                Optional.empty(),
                Optional.of(new Item(1, "a")),
                new Box<>(List.of(new Item(1, "a"), new Item(2, "b"))),
                new Box<>(Map.of(1L, Set.of(2L), new Item(1, "a"), Arrays.asList(1, null))),
                new TreeMap<>(Map.of(1, 2)),
                new ArrayList<>(List.of(1L)),
                new Days(EnumSet.of(DayOfWeek.FRIDAY)),
                new PageImpl<>(List.of(new Item(1, "a")), PageRequest.of(2, 1, Sort.by("name")), 9))) {
            assertThat(writer.decode(writer.encode(value))).isEqualTo(value).hasSameClassAs(value);
        }
    }

    @Test
    void storedFormIsStable() {
        assertThat(writer.encode(List.of(new Item(7, "tea"), new Item(8, "milk"))))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("['LIST',[['%s','int id','java.lang.String name'],7,'tea'],[0,8,'milk']]"
                        .formatted(Item.class.getName())
                        .replace('\'', '"'));
    }

    @Test
    void plainObjectsKeepHiddenFieldsAndCycles() {
        Account account = new Account("secret");
        account.friends.add(account);

        Account copy = (Account) writer.decode(writer.encode(account));

        assertThat(copy.password).isEqualTo("secret");
        assertThat(copy.friends.contains(copy)).isTrue();
        assertThat(copy.friends).singleElement().isSameAs(copy);
    }

    @Test
    void untrustedNameNeverReachesTheClassLoader() {
        List<String> requested = new ArrayList<>();
        ClassLoader loader = new ClassLoader(getClass().getClassLoader()) {
            @Override
            public Class<?> loadClass(String name) throws ClassNotFoundException {
                requested.add(name);
                return super.loadClass(name);
            }
        };
        byte[] stored = writer.encode(new Item(1, "a"));

        assertThatThrownBy(() -> new CacheValueFormat(new TrustedClasses(List.of("io.dist"), loader)).decode(stored))
                .isInstanceOf(UndecodableStateException.class)
                .hasMessageContaining("sync.cache.trusted-packages");
        assertThat(requested).isEmpty();
        assertThat(new CacheValueFormat(new TrustedClasses(List.of("io.distsync"), loader)).decode(stored))
                .isEqualTo(new Item(1, "a"));
    }

    @Test
    void declaredTypeTrustsItsArgumentsAndFields() {
        TrustedClasses trusted = new TrustedClasses(List.of(), null);
        trusted.trust(ResolvableType.forClassWithGenerics(Box.class, Days.class).getType());
        Object value = new Box<>(new Days(Set.of(DayOfWeek.MONDAY)));

        assertThat(new CacheValueFormat(trusted).decode(writer.encode(value))).isEqualTo(value);
    }

    @Test
    void damagedValuesAndOtherVersionsOfAClassAreUndecodable() {
        String item = new String(writer.encode(new Item(1, "a")), StandardCharsets.UTF_8);
        for (String stored : List.of(
                "",
                "null",
                "{}",
                "[]",
                "[5]",
                "[\"ref\",0]",
                "[\"MAP\",1]",
                "[".repeat(10_000),
                item.replace("name", "title"),
                item.replace("\"a\"", "2"))) {
            assertThatThrownBy(() -> writer.decode(stored.getBytes(StandardCharsets.UTF_8)))
                    .isInstanceOf(UndecodableStateException.class);
        }
    }

    @Test
    void valuesThatACopyWouldChangeAreRejected() {
        Box<List<Object>> cycle = new Box<>(new ArrayList<>());
        cycle.content().add(cycle);
        for (Object value : List.of(
                Thread.currentThread(),
                new TreeSet<>(String.CASE_INSENSITIVE_ORDER),
                EnumSet.of(DayOfWeek.MONDAY),
                SimpleKey.EMPTY,
                new Row(new LinkedCaseInsensitiveMap<>()),
                cycle)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> writer.encode(value))
                    .withMessageContaining(value.getClass().getName());
        }
    }

    @Test
    void changedTypeArgumentOfAFieldIsUndecodable() {
        String stored = new String(writer.encode(new Days(Set.of())), StandardCharsets.UTF_8);
        byte[] older = stored.replace("java.time.DayOfWeek", "java.lang.String").getBytes(StandardCharsets.UTF_8);

        assertThatThrownBy(() -> writer.decode(older)).hasMessageContaining("another version");
    }

    record Row(Map<String, Object> columns) {}

    record Item(int id, String name) {}

    record Box<T>(T content) {}

    record Days(Set<DayOfWeek> days) {}

    static final class Account {
        private final Set<Account> friends = new HashSet<>();

        @JsonIgnore
        private final String password;

        Account(String password) {
            this.password = password;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Account account && password.equals(account.password);
        }

        @Override
        public int hashCode() {
            return password.hashCode();
        }
    }
}
