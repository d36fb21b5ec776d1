package io.distsync.boot.internal.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.PayloadFormat;
import io.distsync.testsupport.FieldShapes;
import io.distsync.testsupport.tier.SlowTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Compares the fields of cached values with those of 0.2.0. The release before it writes signatures without types. */
@SlowTest
class CacheFieldsReleaseTest {

    private final PayloadFormat<Object> current =
            new CacheValueFormat(new TrustedClasses(ReleasedFormatLoader.PACKAGES, null));

    @Test
    void valueHasTheReleasedFieldsInTheReleasedOrder() throws ReflectiveOperationException, IOException {
        try (ReleasedFormatLoader loader = new ReleasedFormatLoader("0.2.0")) {
            PayloadFormat<Object> released = loader.format();

            assertThat(FieldShapes.all()).allSatisfy(value -> {
                byte[] stored = released.encode(value);

                assertThat(current.encode(value))
                        .asString(StandardCharsets.UTF_8)
                        .isEqualTo(new String(stored, StandardCharsets.UTF_8));
                assertThat(current.decode(stored)).isEqualTo(value);
            });
        }
    }
}
