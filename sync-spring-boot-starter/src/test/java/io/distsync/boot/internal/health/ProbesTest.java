package io.distsync.boot.internal.health;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.MapChange;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.FeedState;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncListenerRegistry;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.ControllableBackend;
import io.distsync.boot.autoconfigure.WholeApplication;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.YamlPropertiesFactoryBean;
import org.springframework.boot.Banner;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.ByteArrayResource;

/** Tests liveness and readiness probes during an outage and with a stale view. */
@ServerTest
class ProbesTest {

    private static final Map<String, Object> PROBES = Map.of(
            "server.port", "0",
            "management.health.redis.enabled", "false", // No Redis server is running.
            "management.endpoint.health.probes.enabled", "true");

    private final HttpClient client = HttpClient.newHttpClient();

    @Test
    void neitherProbeDependsOnTheStoreByDefault() throws Exception {
        try (ConfigurableApplicationContext context = start()) {
            context.getBean(ControllableBackend.class).markUnreachable(Instant.EPOCH);

            assertThat(status(context, "/actuator/health")).isEqualTo(503);
            assertThat(status(context, "/actuator/health/liveness")).isEqualTo(200);
            assertThat(status(context, "/actuator/health/readiness")).isEqualTo(200);
        }
    }

    @Test
    void readinessDependsOnStoreIfGroupIncludesSync() throws Exception {
        try (ConfigurableApplicationContext context =
                start("management.endpoint.health.group.readiness.include=readinessState,sync")) {
            ControllableBackend backend = context.getBean(ControllableBackend.class);
            backend.feed("app_state", FeedState.STALE);
            assertThat(status(context, "/actuator/health/readiness")).isEqualTo(200);
            backend.markUnreachable(Instant.EPOCH);
            assertThat(status(context, "/actuator/health/readiness")).isEqualTo(503);
            assertThat(status(context, "/actuator/health/liveness")).isEqualTo(200);
        }
    }

    /** Uses the configuration from the manual. */
    @Test
    void readinessDependsOnViewsIfTheirStatusIsMapped() throws Exception {
        try (ConfigurableApplicationContext context = start(propertiesFromManual())) {
            ControllableBackend backend = context.getBean(ControllableBackend.class);
            assertThat(status(context, "/actuator/health/readiness")).isEqualTo(200);
            backend.storeUndecodable("app_state");
            assertThat(status(context, "/actuator/health/readiness")).isEqualTo(503);
            context.getBean(SyncService.class).delete(AppState.class);
            assertThat(status(context, "/actuator/health/readiness")).isEqualTo(200);
            backend.feed("app_state", FeedState.STALE);
            assertThat(status(context, "/actuator/health/readiness")).isEqualTo(503);
            assertThat(status(context, "/actuator/health/liveness")).isEqualTo(200);
            backend.markUnreachable(Instant.EPOCH);
            assertThat(status(context, "/actuator/health/readiness")).isEqualTo(503);
            assertThat(status(context, "/actuator/health/liveness")).isEqualTo(200);
        }
    }

    @Test
    void strictestReadinessFailsWhileAMapListenerCannotDecodeItsValues() throws Exception {
        try (ConfigurableApplicationContext context = start(propertiesFromManual());
                SyncService other = SyncService.builder(context.getBean(ControllableBackend.class))
                        .build()) {
            context.getBean(SyncListenerRegistry.class).start("rooms");
            assertThat(status(context, "/actuator/health/readiness")).isEqualTo(200);

            other.map(Topic.of("rooms", Integer.class)).put("lobby", 1);
            assertThat(status(context, "/actuator/health/readiness")).isEqualTo(503);

            other.map(Topic.of("rooms", Integer.class)).remove("lobby");
            assertThat(status(context, "/actuator/health/readiness")).isEqualTo(200);
        }
    }

    @Test
    @DisplayName("F37: by default, only the readiness probe waits for a listener method")
    @FullBuildTest
    void readinessWaitsForTheFirstLoad() throws Exception {
        try (ConfigurableApplicationContext context = start("slow=true")) {
            assertThat(status(context, "/actuator/health/readiness")).isEqualTo(503);
            assertThat(status(context, "/actuator/health/liveness")).isEqualTo(200);

            context.getBean(BackendConfiguration.class).proceed.countDown();

            eventually().until(() -> status(context, "/actuator/health/readiness") == 200);
        }
    }

    private static String[] propertiesFromManual() {
        String section = Repository.read("docs/operations/monitoring.md").split("## Kubernetes probes\n", -1)[1];
        String yaml = section.split("```yaml\n", -1)[1].split("```", -1)[0];
        YamlPropertiesFactoryBean properties = new YamlPropertiesFactoryBean();
        properties.setResources(new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)));
        return Objects.requireNonNull(properties.getObject()).entrySet().stream()
                .map(String::valueOf)
                .toArray(String[]::new);
    }

    private static ConfigurableApplicationContext start(String... properties) {
        ConfigurableApplicationContext context = new SpringApplicationBuilder(
                        WholeApplication.class, BackendConfiguration.class)
                .bannerMode(Banner.Mode.OFF)
                .properties(PROBES)
                .properties(properties)
                .run();
        // The subscription stays open until the context closes.
        DistributedSync<AppState> unused = context.getBean(SyncService.class).sync(AppState.class);
        return context;
    }

    private int status(ConfigurableApplicationContext context, String path) throws Exception {
        URI uri = URI.create("http://localhost:" + context.getEnvironment().getProperty("local.server.port") + path);
        return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .statusCode();
    }

    @Configuration(proxyBeanMethods = false)
    static class BackendConfiguration {

        final CountDownLatch proceed = new CountDownLatch(1);

        @Bean
        ControllableBackend controllableBackend() {
            ControllableBackend backend = new ControllableBackend();
            try (SyncService other = SyncService.builder(backend).build()) {
                other.send(Topic.of("slow", String.class), "stored");
            }
            return backend;
        }

        @SyncListener(topic = "slow", autoStartup = "${slow:false}")
        void slow(String state) throws InterruptedException {
            proceed.await();
        }

        @SyncListener(topic = "rooms", id = "rooms", autoStartup = "false")
        void rooms(MapChange<AppState> change) {}
    }
}
