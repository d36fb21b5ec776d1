package io.distsync.backend.redis.internal.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.backend.support.MalformedDataException;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.version.Limits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HeaderEncodingTest {

    @Test
    void writtenHeadersCanBeRead() {
        RandomTrials.run(1_000, random -> {
            List<Map<String, String>> headers = random.list(1, 5, () -> headers(random));
            assertThat(HeaderEncoding.parse(HeaderEncoding.bytes(headers), headers.size()))
                    .isEqualTo(headers);
        });
    }

    @Test
    void otherBytesAreMalformedOrHeadersWithinTheLimits() {
        RandomTrials.run(2_000, random -> {
            byte[] bytes = otherBytes(random);
            int changes = random.between(1, 4);
            List<Map<String, String>> read = new ArrayList<>();
            Throwable thrown = catchThrowable(() -> read.addAll(HeaderEncoding.parse(bytes, changes)));

            if (thrown == null) {
                assertThat(read).hasSize(changes).allSatisfy(Limits::checkHeaders);
            } else {
                assertThat(thrown).isInstanceOf(MalformedDataException.class);
            }
        });
    }

    private static Map<String, String> headers(RandomValues random) {
        return random.map(
                Limits.MAX_HEADERS, () -> text(random), () -> random.oneOf(() -> text(random), () -> random.of("")));
    }

    private static String text(RandomValues random) {
        return random.oneOf(
                () -> random.text(1, 20, "ab=&,%+? \n\u0000é\u20ac\ud7ff\ud800\udc00"),
                () -> random.of("traceparent", "\ud83d\ude00"));
    }

    private static byte[] otherBytes(RandomValues random) {
        return random.oneOf(
                () -> random.bytes(60),
                () -> random.text(0, 40, "a=&,%+2fG").getBytes(StandardCharsets.US_ASCII),
                () -> random.of("sync-a=1", "=1", "a=1&".repeat(20), "a=" + "x".repeat(2_000), "%".repeat(9))
                        .getBytes(StandardCharsets.US_ASCII));
    }
}
