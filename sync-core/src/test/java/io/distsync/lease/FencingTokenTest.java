package io.distsync.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.error.StaleTokenException;
import org.junit.jupiter.api.Test;

class FencingTokenTest {

    private static final FencingToken OLDER = new FencingToken(0x19ab3c4d5e6L, 26);
    private static final FencingToken NEWER = new FencingToken(0x19ab3c4d5e6L, 27);
    private static final Topic<String> TOPIC = Topic.of("report", String.class).withInitial(() -> "");

    @Test
    void textKeepsItsStoredFormat() {
        assertThat(OLDER).hasToString("0000019ab3c4d5e6-000000000000001a");
        assertThat(FencingToken.parse("0000019ab3c4d5e6-000000000000001a")).isEqualTo(OLDER);
    }

    @Test
    void staleTokenExceptionShowsBothTokensInThatFormat() {
        try (SyncService service = SyncService.local()) {
            service.fencedUpdate(TOPIC, "lock", NEWER.version(), state -> "new");

            assertThatThrownBy(() -> service.fencedUpdate(TOPIC, "lock", OLDER.version(), state -> "old"))
                    .isInstanceOf(StaleTokenException.class)
                    .hasMessage(
                            "topic 'report' was not written: fence 'lock' has seen a newer token than %s: %s",
                            OLDER, NEWER);
        }
    }
}
