package io.distsync.boot.internal.config;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.autoconfigure.WholeApplication;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@ServerTest
@FullBuildTest
class SyncConfigEndpointTest extends ConfigApplications {

    private static final String DOCUMENT = "syncconfig/default";
    private static final String WRITABLE = "--management.endpoint.syncconfig.access=unrestricted";

    private final HttpClient client = HttpClient.newHttpClient();
    private String base = "";

    private App startWeb(String... arguments) {
        App app = start(
                application(WholeApplication.class)
                        .web(WebApplicationType.SERVLET)
                        .properties(
                                "server.port=0",
                                "server.address=127.0.0.1",
                                "spring.config.import=sync:",
                                "management.endpoints.web.exposure.include=*",
                                "management.endpoint.health.show-details=always",
                                "management.health.redis.enabled=false"),
                arguments);
        base = "http://127.0.0.1:" + app.context().getEnvironment().getProperty("local.server.port") + "/actuator/";
        return app;
    }

    @Test
    @DisplayName("G7: by default, the endpoint is read-only, and no endpoint shows a value")
    void defaultsAreSafe() throws Exception {
        App app = startWeb("--management.endpoints.enabled-by-default=true");
        app.set("pool.name=hunter2");
        app.write(app.change("default", "pool.max-connections=hunter2").force());

        post(DOCUMENT, 405, Map.of("expectedVersion", 2, "rollBackTo", List.of()));

        for (String path : List.of(
                "syncconfig",
                DOCUMENT,
                DOCUMENT + "?version=1",
                DOCUMENT + "/history",
                "health",
                "env",
                "configprops",
                "sync",
                "sync/config:orders")) {
            assertThat(get(path, 200).toString()).as(path).doesNotContain("hunter2");
        }
        assertThat(get("health", 200).at("/components/sync").toString()).contains("DEGRADED", "cannot be bound to int");
        get(DOCUMENT + "?version=3", 404);
        get(DOCUMENT + "/other", 404);
    }

    @Test
    @DisplayName("G5: the endpoint writes, reports conflicts, imports 300 keys and rolls them back")
    void operatorChangesTheConfiguration() throws Exception {
        App app = startWeb(WRITABLE, "--management.endpoint.syncconfig.show-values=always", "--pool.name=fixed");

        JsonNode applied = post(
                DOCUMENT,
                200,
                Map.of(
                        "expectedVersion",
                        0,
                        "author",
                        "operations",
                        "set",
                        "pool.max-connections=20\npool.name=a\npool.apiKeys[0]=hunter2\npool.target=redis://user:hunter2@db"));
        assertThat(applied.at("/overridden/pool.name").asString()).isEqualTo("commandLineArgs");
        assertThat(applied.toString()).doesNotContain("hunter2");
        assertThat(post(DOCUMENT, 409, Map.of("expectedVersion", 0, "set", "pool.max-connections=30"))
                        .at("/document/values/pool.max-connections")
                        .asString())
                .isEqualTo("20");
        assertThat(post(DOCUMENT, 400, Map.of("expectedVersion", 1, "set", "pool.max-connections=hunter2"))
                        .toString())
                .contains("not-applied")
                .doesNotContain("hunter2");
        post(DOCUMENT, 400, Map.of("set", "pool.name=b"));
        post(DOCUMENT, 400, Map.of("expectedVersion", 1, "rollBackTo", 2));
        post(DOCUMENT, 400, Map.of("expectedVersion", 1, "fileName", "a.yaml", "fileBase64", "?"));
        post("refresh", 200, Map.of());

        byte[] file = ("pool:\r\n  hosts:\r\n" + "  - host\r\n".repeat(300)).getBytes(StandardCharsets.UTF_16);
        post(
                DOCUMENT,
                200,
                Map.of(
                        "expectedVersion",
                        1,
                        "fileName",
                        "hosts.yaml",
                        "fileBase64",
                        file,
                        "remove",
                        "pool.maxConnections"));
        eventually().until(() -> app.pool().hosts().size() == 300 && app.pool().maxConnections() == 10);
        post(DOCUMENT, 200, Map.of("expectedVersion", 2, "rollBackTo", 1));
        eventually().until(() -> app.pool().equals(new Pool(20, "fixed", List.of())));

        JsonNode history = get(DOCUMENT + "/history", 200);
        assertThat(history.at("/versions/0/version").asLong()).isEqualTo(3);
        assertThat(history.at("/versions/0/changedKeys")).hasSize(301);
        assertThat(history.at("/versions/2/author").asString()).isEqualTo("operations");
    }

    @Test
    void requestMayBeStructured() throws Exception {
        App app = startWeb(WRITABLE, "--spring.mvc.servlet.path=/api");
        base = base.replace("/actuator", "/api/actuator");
        Map<String, ?> pool = Map.of("max-connections", 20, "hosts", List.of("a", "b", "\u20ac"));

        post(DOCUMENT, 200, Map.of("expectedVersion", 0, "set", Map.of("pool", pool), "reason", "{\u20ac}"));
        post(DOCUMENT, 200, Map.of("expectedVersion", 1, "set", Map.of("pool.hosts[0]", "c")));
        eventually().until(() -> app.pool().equals(new Pool(20, "main", List.of("c", "b", "\u20ac"))));

        post(DOCUMENT, 200, Map.of("expectedVersion", 2, "set", Map.of("pool.hosts", List.of("d"))));
        eventually().until(() -> app.pool().hosts().equals(List.of("d")));

        post(DOCUMENT, 200, Map.of("expectedVersion", 3, "remove", List.of("pool.hosts", "pool.maxConnections")));
        assertThat(get(DOCUMENT, 200).get("values")).isEmpty();
    }

    @Test
    @DisplayName("O46: a change is called applied only if this node uses its values")
    void changeWithoutEffectIsOnlyStored() throws Exception {
        startWeb(WRITABLE, "--pool.name=fixed", "--sync.config.prefixes=pool").pool();

        assertThat(force(DOCUMENT, 0, "pool.name=a")).contains("\"stored\"", "commandLineArgs");
        assertThat(force(DOCUMENT, 1, "other.key=a")).contains("\"stored\"", "ignores 'other.key'");
        assertThat(force(DOCUMENT, 2, "pool.max-connections=hunter2"))
                .contains("\"stored\"", "rejects the version")
                .doesNotContain("hunter2");
        assertThat(force(DOCUMENT, 3, "pool.max-connections=5")).contains("\"applied\"");
        assertThat(force("syncconfig/prod", 0, "pool.max-connections=5")).contains("\"stored\"", "not active");
    }

    private String force(String document, long version, String set) throws Exception {
        return post(document, 200, Map.of("expectedVersion", version, "set", set, "force", true))
                .toString();
    }

    @Test
    void misspellingsAreReported() throws Exception {
        startWeb(WRITABLE);

        assertThat(post(DOCUMENT, 400, Map.of("expectedVersion", 0, "set", "pool.name=a", "dryrun", true))
                        .toString())
                .contains("not-applied", "'dryrun' is unknown", "dryRun");
        post(DOCUMENT + "?dry-run=true", 400, Map.of("expectedVersion", 0, "set", "pool.name=a"));
        get(DOCUMENT + "?verison=1", 400);

        JsonNode keys = post(
                DOCUMENT + "?_csrf=token",
                200,
                Map.of("expectedVersion", 0, "set", "pool.name=a\npool.nmae=b", "remove", "pool.hots[a,b]"));
        assertThat(keys.get("unbound").toString()).isEqualTo("[\"pool.nmae\"]");
        assertThat(keys.get("warnings")).singleElement().asString().contains("'pool.hots[a,b]' cannot be removed");
        assertThat(post("syncconfig/prdo", 200, Map.of("expectedVersion", 0, "set", "pool.name=a"))
                        .get("warnings")
                        .toString())
                .contains("'prdo' is not active");
    }

    @Test
    @DisplayName("G7: a dry run returns the difference, but does not confirm the guess of a hidden value")
    void dryRunReturnsTheDifference() throws Exception {
        App app = startWeb(WRITABLE, "--management.endpoint.syncconfig.show-values=always");
        app.set("pool.name=a", "pool.max-connections=5", "pool.hosts[0]=x", "pool.password=hunter2");
        String set = "pool.name=b\npool.max-connections=5\npool.size=1\npool.password=";

        JsonNode right = post(
                DOCUMENT,
                200,
                Map.of("expectedVersion", 1, "dryRun", true, "remove", "pool.hosts", "set", set + "hunter2"));
        JsonNode wrong = post(
                DOCUMENT,
                200,
                Map.of("expectedVersion", 1, "dryRun", true, "remove", "pool.hosts", "set", set + "guess"));

        assertThat(right.get("outcome").asString()).isEqualTo("dry-run");
        assertThat(right.toString()).doesNotContain("hunter2");
        assertThat(right.get("difference"))
                .isEqualTo(wrong.get("difference"))
                .isEqualTo(JsonMapper.shared().readTree("""
                        {"added": {"pool.size": "1"}, "removed": {"pool.hosts[0]": "x"}, "replaced": {
                          "pool.name": {"from": "a", "to": "b"}, "pool.password": {"from": "******", "to": "******"}}}
                        """));
        assertThat(get(DOCUMENT, 200).get("version").asLong()).isEqualTo(1);
    }

    @Test
    void oversizedRequestIsRejectedOnTheManagementPort() throws Exception {
        App app = startWeb(WRITABLE, "--management.server.port=0", "--management.server.address=127.0.0.1");
        base = "http://127.0.0.1:" + app.context().getEnvironment().getProperty("local.management.port") + "/actuator/";
        Iterable<byte[]> chunks = Collections.nCopies(45, new byte[1 << 20]);

        JsonNode rejected = send(
                HttpRequest.newBuilder(URI.create(base + DOCUMENT))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofByteArrays(chunks)),
                400);

        assertThat(rejected.toString()).contains("not-applied", "at most 4194304 bytes");
    }

    private JsonNode get(String path, int status) throws Exception {
        return send(HttpRequest.newBuilder(URI.create(base + path)), status);
    }

    private JsonNode post(String path, int status, Map<String, ?> body) throws Exception {
        return send(
                HttpRequest.newBuilder(URI.create(base + path))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(
                                JsonMapper.shared().writeValueAsString(body))),
                status);
    }

    private JsonNode send(HttpRequest.Builder request, int status) throws Exception {
        HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("%s: %s", response.uri(), response.body())
                .isEqualTo(status);
        return JsonMapper.shared().readTree(response.body());
    }
}
