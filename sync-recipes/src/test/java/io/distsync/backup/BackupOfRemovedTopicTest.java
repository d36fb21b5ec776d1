package io.distsync.backup;

import static io.distsync.backup.DirectStore.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupOfRemovedTopicTest extends BackupTestBase {

    @Test
    void removalDuringABackupIsNoLoss() throws IOException {
        List.of("a", "m", "z").forEach(topic -> from.write(topic, put("", "1")));

        backUp(InterceptedBackend.before(source, "peek", "m", count -> {
            remove("a");
            remove("z");
            time.advance(Duration.ofMinutes(9));
        }));

        restore(target);
        assertThat(to.topics()).contains("m").doesNotContain("z");
    }

    @Test
    void topicThatIsWrittenAgainDuringABackupIsRestoredWithoutIdleTime() throws IOException {
        from.write("cart", put("", "1"));
        remove("cart");

        backUp(InterceptedBackend.before(source, "peek", "cart", count -> from.write("cart", put("", "2"))));

        restore(target);
        time.advance(Duration.ofMinutes(11));
        assertThat(to.topics()).contains("cart");
    }

    private void remove(String topic) {
        try (SyncService service = SyncService.using(source)) {
            service.removeTopic(Topic.of(topic, Long.class));
        }
    }
}
