package io.distsync.admin.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.admin.Action;
import io.distsync.admin.ResourceKind;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SlowTest
class LargeEditTest {

    private static final Topic<int[]> TOPIC = Topic.of("numbers", int[].class);

    private final SyncService node = SyncService.local();

    @AfterEach
    void close() {
        node.close();
    }

    /** The value is malformed, so another message would show that it was parsed. */
    @ParameterizedTest
    @ValueSource(strings = {"edit", "create"})
    void oversizedValueIsRefusedBeforeItIsParsed(String verb) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> perform(verb, "[" + "1,".repeat(1_500_000)))
                .withMessageContainingAll("3000001", "1048576", "sync.max-payload-size");
    }

    @Test
    void indentationDoesNotCount() {
        perform("edit", "[" + " ".repeat(1 << 20) + "2]");

        assertThat(node.map(TOPIC).get("key").orElseThrow().value()).containsExactly(2);
    }

    private void perform(String verb, String value) {
        Version expected =
                verb.equals("edit") ? node.map(TOPIC).put("key", new int[] {1}).version() : Version.ABSENT;
        ResourceKind topics = TopicInventory.of(node);
        topics.perform(
                new Action(topics.name(), TOPIC.name(), verb, "key", expected.toString(), Map.of("value", value)));
    }
}
