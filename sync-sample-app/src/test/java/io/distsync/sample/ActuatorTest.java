package io.distsync.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.Api.Response;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;

@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
@ServerTest
class ActuatorTest {

    @LocalServerPort
    private int port;

    private Api api;

    @BeforeEach
    void open() {
        api = new Api(port);
    }

    @Test
    void healthIsUpAndReportsTheMode() {
        Response health = api.get("/actuator/health");

        assertThat(health.status()).isEqualTo(200);
        assertThat(health.json().at("/status").asString()).isEqualTo("UP");
        assertThat(health.json().at("/components/sync/status").asString()).isEqualTo("UP");
        assertThat(health.json().at("/components/sync/details/mode").asString()).isEqualTo("local");
    }

    @ParameterizedTest
    @ValueSource(strings = {"liveness", "readiness"})
    void probesAreUp(String group) {
        Response health = api.get("/actuator/health/" + group);

        assertThat(health.status()).isEqualTo(200);
        assertThat(health.json().at("/status").asString()).isEqualTo("UP");
    }

    @Test
    void readinessIncludesTheStore() {
        assertThat(api.get("/actuator/health/readiness")
                        .json()
                        .at("/components")
                        .propertyNames())
                .containsExactlyInAnyOrder("readinessState", "sync");
    }

    @Test
    void prometheusExposesLibraryAndSampleMeters() {
        api.post("/api/state/increment");

        Response prometheus = api.get("/actuator/prometheus");

        assertThat(prometheus.status()).isEqualTo(200);
        assertThat(prometheus.text())
                .contains("\nsync_updates_total{")
                .contains("\nsync_commit_latency_seconds_count{")
                .contains("\nsync_commit_batch_updates_count{")
                .contains("\nsync_listener_deliveries_total{")
                .contains("\nsync_feed_state_topics{")
                .contains("\nsync_updates_pending{");
    }

    @Test
    void metricsCountUpdates() {
        double before = updates();

        api.post("/api/state/increment");
        api.post("/api/state/increment");

        assertThat(updates() - before).isEqualTo(2);
    }

    @Test
    void syncEndpointListsTopicsWithoutValues() {
        api.put(1, "confidential note");

        Response sync = api.get("/actuator/sync");

        assertThat(sync.status()).isEqualTo(200);
        assertThat(sync.json().at("/topics/0/name").asString()).isEqualTo("app_state");
        assertThat(sync.text()).doesNotContain("confidential note");
    }

    @ParameterizedTest
    @ValueSource(strings = {"env", "beans", "configprops", "heapdump", "shutdown", "loggers"})
    void otherEndpointsAreNotExposed(String endpoint) {
        assertThat(api.get("/actuator/" + endpoint).status()).isEqualTo(404);
    }

    @Test
    void localModeStartsNoKafkaClient() {
        api.post("/api/state/increment");

        assertThat(api.get("/actuator/health").json().at("/status").asString()).isEqualTo("UP");
        assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .noneMatch(name -> name.startsWith("kafka-") && name.contains("client"));
    }

    private double updates() {
        return api.get("/actuator/metrics/sync.updates")
                .json()
                .at("/measurements/0/value")
                .asDouble();
    }
}
