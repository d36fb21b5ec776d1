package io.distsync.sample;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourceQuery;
import io.distsync.registry.SyncRegistry;
import io.distsync.sample.Api.Response;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;

/** Tests a single node in local mode. {@link RedisModeTest} covers two nodes on one store. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT, properties = "sample.node=tester")
@ServerTest
class ClusterApiTest {

    @LocalServerPort
    private int port;

    private Api api;

    @BeforeEach
    void awaitLeader() {
        api = new Api(port);
        eventually().until(() -> !leaderSince().isEmpty());
    }

    @Test
    void nodeListReportsAddressStatusAndLeader() {
        JsonNode nodes = api.get("/api/nodes").json();

        assertThat(nodes.at("/node").asString()).isEqualTo("tester");
        assertThat(nodes.at("/status").asString()).isEqualTo("CURRENT");
        assertThat(nodes.at("/nodes").size()).isEqualTo(1);
        JsonNode node = nodes.at("/nodes/0");
        assertThat(node.propertyNames())
                .containsExactlyInAnyOrder("name", "host", "port", "status", "startedAt", "leaderSince", "lock");
        assertThat(node.at("/name").asString()).isEqualTo("tester");
        assertThat(node.at("/host").asString()).isEqualTo("localhost");
        assertThat(node.at("/port").asInt()).isEqualTo(port);
        assertThat(node.at("/status").asString()).isEqualTo("UP");
    }

    @Test
    void ownPageShowsThatTheNodeIsOutOfService(@Autowired SyncRegistry registry) {
        offer(registry.inventory(), "out-of-service");
        eventually()
                .until(() -> api.get("/api/nodes")
                        .json()
                        .at("/nodes/0/status")
                        .asString()
                        .equals("DRAINING"));

        offer(registry.inventory(), "in-service");
        eventually()
                .until(() -> api.get("/api/nodes")
                        .json()
                        .at("/nodes/0/status")
                        .asString()
                        .equals("UP"));
    }

    private static void offer(ResourceKind services, String action) {
        Resource.Offer offer = services.find("sample", ResourceQuery.defaults()).orElseThrow().actions().stream()
                .filter(each -> each.name().equals(action))
                .findFirst()
                .orElseThrow();
        services.perform(new Action(services.name(), "sample", action, offer.target(), offer.expected(), Map.of()));
    }

    @Test
    void onlyCandidateIsReelectedAfterResigning() {
        String before = leaderSince();

        assertThat(api.post("/api/nodes/resign").status()).isEqualTo(202);

        eventually().until(this::leaderSince, since -> !since.isEmpty() && !since.equals(before));
    }

    @Test
    void lockIsReleasedAfterTheRequestedTime() {
        assertThat(api.post("/api/lock/hold?seconds=1").status()).isEqualTo(202);
        assertProblem(api.post("/api/lock/hold?seconds=1"), 409);

        eventually().until(() -> lock("state").equals("RELEASED"));
        assertThat(lock("token")).isEmpty();
    }

    @Test
    void guardedWriteWaitsForTheDemoLock() {
        api.post("/api/lock/hold?seconds=2");
        eventually().until(() -> lock("state").equals("HELD"));
        Instant heldUntil = Instant.parse(lock("at"));

        assertThat(write("").status()).isEqualTo(200);

        assertThat(Instant.now()).isAfterOrEqualTo(heldUntil);
        eventually().until(() -> lock("state").equals("RELEASED"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "61", "-1", "soon", "99999999999999999999"})
    void invalidHoldTimeIsRejected(String seconds) {
        assertProblem(api.post("/api/lock/hold?seconds=" + seconds), 400);
    }

    @Test
    void oldTokenIsAcceptedUntilANewerTokenWrites() {
        String old = token();
        long writes = write("?token=" + old).json().at("/value/writes").asLong();

        Response newer = write("");
        Response rejected = write("?token=" + old);

        assertThat(newer.status()).isEqualTo(200);
        assertThat(newer.json().at("/value/lastBy").asString()).isEqualTo("tester");
        assertThat(newer.json().at("/token").asString()).isGreaterThan(old);
        assertProblem(rejected, 409);
        assertThat(rejected.json().at("/outcome").asString()).isEqualTo("not-applied");
        assertThat(rejected.json().at("/detail").asString())
                .isEqualTo(
                        "topic 'guarded' was not written: fence 'demo' has seen a newer token than %s: %s",
                        old, newer.json().at("/token").asString());
        assertThat(write("").json().at("/value/writes").asLong()).isEqualTo(writes + 2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "1",
                "x000000000000000-0000000000000001",
                "ffffffffffffffff-0000000000000001",
                "7fffffffffffffff-7fffffffffffffff"
            })
    void malformedOrUngrantedTokenIsRejected(String token) {
        Response rejected = write("?token=" + token);

        assertProblem(rejected, 400);
        assertThat(rejected.json().at("/errors/0/field").asString()).isEqualTo("token");
        assertThat(write("").status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/api/nodes/resign", "/api/lock/hold", "/api/guarded/token", "/api/guarded/write"})
    void actionsRequireASameOriginPost(String path) {
        assertProblem(api.call("POST", path, null, "Sec-Fetch-Site", "cross-site"), 403);
        assertProblem(api.get(path), 405);
    }

    private String leaderSince() {
        return api.get("/api/nodes").json().at("/nodes/0/leaderSince").asString("");
    }

    private String lock(String field) {
        return api.get("/api/nodes").json().at("/nodes/0/lock/" + field).asString("");
    }

    private String token() {
        return api.post("/api/guarded/token").json().at("/token").asString();
    }

    private Response write(String query) {
        return api.post("/api/guarded/write" + query);
    }

    private static void assertProblem(Response response, int status) {
        assertThat(response.status()).as(response.text()).isEqualTo(status);
        assertThat(response.header("Content-Type")).isEqualTo("application/problem+json");
    }
}
