package io.distsync.backend.redis.internal.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.version.Limits;
import io.lettuce.core.cluster.SlotHash;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class NamesTest {

    private static final Names CLUSTER = new Names("shop:", Sharding.CLUSTER, 0, true);
    private static final Names SINGLE = new Names("", Sharding.NONE, 3, false);

    private static final String TOPIC_CHARACTERS =
            "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-:/";

    @Test
    void topicIsReadBackFromItsChannel() {
        RandomTrials.run(1_000, random -> {
            String topic = topic(random);
            assertThat(CLUSTER.topicOf(CLUSTER.channel(topic))).isEqualTo(topic);
            assertThat(SINGLE.topicOf(SINGLE.channel(topic))).isEqualTo(topic);
        });
    }

    @Test
    void topicOfAnyChannelIsNotLongerThanTheChannel() {
        RandomTrials.run(1_000, random -> {
            String channel = random.text(30);
            assertThat(CLUSTER.topicOf(channel).length()).isLessThanOrEqualTo(channel.length());
        });
    }

    @Test
    void keysOfATopicAreInOneSlot() {
        RandomTrials.run(1_000, random -> {
            String topic = topic(random);
            assertThat(Arrays.stream(CLUSTER.keys(topic)).map(SlotHash::getSlot))
                    .containsOnly(CLUSTER.slot(topic));
        });
    }

    @Test
    void topicsShareOnlyTheKeysOfTheirSlot() {
        RandomTrials.run(1_000, random -> {
            String one = topic(random);
            String other = topic(random);
            List<String> shared = texts(CLUSTER.keys(one));
            shared.retainAll(texts(CLUSTER.keys(other)));

            if (one.equals(other)) {
                assertThat(shared).hasSize(14);
            } else {
                assertThat(shared)
                        .allMatch(
                                name -> name.matches(
                                        "shop:((due|expiring|floor|outbox(:saved|:records)?):\\{|keys:\\{#surplus:bfvr:)[0-9a-z]+}"));
            }
        });
    }

    private static List<String> texts(byte[][] names) {
        return new ArrayList<>(Arrays.stream(names)
                .map(name -> new String(name, StandardCharsets.US_ASCII))
                .toList());
    }

    /** Returns a topic name. Half of the names resemble the names of keys and channels. */
    private static String topic(RandomValues random) {
        return random.oneOf(
                () -> random.text(1, Limits.MAX_TOPIC_LENGTH, TOPIC_CHARACTERS),
                () -> random.of("due", "kv:t", "t", "watch:", "floor", "keys:a", "a", "-", ":"));
    }
}
