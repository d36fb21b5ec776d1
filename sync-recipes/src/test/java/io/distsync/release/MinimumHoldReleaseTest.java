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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Verifies minimum holds across a restart of Redis, with the markers of published releases. */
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
        return Release.published(Release.Library.CORE);
    }

    @Test
    @DisplayName("L20: after a restart, neither release ends a minimum hold of the other early or late")
    void markersKeepTheirMeaningBesideThePreviousRelease() {
        launch(Release.previous());
        assertThat(markers.begin("new", PERIOD)).isTrue();
        assertThat(beginOnPublished("old")).isEqualTo("true");

        restartRedis();
        awaitPublished();

        assertThat(beginOnPublished("new")).isEqualTo("false");
        assertThat(markers.begin("old", PERIOD)).isFalse();
        skipToEnd("new");
        eventually().until(() -> beginOnPublished("new").equals("true"));
    }

    @ParameterizedTest(name = "release {0}")
    @MethodSource("releases")
    @FullBuildTest
    void storedMarkerKeepsItsMeaning(Release release) {
        launch(release);
        assertThat(beginOnPublished("running")).isEqualTo("true");
        assertThat(beginOnPublished("ended")).isEqualTo("true");
        processes.kill(published);

        restartRedis();
        skipToEnd("ended");

        assertThat(markers.begin("running", PERIOD)).isFalse();
        assertThat(markers.begin("ended", PERIOD))
                .as("markers have a fixed end since 0.2.0, and earlier ones receive the grace period")
                .isEqualTo(release.isAtLeast("0.2.0"));
    }

    private void launch(Release release) {
        published = processes.launch(MinimumHoldNode.class, release.classPath(), servers.arguments());
        awaitPublished();
        awaitThisBuild();
    }

    private void restartRedis() {
        servers.redis().kill();
        servers.redis().start();
        awaitThisBuild();
    }

    private void awaitPublished() {
        eventually().until(() -> beginOnPublished(UUID.randomUUID().toString()).equals("true"));
    }

    private void awaitThisBuild() {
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
