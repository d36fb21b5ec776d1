package io.distsync.cluster;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.io.ClassPathResource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Serves the page that shows and controls all nodes. The page belongs to no node, so it survives each of them. This class only
 * relays what each node reports: it has no connection to the store.
 */
final class ClusterPage {

    private static final JsonMapper JSON = JsonMapper.shared();
    private static final Pattern NODE_PATH = Pattern.compile("/nodes/(\\w+)/(\\w+)");
    private static final String POLICY =
            "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private final Cluster cluster;
    private final Set<String> hosts;

    ClusterPage(Cluster cluster, int port) {
        this.cluster = cluster;
        String suffix = port == 80 ? "" : ":" + port;
        hosts = Set.of(Node.HOST + suffix, "localhost" + suffix);
    }

    void serveOn(HttpServer server) {
        server.createContext("/", this::handle);
        server.setExecutor(Executors.newCachedThreadPool());
        server.start();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Reply reply = replyTo(exchange);
            Headers headers = exchange.getResponseHeaders();
            headers.set("Content-Type", reply.type() + "; charset=utf-8");
            headers.set("Content-Security-Policy", POLICY);
            headers.set("Cross-Origin-Resource-Policy", "same-origin");
            headers.set("X-Content-Type-Options", "nosniff");
            headers.set("Cache-Control", "no-store");
            if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.sendResponseHeaders(reply.status(), -1);
            } else {
                byte[] body = reply.body().getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(reply.status(), body.length);
                exchange.getResponseBody().write(body);
            }
        }
    }

    private Reply replyTo(HttpExchange exchange) {
        String method = exchange.getRequestMethod().equals("HEAD") ? "GET" : exchange.getRequestMethod();
        if (!isFromThisPage(method, exchange.getRequestHeaders())) {
            return Reply.problem(
                    403, "Only the page at the address that the command has printed may control the cluster.");
        }
        try {
            return route(method, exchange.getRequestURI().getPath());
        } catch (IOException | RuntimeException e) {
            return Reply.problem(500, e.toString());
        }
    }

    /** The host exposes a foreign name that resolves to loopback. The origin exposes a form or a script of a foreign page. */
    private boolean isFromThisPage(String method, Headers headers) {
        String host = String.valueOf(headers.getFirst("Host"));
        return hosts.contains(host) && (method.equals("GET") || ("http://" + host).equals(headers.getFirst("Origin")));
    }

    private Reply route(String method, String path) throws IOException {
        Matcher parts = NODE_PATH.matcher(path);
        for (Node node : cluster.nodes()) {
            if (parts.matches() && node.name().equals(parts.group(1))) {
                return route(method, node, parts.group(2));
            }
        }
        return switch (method + " " + path) {
            case "GET /" -> Reply.file("cluster/index.html", "text/html");
            case "GET /cluster.js" -> Reply.file("cluster/cluster.js", "text/javascript");
            case "GET /cluster.css" -> Reply.file("cluster/cluster.css", "text/css");
            case "GET /panel.js" -> Reply.file("static/panels/panel.js", "text/javascript");
            case "GET /app.css" -> Reply.file("static/app.css", "text/css");
            case "GET /favicon.svg" -> Reply.file("static/favicon.svg", "image/svg+xml");
            case "GET /cluster" ->
                Reply.json(
                        200,
                        Map.of(
                                "mode",
                                cluster.mode().id(),
                                "store",
                                cluster.mode().store(),
                                "started",
                                cluster.isStarted()));
            default -> Reply.NOT_FOUND;
        };
    }

    private Reply route(String method, Node node, String action) throws IOException {
        return switch (method + " " + action) {
            case "GET view" -> view(node);
            case "GET job" -> Reply.json(200, JSON.readTree(node.get("/api/job").orElse("{}")));
            case "POST increment" -> update(node, "/api/state/increment");
            case "POST burst" -> update(node, "/api/state/burst?n=100");
            case "POST stop" -> control(node::stop);
            case "POST kill" -> control(node::kill);
            case "POST start" -> control(node::restart);
            default -> Reply.NOT_FOUND;
        };
    }

    private static Reply view(Node node) {
        Node.Status status = node.probe();
        Map<String, Object> view =
                new HashMap<>(Map.of("status", status, "url", node.url(), "startedAt", node.startedAtMillis()));
        node.failure().ifPresent(cause -> view.put("failure", cause));
        if (status == Node.Status.RUNNING) {
            for (String resource : List.of("state", "nodes", "changes")) {
                node.get("/api/" + resource).ifPresent(json -> view.put(resource, JSON.readTree(json)));
            }
        }
        return Reply.json(200, view);
    }

    /** The page shows a client error as not applied, and a server error without an outcome as unknown. */
    private static Reply update(Node node, String path) {
        try {
            long sentAt = System.currentTimeMillis();
            HttpResponse<String> response = node.post(path);
            return Reply.json(
                    response.statusCode(),
                    JSON.readValue(response.body(), ObjectNode.class).put("sentAt", sentAt));
        } catch (ConnectException | HttpConnectTimeoutException e) {
            return Reply.problem(409, "The node accepts no requests.");
        } catch (IOException e) {
            return Reply.problem(502, "The node did not respond.");
        }
    }

    private Reply control(Control control) throws IOException {
        if (!cluster.isStarted()) {
            return Reply.problem(409, "The cluster is still starting.");
        }
        control.apply();
        return Reply.json(202, Map.of());
    }

    private interface Control {
        void apply() throws IOException;
    }

    private record Reply(int status, String type, String body) {

        static final Reply NOT_FOUND = problem(404, "The cluster's page has no such resource.");

        static Reply json(int status, Object value) {
            return new Reply(status, "application/json", JSON.writeValueAsString(value));
        }

        static Reply problem(int status, String detail) {
            return json(status, Map.of("detail", detail));
        }

        static Reply file(String resource, String type) throws IOException {
            return new Reply(200, type, new ClassPathResource(resource).getContentAsString(StandardCharsets.UTF_8));
        }
    }
}
