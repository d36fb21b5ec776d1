package io.distsync.backend.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class TopicNamesTest {

    @Test
    void ordinaryNamesStayReadable() {
        TopicNames names = new TopicNames("", Set.of("app_state", "room:42", "a/b.c-d"));

        assertThat(names.of("app_state")).isEqualTo("stream_app_state");
        assertThat(names.of("room:42")).isEqualTo("stream_room_x3A_42");
        assertThat(names.of("a/b.c-d")).isEqualTo("stream_a_x2F_b.c-d");
        assertThat(names.of("room:43")).as("not declared").isEqualTo("stream_shared");
        assertThat(names.all())
                .containsExactly("stream_a_x2F_b.c-d", "stream_app_state", "stream_room_x3A_42", "stream_shared");
    }

    @Test
    void prefixComesFirst() {
        TopicNames names = new TopicNames("shop:", Set.of("state"));

        assertThat(names.of("state")).isEqualTo("shop_x3A_stream_state");
        assertThat(names.of("other")).isEqualTo("shop_x3A_stream_shared");
    }

    @Test
    void topicNamedSharedDoesNotGetTheSharedTopic() {
        TopicNames names = new TopicNames("", Set.of("shared"));

        assertThat(names.of("shared")).isEqualTo("stream__x73_hared");
        assertThat(names.of("other")).isEqualTo("stream_shared");
        assertThat(unescaped("_x73_hared")).isEqualTo("shared");
    }

    @Test
    void nameTooLongForKafkaIsRejected() {
        String topic = ":".repeat(60);

        assertThatThrownBy(() -> new TopicNames("", Set.of(topic)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("has 307 characters")
                .hasMessageContaining("at most 249");
        assertThatThrownBy(() -> new TopicNames("", Set.of("no topic"))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void escapedNamesAreValidInKafkaAndCanBeReadBack() {
        RandomTrials.run(1_000, random -> {
            String topic = topic(random);
            String escaped = TopicNames.escaped(topic);

            assertThat(escaped).matches("[A-Za-z0-9._-]+");
            assertThat(unescaped(escaped)).isEqualTo(topic);
        });
    }

    @Test
    void prefixTooLongForKafkaIsRejected() {
        assertThatThrownBy(() -> new TopicNames(":".repeat(60), Set.of()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("prefix '::::")
                .hasMessageContaining("at most 249");
    }

    @Test
    void collidingTopicGetsAnAlternativeName() {
        TopicNames names = new TopicNames("", Set.of("orders.eu", "orders_eu", "orders"));

        assertThat(names.all())
                .containsExactly("stream_orders", "stream_orders.eu", "stream_orders_eu", "stream_shared");
        assertThat(names.all()).filteredOn(names::isTaken).containsExactly("stream_orders_eu");
        assertThat(names.alternative("stream_orders_eu")).isEqualTo("stream_orders_eu_x2E_1B5A1939");
    }

    @Test
    void equalConcatenationsOfPrefixAndTopicGetDistinctNames() {
        TopicNames one = new TopicNames("shop:", Set.of("stream_x"));
        TopicNames other = new TopicNames("shop:stream_", Set.of("x"));

        assertThat(one.of("stream_x")).isEqualTo(other.of("x")).isEqualTo("shop_x3A_stream_stream_x");
        assertThat(one.isTaken(one.of("stream_x"))).isFalse();
        assertThat(other.isTaken(other.of("x"))).isTrue();
        assertThat(other.alternative(other.of("x")))
                .startsWith("shop_x3A_stream_stream_x_x2E_")
                .isNotEqualTo(one.alternative(one.of("stream_x")));
        assertThat(other.evidence(other.of("x")))
                .as("the topics that release 0.1.0 created for this prefix")
                .containsExactly("shop_x3A_stream_stream_x", "shop_x3A_stream_stream_shared");
    }

    @Test
    void alternativeNamesAreNotTooLong() {
        TopicNames names = new TopicNames("", Set.of("t".repeat(200), ":".repeat(40) + "t".repeat(42)));

        assertThat(names.all())
                .allSatisfy(name -> assertThat(names.alternative(name)).hasSizeLessThanOrEqualTo(249));
        assertThat(names.all()).extracting(String::length).contains(249);
    }

    @Test
    void noTwoTopicsOfAnyPrefixesGetTheSameName() {
        RandomTrials.run(20_000, random -> {
            String prefix = random.below(4) == 0 ? "" : topic(random);
            String topic = topic(random);
            String otherPrefix = random.below(2) == 0 ? prefix : topic(random);
            String otherTopic = topic(random);
            // A collision is most likely when the same characters are split differently into prefix and topic.
            String together = prefix + "stream_" + topic;
            int split = together.indexOf("stream_", random.below(together.length()));
            if (split >= 0 && random.below(2) == 0 && split + 7 < together.length()) {
                otherPrefix = together.substring(0, split);
                otherTopic = together.substring(split + 7);
            }

            if (!(prefix + "\n" + topic).equals(otherPrefix + "\n" + otherTopic)) {
                assertThat(nameOfANewTopic(prefix, topic)).isNotEqualTo(nameOfANewTopic(otherPrefix, otherTopic));
            }
        });
    }

    @Test
    void topicsOfOneBackendNeverCollide() {
        RandomTrials.run(1_000, random -> {
            Set<String> topics = Set.copyOf(random.list(1, 12, () -> topic(random)));
            TopicNames names = new TopicNames("", topics);

            List<String> inKafka = names.all().stream()
                    .map(name -> names.isTaken(name) ? names.alternative(name) : name)
                    .map(name -> name.replace('.', '_'))
                    .toList();

            assertThat(inKafka).doesNotHaveDuplicates().hasSize(topics.size() + 1);
        });
    }

    private static String nameOfANewTopic(String prefix, String topic) {
        TopicNames names = new TopicNames(prefix, Set.of(topic));
        String name = names.of(topic);
        return names.isTaken(name) ? names.alternative(name) : name;
    }

    private static String unescaped(String name) {
        return Pattern.compile("_x([0-9A-F]{2})_")
                .matcher(name)
                .replaceAll(
                        match -> Matcher.quoteReplacement(String.valueOf((char) Integer.parseInt(match.group(1), 16))));
    }

    /** Returns a random name that consists mostly of fragments of escape sequences. */
    private static String topic(RandomValues random) {
        String[] parts = {
            "_", "x", "3", "A", "5", "F", ":", "/", "_x3A", "_x3A_", "x3A_", "_x5F_", "a", ".", "-", "stream_", "shared"
        };
        return String.join("", random.list(1, 12, () -> random.of(parts)));
    }
}
