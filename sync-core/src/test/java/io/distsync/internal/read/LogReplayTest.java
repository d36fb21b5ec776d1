package io.distsync.internal.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.internal.service.RecipeMap;
import io.distsync.version.Version;
import org.junit.jupiter.api.Test;

class LogReplayTest {

    @Test
    void returnsNoCommitOfALaterHistoryThanItsEnd() {
        try (SyncService service = SyncService.local()) {
            SyncMap<Integer> map = service.map(Topic.of("rewound", Integer.class));
            Version written = map.put("a", 1).version();
            Version lostEnd = new Version(written.epoch() - 1, 5, 7);

            LogReplay replay = new LogReplay(
                    "rewound",
                    Version.ABSENT,
                    lostEnd,
                    () -> {},
                    RecipeMap.of(map).context());

            assertThat(replay.poll()).isNull();
            assertThat(replay.hasFailed()).isTrue();
        }
    }
}
