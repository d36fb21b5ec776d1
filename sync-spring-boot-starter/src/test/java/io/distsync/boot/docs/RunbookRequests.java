package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.context.ApplicationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The {@code curl} commands of one section of the runbook. A test sends them to a node, in the order of the page. */
final class RunbookRequests {

    private static final Pattern CURL = Pattern.compile(
            "^ *curl \\S+ '?localhost:8080(/actuator/syncadmin[^ '\\n]*)'?(?:.* -d '(.*)'|.*)$", Pattern.MULTILINE);

    private final HttpClient client = HttpClient.newHttpClient();
    private final String origin;
    private final Deque<MatchResult> remaining;

    /** @param heading the title of a section, which ends at the next heading */
    RunbookRequests(ApplicationContext node, String heading) {
        origin = "http://127.0.0.1:" + node.getEnvironment().getRequiredProperty("local.server.port");
        String section = Stream.of(OperatorDocumentsTest.runbook().split("(?m)^#+ "))
                .filter(each -> each.startsWith(heading + "\n"))
                .findAny()
                .orElseThrow(() -> new AssertionError("the runbook has no section '" + heading + "'"));
        remaining = new ArrayDeque<>(
                CURL.matcher(section.replace("\\\n", "")).results().toList());
    }

    /** Repeats the next command, which reads, until its response passes the test. */
    JsonNode read(Predicate<JsonNode> test) {
        MatchResult command = remaining.remove();
        assertThat(command.group(2)).as("the body of %s", command.group()).isNull();
        return eventually().until(() -> send(request(command)), test);
    }

    /** Sends the next command, which acts. Its placeholders take their values from the action of that name in the resource. */
    void act(JsonNode resource) throws IOException, InterruptedException {
        MatchResult command = remaining.remove();
        ObjectNode body = (ObjectNode) JsonMapper.shared().readTree(command.group(2));
        JsonNode offer = offer(resource, body.path("action").asString());
        for (String field : List.of("target", "expected")) {
            if (body.path(field).asString("").equals(field.toUpperCase(Locale.ROOT))) {
                body.set(field, offer.path(field));
            }
        }
        JsonNode response = post(request(command), body);
        assertThat(response.path("outcome").asString()).as("%s", response).isEqualTo("applied");
    }

    /** Sends an action that the page names without a command, and returns the response. */
    JsonNode act(String kind, String id, String action) throws IOException, InterruptedException {
        JsonNode offer = offer(get(kind + "?id=" + id), action);
        ObjectNode body = JsonMapper.shared().createObjectNode().put("id", id).put("action", action);
        body.set("target", offer.path("target")).set("expected", offer.path("expected"));
        return post(HttpRequest.newBuilder(URI.create(origin + "/actuator/syncadmin/" + kind)), body);
    }

    private static JsonNode offer(JsonNode resource, String action) {
        return resource.path("actions")
                .valueStream()
                .filter(each -> each.path("name").asString().equals(action))
                .findFirst()
                .orElseThrow(() -> new AssertionError(resource + " does not offer " + action));
    }

    private JsonNode post(HttpRequest.Builder request, JsonNode body) throws IOException, InterruptedException {
        return send(request.header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body.toString())));
    }

    /** Reads a path below the endpoint that the page does not show. */
    JsonNode get(String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(URI.create(origin + "/actuator/syncadmin/" + path)));
    }

    private HttpRequest.Builder request(MatchResult command) {
        return HttpRequest.newBuilder(URI.create(origin + command.group(1)));
    }

    private JsonNode send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return JsonMapper.shared()
                .readTree(client.send(request.build(), HttpResponse.BodyHandlers.ofString())
                        .body());
    }
}
