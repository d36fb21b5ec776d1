package io.distsync.boot.internal.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.distsync.backend.PayloadFormat;
import io.distsync.boot.internal.cache.SampleValues.Access;
import io.distsync.boot.internal.cache.ValueGraphs.Difficulty;
import io.distsync.error.UndecodableStateException;
import io.distsync.testsupport.FieldShapes;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.random.RandomTrials;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeanUtils;

/** Exchanges generated values between the format of this build and that of each release. */
@ParameterizedClass(name = "release {0}")
@ValueSource(strings = {"7b9415ca", "0.2.0"})
class CacheValueReleaseTest {

    private static final String RELEASED_PACKAGE = "io.distsync.boot.autoconfigure.cache";
    private static final String RELEASED_CORE_PACKAGE = "io.distsync.internal.cache";
    private static final List<String> PACKAGES = List.of("io.distsync", "java");

    private final String release;
    private final ReleaseLoader loader;
    private final PayloadFormat<Object> released;
    private final PayloadFormat<Object> current = new CacheValueFormat(new TrustedClasses(PACKAGES, null));

    CacheValueReleaseTest(String release) throws ReflectiveOperationException, IOException {
        this.release = release;
        loader = new ReleaseLoader(release);
        released = releasedFormat();
    }

    @AfterEach
    void closeJar() throws IOException {
        loader.close();
    }

    @Test
    void releasedBytesOpenUnlessTheyWouldGiveAnotherValue() {
        RandomTrials.run(1_500, random -> {
            ValueGraphs graphs = new ValueGraphs(random);
            Object value = graphs.next();

            Optional<String> read = exchange(value, released, current);

            if (read.isPresent() || graphs.difficulty() == Difficulty.ORDINARY) {
                assertThat(read).contains(ValueGraphs.describeLoosely(value));
            }
        });
    }

    @Test
    void releasedNodeReadsNewBytesAsTheSameValueOrAsAMiss() {
        RandomTrials.run(1_500, random -> {
            Object value = ((SampleValues.Cell) new ValueGraphs(random).next()).content;

            if (value != null) {
                exchange(value, current, released)
                        .ifPresent(read -> assertThat(read).isEqualTo(ValueGraphs.describeLoosely(value)));
            }
        });
    }

    @Test
    void valueHasTheReleasedFieldsInTheReleasedOrder() {
        assumeFalse(release.equals("7b9415ca"), "that release writes signatures without types");

        assertThat(FieldShapes.all()).allSatisfy(value -> {
            byte[] stored = released.encode(value);

            assertThat(current.encode(value))
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo(new String(stored, StandardCharsets.UTF_8));
            assertThat(current.decode(stored)).isEqualTo(value);
        });
    }

    @Test
    void releasedNodeStillHitsValuesWithoutObjects() {
        Object value = List.of("tea", 1L, Optional.of(0.5));

        assertThat(released.decode(current.encode(value))).isEqualTo(value);
    }

    @Test
    void releasedBytesOfARetypedFieldAreAMiss() {
        String stored = new String(released.encode(new Access.Granted(7)), StandardCharsets.UTF_8);

        for (String earlierValue : List.of("null", "[\"Short\",\"7\"]")) {
            byte[] earlier = stored.replace("7]", earlierValue + "]").getBytes(StandardCharsets.UTF_8);
            assertThatThrownBy(() -> current.decode(earlier)).isInstanceOf(UndecodableStateException.class);
        }
    }

    private static Optional<String> exchange(Object value, PayloadFormat<Object> writer, PayloadFormat<Object> reader) {
        Object read;
        try {
            read = reader.decode(writer.encode(value));
        } catch (IllegalArgumentException | UndecodableStateException miss) {
            return Optional.empty();
        }
        return Optional.of(ValueGraphs.describeLoosely(read));
    }

    @SuppressWarnings("unchecked") // The released class implements this type.
    private PayloadFormat<Object> releasedFormat() throws ReflectiveOperationException {
        Class<?> trust = loader.loadClass(RELEASED_PACKAGE + ".TrustedClasses");
        Constructor<?> trusting = trust.getDeclaredConstructor(Collection.class, ClassLoader.class);
        return (PayloadFormat<Object>) BeanUtils.instantiateClass(
                loader.loadClass(RELEASED_PACKAGE + ".CacheValueFormat").getDeclaredConstructor(trust),
                BeanUtils.instantiateClass(trusting, PACKAGES, getClass().getClassLoader()));
    }

    /** Loads the format from the released jars. The API and the values come from this build. */
    private static final class ReleaseLoader extends URLClassLoader {

        ReleaseLoader(String release) throws IOException {
            super(
                    new URL[] {ReleaseLoader.class.getResource("/releases/cache-format-" + release + ".jar")},
                    ReleaseLoader.class.getClassLoader());
            addURL(Repository.root()
                    .resolve("sync-core/src/test/resources/releases/sync-core-" + release + ".jar")
                    .toUri()
                    .toURL());
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(RELEASED_PACKAGE) && !name.startsWith(RELEASED_CORE_PACKAGE)) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }
}
