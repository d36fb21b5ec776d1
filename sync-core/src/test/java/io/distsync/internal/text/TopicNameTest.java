package io.distsync.internal.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.version.Limits;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopicNameTest {

    private static final String VALID = "abcXYZ019._-:/";

    @Test
    void twoNamesNeverShareATopic() {
        RandomTrials.run(2_000, random -> {
            String prefix = random.of("lock:", "my_app:lock:", "p", "");
            Map<String, String> names = new HashMap<>();
            for (int i = 0; i < 20; i++) {
                String name = name(random, names);
                if (name.isEmpty()) {
                    continue;
                }
                String topic = TopicName.of(prefix, name);
                assertThat(Limits.checkTopic(topic)).startsWith(prefix);
                String other = names.put(topic, name);
                assertThat(other == null ? name : other).isEqualTo(name);
            }
        });
    }

    /** Returns random text, a small variation of an earlier name, or a name copied from an earlier topic. */
    private static String name(RandomValues random, Map<String, String> names) {
        if (names.isEmpty() || random.below(2) == 0) {
            return random.oneOf(() -> random.text(400), () -> random.text(1, 250, VALID));
        }
        String topic = random.of(names.keySet().toArray(new String[0]));
        String name = Objects.requireNonNull(names.get(topic));
        return switch (random.below(4)) {
            case 0 -> topic;
            case 1 -> topic.substring(topic.indexOf(':') + 1);
            case 2 -> name + random.of(" ", "_", "\ud83d", "?");
            default -> name.replace(' ', '_').replace('\ud83d', '\ud83e');
        };
    }

    @Test
    void namesThatTheFirstReleaseAcceptedKeepTheirTopic() {
        RandomTrials.run(1_000, random -> {
            String prefix = random.of("lock:", "semaphore:", "election:");
            String name = random.text(1, Limits.MAX_TOPIC_LENGTH - prefix.length(), VALID);
            assertThat(TopicName.of(prefix, name)).isEqualTo(prefix + name);
            assertThat(TopicName.given(prefix + name)).isEqualTo(prefix + name);
        });
        String image = "sha256:" + "0123456789abcdef".repeat(4);
        assertThat(TopicName.of("lock:", image)).isEqualTo("lock:" + image);
    }

    @Test
    void keysOfSpringIntegrationKeepTheirDigest() throws Exception {
        for (String key : new String[] {"a file.txt", "ada@example.org", "a:b c", "k".repeat(300)}) {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(key.getBytes(StandardCharsets.UTF_8));
            assertThat(TopicName.of("lock:", "integration:" + key))
                    .isEqualTo("lock:integration:sha256:" + HexFormat.of().formatHex(digest));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "order:42",
                "ada@example.org",
                "nightly report",
                "M\u00fcller_1",
                "\ud83d\ude00",
                "\ud83d",
                "a\nb",
                "#7"
            })
    void originalNameCanBeRecovered(String name) {
        assertThat(TopicName.given(TopicName.of("my_app:lock:", name))).isEqualTo("my_app:lock:" + name);
    }

    @Test
    void storedNameStaysRecognisable() {
        assertThat(TopicName.of("lock:", "nightly report"))
                .matches("lock:nightly_20report::sha256::[0-9a-f]{64}")
                .endsWith("88de5e292271"); // printf 'nightly report' | sha256sum
    }

    @Test
    void longNameIsTruncatedForDisplay() {
        String name = "x ".repeat(200);
        String shown = TopicName.given(TopicName.of("lock:", name));
        assertThat(shown).matches("lock:(x )+x?\\.\\.\\.[0-9a-f]{8}").hasSizeLessThan(120);
        assertThat(TopicName.given(TopicName.of("lock:", name + "y"))).isNotEqualTo(shown);
    }

    @Test
    void emptyNameAndOverlongPrefixAreRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TopicName.of("lock:", ""))
                .withMessageContaining("empty");
        assertThat(TopicName.of("p".repeat(126), "a b")).hasSize(200);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TopicName.of("p".repeat(127), "a b"))
                .withMessageContaining("201");
    }
}
