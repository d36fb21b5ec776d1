package io.distsync.cache;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Value;
import io.distsync.cache.SampleKeys.Account;
import io.distsync.cache.SampleKeys.AccountProxy;
import io.distsync.cache.SampleKeys.Email;
import io.distsync.cache.SampleKeys.Entity;
import io.distsync.cache.SampleKeys.Hiding;
import io.distsync.cache.SampleKeys.Lenient;
import io.distsync.cache.SampleKeys.NamedList;
import io.distsync.cache.SampleKeys.Normalizing;
import io.distsync.cache.SampleKeys.Pair;
import io.distsync.cache.SampleKeys.Plain;
import io.distsync.cache.SampleKeys.Remembering;
import io.distsync.cache.SampleKeys.Request;
import io.distsync.cache.SampleKeys.Tenant;
import io.distsync.cache.SampleKeys.Weekday;
import io.distsync.cache.internal.key.KeyId;
import io.distsync.cache.internal.key.KeyIds;
import io.distsync.testsupport.ReleasedJars;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.testsupport.tier.SlowTest;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the ids of generated keys with their {@code equals}, and with the ids of release 7b9415ca. */
@SlowTest
class KeyEqualityTest {

    /** Keys whose ids have always agreed with equals. */
    private static final List<Function<RandomValues, Object>> RELEASED = List.of(
            KeyEqualityTest::name,
            KeyEqualityTest::number,
            random -> LocalDate.ofEpochDay(number(random)),
            random -> DayOfWeek.of(1 + number(random)),
            random -> new Remembering(name(random)),
            random -> new Account(number(random)),
            random -> URI.create(random.of("https://Ann@a.example:8443/A%2F?B#C", "mailto:Ann@A", "/a", "s://c_D/")),
            random -> new Tenant(name(random)).new Country(number(random)));

    /** Keys with fields that equals ignores. */
    private static final List<Function<RandomValues, Object>> REDUCED = List.of(
            random -> new Entity(number(random), random.orNull(() -> name(random))),
            random -> new Request(number(random), name(random)),
            KeyEqualityTest::timestamp,
            KeyEqualityTest::struct);

    /** Keys that no id can represent. */
    private static final List<Function<RandomValues, Object>> INEXACT = List.of(
            random -> new Tenant(name(random)).new Row(number(random)),
            random -> SampleKeys.capturing(name(random), number(random)),
            random -> new Hiding(name(random), number(random)),
            random -> new NamedList(name(random), number(random)),
            random -> new Email(name(random)),
            random -> new Normalizing(random.of("1", " 1", "1 ", "-1", "01"), random.of(Normalizing.Form.values())),
            random -> URI.create(random.of("file:/a", "file:///a")),
            random -> new Lenient(name(random), new BigDecimal(random.of("1", "1.0", "2"))),
            random -> new Lenient("1", new BigDecimal(random.of("1", "1.0", "2"))));

    @Test
    void idsAreEqualExactlyIfKeysAre() {
        RandomTrials.run(3_000, random -> {
            Function<RandomValues, Object> kind = nested(random, random.of(RELEASED, REDUCED));
            Object first = kind.apply(random);
            Object second = kind.apply(random);

            assertThat(KeyIds.identify(first).suspect()).isNull();
            assertThat(KeyIds.identify(first).equals(KeyIds.identify(second)))
                    .as("%s and %s have one id", first, second)
                    .isEqualTo(first.equals(second));
        });
    }

    @Test
    void idThatDisagreesWithEqualsIsMarked() {
        RandomTrials.run(3_000, random -> {
            Function<RandomValues, Object> kind = nested(random, INEXACT);
            Object first = kind.apply(random);
            Object second = kind.apply(random);
            KeyId id = KeyIds.identify(first);

            if (id.text().equals(KeyIds.identify(second).text()) != first.equals(second)) {
                assertThat(first.equals(second) ? id.unstable() : id.ambiguous())
                        .as("%s is marked because of %s", first, second)
                        .isTrue();
            }
        });
    }

    @Test
    void subclassHasTheIdOfAnEqualSuperclass() {
        KeyId id = KeyIds.identify(new Account(1));

        assertThat(KeyIds.identify(new Account(1) {})).isEqualTo(id);
        assertThat(KeyIds.identify(new AccountProxy(1))).isEqualTo(id);
        assertThat(KeyIds.identify(new AccountProxy(1) {})).isEqualTo(id);
        assertThat(KeyIds.identify(new AccountProxy(2))).isNotEqualTo(id);
    }

    @Test
    void urisHaveOneIdExactlyIfTheyAreEqual() {
        RandomTrials.run(100, random -> {
            List<URI> uris = Stream.generate(() -> uri(random)).limit(40).toList();
            for (URI first : uris) {
                KeyId id = KeyIds.identify(first);

                assertThat(uris.stream().filter(second -> id.equals(KeyIds.identify(second))))
                        .containsExactlyElementsOf(
                                uris.stream().filter(first::equals).toList());
            }
        });
    }

    @Test
    void urlIsUnstableBecauseItsEqualsResolvesTheHost() throws Exception {
        assertThat(KeyIds.identify(URI.create("http://127.0.0.1/").toURL()).unstable())
                .isTrue();
    }

    @Test
    void hashCodeOfAnEnumMakesAnIdUnstable() {
        assertThat(KeyIds.identify(new Weekday(DayOfWeek.MONDAY)).unstable()).isTrue();
    }

    @Test
    void evictionsOfTheEarlierReleaseReachTheSameIds() throws Exception {
        URL jar = ReleasedJars.jar("sync-core", "7b9415ca").toUri().toURL();
        try (URLClassLoader release = new URLClassLoader(new URL[] {jar}, ClassLoader.getPlatformClassLoader())) {
            Method releasedId = release.loadClass("io.distsync.cache.KeyIds").getDeclaredMethod("of", Object.class);
            releasedId.setAccessible(true);
            RandomTrials.run(2_000, random -> {
                Object key = nested(random, random.of(RELEASED, INEXACT)).apply(random);

                assertThat(KeyIds.identify(key).text()).isEqualTo(invoke(releasedId, key));
            });
        }
    }

    /** Chooses one kind of key, and the containers around it. */
    private static Function<RandomValues, Object> nested(
            RandomValues random, List<Function<RandomValues, Object>> kinds) {
        Function<RandomValues, Object> kind = kinds.get(random.below(kinds.size()));
        for (int depth = random.count(0, 3); depth > 0; depth--) {
            kind = kind.andThen(random.<Function<Object, Object>>of(
                    List::of,
                    Set::of,
                    Optional::of,
                    part -> Map.of("a", part),
                    part -> new Pair(part, 1),
                    part -> new Plain(part, 0)));
        }
        return kind;
    }

    private static URI uri(RandomValues random) {
        return URI.create(random.of("", "s:", "S:")
                + random.of("", "//", "//a", "//A", "//a:", "//a:1", "//a:01", "//u@a", "//U@a", "//a_", "//A_", "o")
                + random.of("/a", "/A", "/%2f", "/%2F", "//a/a")
                + random.of("", "?", "?%2f", "?%2F", "#", "#a"));
    }

    private static Object timestamp(RandomValues random) {
        Timestamp time = Timestamp.newBuilder().setSeconds(number(random)).build();
        if (random.of(true, false)) {
            var unused = time.toByteArray(); // The message now remembers its size.
        }
        return time;
    }

    private static Object struct(RandomValues random) {
        Struct.Builder builder = Struct.newBuilder();
        Value text = Value.newBuilder().setStringValue(name(random)).build();
        random.of(List.of("x", "y"), List.of("y", "x")).forEach(field -> builder.putFields(field, text));
        try {
            return random.of(builder.build(), Struct.parseFrom(builder.build().toByteArray()));
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private static String name(RandomValues random) {
        return random.of("a", "A", "b");
    }

    private static int number(RandomValues random) {
        return random.between(0, 2);
    }

    private static Object invoke(Method method, Object key) {
        try {
            return method.invoke(null, key);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
