package io.distsync.boot.internal.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.admin.StaleActionException;
import io.distsync.boot.autoconfigure.WholeApplication;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.testsupport.tier.ServerTest;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.Banner;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the endpoint over HTTP, with a kind of the application. */
@ServerTest
class SyncAdminEndpointTest {

    private static final String NAME = " /a//b/../ 报表 a+b&c=d,e;f%2F?# ";
    private static final String ACCESS = "management.endpoint.syncadmin.access=unrestricted";

    private final HttpClient client = HttpClient.newHttpClient();
    private final Doors doors = new Doors();

    @ParameterizedTest
    @DisplayName("O1: only the endpoint's own access property allows actions, and values are hidden")
    @ValueSource(
            strings = {
                "management.endpoints.access.default=unrestricted",
                ACCESS + " management.endpoints.access.max-permitted=read-only"
            })
    void closedByDefault(String properties) throws Exception {
        try (var node = start(properties.split(" "))) {
            JsonNode door = get(node, "/doors", 200).at("/resources/0");

            assertThat(door.at("/name").asString()).isEqualTo(NAME);
            assertThat(door.at("/details").isEmpty()).isTrue();
            assertThat(door.at("/actions").isEmpty()).isTrue();
            assertThat(get(node, "", 200).at("/actionsAllowed").asBoolean()).isFalse();
            open(node, "7", 405);
            assertThat(doors.opened).isEmpty();
        }
    }

    @Test
    void actionReportsItsOutcomeAndIsAudited() throws Exception {
        try (var node = start(ACCESS, "management.endpoint.syncadmin.show-values=always")) {
            JsonNode door = get(node, "/doors?id=" + URLEncoder.encode(NAME, UTF_8), 200);
            assertThat(door.at("/details/code").asString()).isEqualTo("1234");

            assertThat(open(node, door.at("/actions/0/expected").asString(), 200))
                    .contains("\"applied\"");
            assertThat(open(node, "6", 409)).contains("not-applied", "another state");
            assertThat(open(node, "down", 503)).contains("not-applied");
            assertThat(open(node, "lost", 504)).contains("unknown");

            assertThat(doors.opened).containsExactly(NAME);
            JsonNode audit = get(node, "/audit", 200);
            assertThat(audit.findValuesAsString("outcome"))
                    .containsExactly("unknown", "not-applied", "not-applied", "applied");
            assertThat(audit.findValuesAsString("actor")).containsOnly("ada (not authenticated)");
            get(node, "/doors?id=other", 404);
            assertThat(get(node, "/doors?limit=501", 400).toString()).contains("1 to 500");
            assertThat(get(node, "/windows", 400).toString()).contains("doors");
        }
    }

    @Test
    void everyFieldIsUsedOrRefusedWithAReason() throws Exception {
        try (var node = start(ACCESS)) {
            assertThat(post(node, "/doors", opening("dryRun", true), 400)).contains("not-applied", "'dryRun'");
            assertThat(post(node, "/doors", opening("value", "1"), 400)).contains("not-applied", "'value'");
            assertThat(post(node, "/doors?dryRun=true", opening("reason", ""), 400))
                    .contains("'dryRun'");
            assertThat(post(node, "/doors", opening("reason", List.of()), 400)).contains("not-applied", "'reason'");
            assertThat(get(node, "/doors?limit=x", 400).toString()).contains("limit must be", "'x'");
            assertThat(get(node, "/doors?filtre=a", 400).toString()).contains("'filtre'");
            assertThat(doors.opened).isEmpty();

            post(node, "/doors?_csrf=token", opening("width", "half"), 200);

            assertThat(doors.opened).containsExactly(NAME + "half");
            assertThat(post(
                            node,
                            "/topics",
                            Map.of("id", "a", "action", "edit", "expected", "1", "value", Map.of("b", 1)),
                            409))
                    .contains("does not exist");
        }
    }

    private static Map<String, Object> opening(String field, Object value) {
        return Map.of("id", NAME, "action", "open", "expected", "7", field, value);
    }

    private ConfigurableApplicationContext start(String... properties) {
        return new SpringApplicationBuilder(WholeApplication.class)
                .bannerMode(Banner.Mode.OFF)
                .initializers(context -> context.getBeanFactory().registerSingleton("doors", doors))
                .properties("server.port=0", "server.address=127.0.0.1")
                .properties("management.endpoints.web.exposure.include=syncadmin")
                .properties(properties)
                .run();
    }

    private JsonNode get(ConfigurableApplicationContext node, String path, int status) throws Exception {
        return JsonMapper.shared().readTree(send(request(node, path), status));
    }

    private String open(ConfigurableApplicationContext node, String expected, int status) throws Exception {
        return post(node, "/doors", Map.of("id", NAME, "action", "open", "expected", expected, "actor", "ada"), status);
    }

    private String post(ConfigurableApplicationContext node, String path, Map<String, Object> fields, int status)
            throws Exception {
        String body = JsonMapper.shared().writeValueAsString(fields);
        return send(
                request(node, path)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body)),
                status);
    }

    private static HttpRequest.Builder request(ConfigurableApplicationContext node, String path) {
        String port = node.getEnvironment().getRequiredProperty("local.server.port");
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/actuator/syncadmin" + path));
    }

    private String send(HttpRequest.Builder request, int status) throws Exception {
        HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return response.body();
    }

    private static final class Doors implements ResourceKind {

        final List<String> opened = new CopyOnWriteArrayList<>();

        @Override
        public String name() {
            return "doors";
        }

        @Override
        public ResourcePage list(ResourceQuery query) {
            return ResourcePage.of(find(NAME, query).stream().toList(), query);
        }

        @Override
        public Optional<Resource> find(String id, ResourceQuery query) {
            return Optional.of(id)
                    .filter(NAME::equals)
                    .map(name -> Resource.builder(name, name)
                            .detail("code", query.showValues() ? "1234" : null)
                            .offer(new Resource.Offer("open", "", "7", List.of("width"), "Anyone can enter."))
                            .build());
        }

        @Override
        public void perform(Action action) {
            switch (action.expected()) {
                case "7" -> opened.add(action.id() + action.arguments().getOrDefault("width", ""));
                case "down" -> throw new BackendUnavailableException("no connection");
                case "lost" -> throw new OutcomeUnknownException("no reply");
                default -> throw new StaleActionException(action, "the door has another state");
            }
        }
    }
}
