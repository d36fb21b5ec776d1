package io.distsync.boot.internal.config;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.FeedState;
import io.distsync.boot.autoconfigure.StatusSection.Level;
import io.distsync.boot.autoconfigure.StatusSection.Report;
import io.distsync.boot.internal.config.endpoint.ConfigSection;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.testsupport.tier.SlowTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class DocumentLossTest extends ConfigApplications {

    private static final String IMPORT = "--spring.config.import=sync:";

    @Test
    @ServerTest
    @DisplayName("G12: a running node reports the loss of a document until its next change")
    void runningNodeReportsTheLoss(CapturedOutput output) {
        try (RedisServer server = RedisServer.start(RedisServer.Durability.NONE)) {
            App app = start(
                    application(RedisImportTest.WithRedis.class),
                    IMPORT,
                    "--sync.mode=redis",
                    "--spring.data.redis.host=127.0.0.1",
                    "--spring.data.redis.port=" + server.port());
            app.set("pool.name=first");
            app.set("pool.name=second");

            server.call("FLUSHALL");

            eventually()
                    .until(() ->
                            Map.of("default", 2L).equals(health(app).details().get("lostVersions")));
            assertThat(health(app).level()).isEqualTo(Level.DEGRADED);
            assertThat(output).contains("The store has lost configuration changes");
            app.set("pool.name=second");
            eventually().until(() -> health(app).level() == Level.UP);
            app.context().close();
        }
    }

    @Test
    @DisplayName("G12: a starting node reports the loss if its cache file has a document")
    void startingNodeReportsTheLoss(CapturedOutput output) {
        Path cache = directory.resolve("cache.json");
        App earlier = start(application(), IMPORT, "--sync.config.cache-file=" + cache);
        earlier.set("pool.name=first");
        eventually().until(() -> Files.exists(cache));
        assertThat(output).doesNotContain("Started without stored configuration");

        App app = start(application(), IMPORT, "--sync.config.cache-file=" + cache); // Each has its own local store.

        eventually().until(() -> app.status().feed() == FeedState.CURRENT);
        assertThat(health(app).level()).isEqualTo(Level.DEGRADED);
        assertThat(output).contains("Started without stored configuration");
        app.set("pool.name=first");
        assertThat(health(app).level()).isEqualTo(Level.UP);
    }

    private static Report health(App app) {
        return app.bean(ConfigSection.class).health();
    }
}
