package io.distsync.boot.autoconfigure.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.backend.FeedState;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.ControllableBackend;
import io.distsync.boot.autoconfigure.WholeApplication;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.tier.ServerTest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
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

        @Bean
        ControllableBackend controllableBackend() {
            return new ControllableBackend();
        }
    }
}
