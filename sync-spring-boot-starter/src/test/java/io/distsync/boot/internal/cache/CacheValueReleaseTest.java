package io.distsync.boot.internal.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.PayloadFormat;
import io.distsync.boot.internal.cache.SampleValues.Access;
import io.distsync.boot.internal.cache.ValueGraphs.Difficulty;
import io.distsync.error.UndecodableStateException;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.tier.SlowTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Exchanges generated values between the format of this build and that of each release. */
@ParameterizedClass(name = "release {0}")
@ValueSource(strings = {"7b9415ca", "0.2.0"})
@SlowTest
class CacheValueReleaseTest {

    private final ReleasedFormatLoader loader;
    private final PayloadFormat<Object> released;
    private final PayloadFormat<Object> current =
            new CacheValueFormat(new TrustedClasses(ReleasedFormatLoader.PACKAGES, null));

    CacheValueReleaseTest(String release) throws ReflectiveOperationException, IOException {
        loader = new ReleasedFormatLoader(release);
        released = loader.format();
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
}
