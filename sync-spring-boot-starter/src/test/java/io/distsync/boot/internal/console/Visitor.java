package io.distsync.boot.internal.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.CookieManager;
import java.net.HttpCookie;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Follows the URLs of the console as a browser does. It sees the application through a proxy that adds a prefix and sends no
 * forwarding headers, so a URL that is not relative fails.
 */
final class Visitor {

    private static final String PROXY = "https://proxy.invalid/team/shop";
    private static final Pattern REFERENCE = Pattern.compile("(?:src|href)=\"([^\"]+)\"");
    private static final Pattern LOGIN_TOKEN = Pattern.compile("name=\"_csrf\"[^>]* value=\"([^\"]+)\"");

    private final CookieManager cookies = new CookieManager();
    private final HttpClient client =
            HttpClient.newBuilder().cookieHandler(cookies).build();
    private final Map<String, String> headers = new LinkedHashMap<>();
    private final int port;

    final URI page;

    Visitor(int port, String page) {
        this.port = port;
        this.page = URI.create(PROXY + page);
    }

    Visitor withPassword(String user) {
        headers.put("Authorization", "Basic " + Base64.getEncoder().encodeToString((user + ":secret").getBytes(UTF_8)));
        return this;
    }

    /** Returns the URL to which the login leads. */
    String logIn(String user) throws IOException, InterruptedException {
        URI login = URI.create(PROXY + "/login");
        String token = LOGIN_TOKEN
                .matcher(get(login, "text/html").body())
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        return send(request(login)
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString(
                                "username=" + user + "&password=secret&_csrf=" + token)))
                .headers()
                .firstValue("Location")
                .orElseThrow();
    }

    void loseSession() {
        cookies.getCookieStore().removeAll();
    }

    String cookie(String name) {
        return cookies.getCookieStore().getCookies().stream()
                .filter(cookie -> cookie.getName().equals(name))
                .map(HttpCookie::getValue)
                .findAny()
                .orElseThrow();
    }

    /** Returns the scripts, styles and images of the page. */
    List<URI> files() throws IOException, InterruptedException {
        HttpResponse<String> response = get(page, "text/html");
        assertThat(response.statusCode()).isEqualTo(200);
        return REFERENCE
                .matcher(response.body())
                .results()
                .map(match -> page.resolve(match.group(1)))
                .toList();
    }

    Session session() throws IOException, InterruptedException {
        URI url = files().get(0).resolve("session");
        HttpResponse<String> response = get(url, "application/json");
        assertThat(response.statusCode()).isEqualTo(200);
        return new Session(url, response);
    }

    record Session(URI url, HttpResponse<String> response) {

        JsonNode json() {
            return JsonMapper.shared().readTree(response.body());
        }

        URI endpoint(String id, String rest) {
            return url.resolve(json().at("/endpoints/" + id).asString() + rest);
        }

        String header(String name) {
            return response.headers().firstValue(name).orElse("");
        }

        Map<String, String> csrf() {
            return Map.of(header("Sync-Csrf-Header"), header("Sync-Csrf-Token"));
        }
    }

    HttpResponse<String> get(URI url, String accept) throws IOException, InterruptedException {
        return send(request(url).header("Accept", accept));
    }

    boolean mayOnlyRead(Session session) throws IOException, InterruptedException {
        HttpResponse<String> response = get(session.endpoint("syncadmin", "/bells"), "application/json");
        assertThat(response.statusCode()).isEqualTo(200);
        return response.headers().allValues("Sync-Access").contains("read-only");
    }

    /** Takes an action, and returns the status. */
    int ring(Session session, Map<String, String> csrf) throws IOException, InterruptedException {
        HttpRequest.Builder request = request(session.endpoint("syncadmin", "/bells"))
                .header("Accept", "application/json")
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{\"id\": \"a\", \"action\": \"ring\", \"expected\": \"1\"}"));
        csrf.forEach(request::header);
        return send(request).statusCode();
    }

    private HttpRequest.Builder request(URI url) {
        assertThat(url.toString()).startsWith(PROXY + "/");
        HttpRequest.Builder request = HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + port + url.toString().substring(PROXY.length())));
        headers.forEach(request::header);
        return request;
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
