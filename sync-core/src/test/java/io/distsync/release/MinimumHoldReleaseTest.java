package io.distsync.release;

import static io.distsync.release.MinimumHoldNode.PERIOD;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.Processes;
import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Servers;
import io.distsync.backend.faults.Servers.Mode;
import io.distsync.internal.recipe.queue.MinimumHoldMarkers;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Verifies minimum holds across a restart of Redis, while a node of a published release runs its own scripts. */
@ServerTest
class MinimumHoldReleaseTest {

    private final Servers servers = Servers.start(Mode.REDIS, Durability.ALWAYS);
    private final Processes processes = new Processes();
    private final SyncBackend backend = Backends.open(servers.arguments());
    private final SyncService service = SyncService.using(backend);
    private final MinimumHoldMarkers markers = new MinimumHoldMarkers(service, TimeSource.system());
    private long published;

    @AfterEach
    void stop() {
        processes.close();
        service.close();
        backend.close();
        servers.close();
    }

    static List<Release> releases() {
        return Release.before("0.3.0", Release.Library.CORE);
    }

    static List<Release> laterReleases() {
        return Release.since("0.3.0", Release.Library.CORE);
    }

    @ParameterizedTest(name = "release {0}")
    @MethodSource("releases")
    @DisplayName("L20: after a restart, no release ends a minimum hold early, and old markers keep their grace")
    void markersKeepTheirMeaning(Release release) {
        published = processes.launch(MinimumHoldNode.class, release.classPath(), servers.arguments());
        awaitConnections();
        assertThat(markers.begin("new", PERIOD)).isTrue();
        assertThat(beginOnPublished("old-1")).isEqualTo("true");
        assertThat(beginOnPublished("old-2")).isEqualTo("true");

        servers.redis().kill();
        servers.redis().start();
        awaitConnections();
        skipToEnd("old-1");
        skipToEnd("old-2");

        assertThat(beginOnPublished("new")).isEqualTo("false");
        assertThat(markers.begin("new", PERIOD)).isFalse();
        if (release.isAtLeast("0.2.0")) { // Its markers have a fixed end.
            assertThat(markers.begin("old-1", PERIOD)).isTrue();
        } else {
            // The first access starts the grace period of a topic, so each release starts one of them.
            assertThat(beginOnPublished("old-1")).isEqualTo("false");
            assertThat(markers.begin("old-1", PERIOD)).isFalse();
            assertThat(markers.begin("old-2", PERIOD)).isFalse();
            assertThat(beginOnPublished("old-2")).isEqualTo("false");
        }

        skipToEnd("new");
        eventually().until(() -> beginOnPublished("new").equals("true"));
    }

    @ParameterizedTest(name = "release {0}")
    @MethodSource("laterReleases")
    @FullBuildTest
    void markersOfLaterReleasesKeepTheirMeaning(Release release) {
        markersKeepTheirMeaning(release);
    }

    private void awaitConnections() {
        eventually().until(() -> beginOnPublished(UUID.randomUUID().toString()).equals("true"));
        eventually()
                .ignoreExceptions()
                .until(() -> markers.begin(UUID.randomUUID().toString(), Duration.ZERO));
    }

    /** Moves the stored end of a marker into the past. */
    private void skipToEnd(String lock) {
        assertThat(servers.redis().call("ZADD", "lease:{held:" + lock + "}", "XX", "CH", "1", "at-least-for"))
                .isEqualTo(1L);
    }

    private String beginOnPublished(String lock) {
        String request = UUID.randomUUID().toString();
        processes.write(published, request + " " + lock);
        return processes.await(published, request, BOUND).detail();
    }
}
