package io.distsync.boot.internal.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.internal.console.Visitor.Session;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.Machine;
import io.distsync.testsupport.tier.ServerTest;
import java.io.Closeable;
import java.io.File;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the console over HTTP. Each test combines several features of a deployment, because a start is slow. */
@ServerTest
class ConsoleDeploymentTest {

    private static final Path WEBFLUX = Path.of("target/webflux");
    private static final String REACTIVE = "spring.main.web-application-type=reactive";

    private final int port = Ports.free();
    private final List<Closeable> started = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (Closeable each : started) {
            each.close();
        }
    }

    @Test
    void formLoginWorksOnAManagementPortWithMappedPaths() throws Exception {
        started.add(
                ConsoleApplication.start(arguments(managementPort(), secured(ConsoleApplication.ServletForm.class))));

        assertFormLogin();
    }

    @Test
    @FullBuildTest
    void formLoginWorksOnWebFlux() throws Exception {
        startIsolated(
                withWebFlux(classPath()), managementPort(), secured(ConsoleApplication.ReactiveForm.class), REACTIVE);

        assertFormLogin();
    }

    private String managementPort() {
        return "server.port=0 management.server.address=127.0.0.1 management.server.port=" + port
                + " management.endpoints.web.base-path=/manage"
                + " management.endpoints.web.path-mapping.syncconsole=tools/console"
                + " management.endpoints.web.path-mapping.syncadmin=api/cluster";
    }

    private void assertFormLogin() throws Exception {
        Visitor operator = new Visitor(port, "/manage/tools/console?kind=locks&id=a%2Fb");
        assertThat(operator.get(operator.page, "text/html").statusCode()).isEqualTo(302);
        assertThat(operator.logIn("olga"))
                .as("a shared link survives the login")
                .contains("/tools/console?kind=locks&id=a%2Fb");
        assertPageWorks(operator);

        Session session = operator.session();
        assertThat(session.json().at("/user").asString()).isEqualTo("olga");
        assertThat(session.header("Sync-Authorization")).isEmpty();
        assertThat(operator.ring(session, Map.of())).isEqualTo(403);
        assertThat(operator.ring(session, session.csrf())).isEqualTo(200);

        operator.loseSession();
        assertThat(operator.get(session.url(), "application/json").statusCode()).isIn(302, 401);
        assertThat(operator.ring(session, session.csrf())).isIn(302, 401, 403);
        operator.logIn("olga");
        assertThat(operator.ring(session, operator.session().csrf())).isEqualTo(200);

        Visitor viewer = new Visitor(port, "/manage/tools/console");
        viewer.logIn("victor");
        assertPageWorks(viewer);
        assertThat(viewer.ring(session, viewer.session().csrf())).isEqualTo(403);
        assertThat(viewer.mayOnlyRead(session)).isTrue();
        assertThat(operator.mayOnlyRead(session)).isFalse();
    }

    @Test
    @FullBuildTest
    void basicLoginAndPlainCookieTokenWorkBelowAContextPath() throws Exception {
        started.add(ConsoleApplication.start(arguments(
                "server.port=" + port + " server.servlet.context-path=/shop spring.mvc.servlet.path=/mvc",
                secured(ConsoleApplication.ServletCookie.class))));
        Visitor operator = new Visitor(port, "/shop/mvc/actuator/syncconsole").withPassword("olga");

        assertPageWorks(operator);
        Session session = operator.session();
        assertThat(session.header("Sync-Authorization")).isNotEmpty();
        assertThat(operator.ring(session, Map.of())).isIn(401, 403);
        assertThat(session.header("Sync-Csrf-Token")).isEqualTo(operator.cookie("XSRF-TOKEN"));
        assertThat(operator.ring(session, session.csrf())).isEqualTo(200);
        assertThat(operator.mayOnlyRead(session)).isFalse();
        assertThat(operator.withPassword("victor").mayOnlyRead(session)).isTrue();
    }

    @Test
    @FullBuildTest
    void basicLoginAndMaskedCookieTokenWorkBelowABasePathOnWebFlux() throws Exception {
        startIsolated(
                withWebFlux(classPath()),
                "server.port=" + port + " spring.webflux.base-path=/shop",
                secured(ConsoleApplication.ReactiveCookie.class),
                REACTIVE);
        Visitor operator = new Visitor(port, "/shop/actuator/syncconsole").withPassword("olga");

        assertPageWorks(operator);
        Session session = operator.session();
        assertThat(session.header("Sync-Authorization")).isNotEmpty();
        assertThat(operator.ring(session, Map.of(session.header("Sync-Csrf-Header"), operator.cookie("XSRF-TOKEN"))))
                .isEqualTo(403);
        assertThat(operator.ring(session, session.csrf())).isEqualTo(200);
        assertThat(operator.mayOnlyRead(session)).isFalse();
        assertThat(operator.withPassword("victor").mayOnlyRead(session)).isTrue();
    }

    @ParameterizedTest
    @FullBuildTest
    @CsvSource({"servlet, /, /syncconsole", "reactive, /actuator, /actuator/syncconsole"})
    void consoleNeedsNoSpringSecurity(String stack, String basePath, String page) throws Exception {
        Stream<Path> jars = classPath().filter(jar -> !jar.toFile().getName().matches("spring-(boot-)?security-.*"));
        startIsolated(
                stack.equals("reactive") ? withWebFlux(jars) : jars,
                "server.port=" + port,
                "spring.main.web-application-type=" + stack,
                "management.endpoints.web.base-path=" + basePath);
        Visitor visitor = new Visitor(port, page);

        assertPageWorks(visitor);
        Session session = visitor.session();
        assertThat(session.header("Sync-Csrf-Token")).isEmpty();
        assertThat(visitor.ring(session, Map.of())).isEqualTo(200);
        assertThat(visitor.mayOnlyRead(session)).isFalse();
    }

    private static void assertPageWorks(Visitor visitor) throws Exception {
        for (URI file : visitor.files()) {
            HttpResponse<String> response = visitor.get(file, "*/*");
            assertThat(response.statusCode()).as("%s", file).isEqualTo(200);
            assertThat(response.headers().firstValue("Content-Type").orElseThrow())
                    .startsWith(Map.of("js", "text/javascript", "css", "text/css", "svg", "image/svg+xml")
                            .get(file.getPath().replaceAll(".*\\.", "")));
        }
        Session session = visitor.session();
        assertThat(session.header("Cache-Control")).contains("no-store");
        assertThat(session.header("X-Frame-Options")).isEqualTo("DENY");
        assertThat(session.json().at("/endpoints").propertyNames()).containsExactly("syncadmin", "syncconfig");
        assertThat(session.json().at("/writable").toString()).isEqualTo("[\"syncadmin\"]");
        assertThat(session.json().at("/missing/syncconfig/reading")).isEmpty();
        assertThat(session.json().at("/missing/syncconfig/changes").toString())
                .contains("management.endpoint.syncconfig.access=unrestricted");
        assertThat(visitor.get(session.endpoint("syncadmin", ""), "application/json")
                        .body())
                .contains("bells");
        assertThat(visitor.get(session.endpoint("syncconfig", ""), "application/json")
                        .body())
                .contains("versions");
        assertThat(visitor.get(session.url().resolve("missing.js"), "*/*").statusCode())
                .isEqualTo(404);
    }

    private static String secured(Class<?> rules) {
        return "test.security=true spring.main.sources=" + rules.getName();
    }

    private static String[] arguments(String... settings) {
        return Stream.of(String.join(" ", settings).split(" ", -1))
                .map("--"::concat)
                .toArray(String[]::new);
    }

    private static Stream<Path> classPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(Path::of);
    }

    private static Stream<Path> withWebFlux(Stream<Path> jars) {
        Machine.assume(Files.isDirectory(WEBFLUX), "the profile 'full' copies WebFlux");
        return Stream.concat(
                jars,
                Stream.of("spring-webflux.jar", "spring-boot-webflux.jar", "spring-boot-http-codec.jar")
                        .map(WEBFLUX::resolve));
    }

    /** Spring Security must see WebFlux, so both need the same class loader. */
    private void startIsolated(Stream<Path> jars, String... settings) throws Exception {
        List<URL> urls = new ArrayList<>();
        for (Path jar : jars.toList()) {
            urls.add(jar.toUri().toURL());
        }
        URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        started.add(loader);
        Thread thread = Thread.currentThread();
        ClassLoader original = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            started.add(0, (Closeable) loader.loadClass(ConsoleApplication.class.getName())
                    .getMethod("start", String[].class)
                    .invoke(null, (Object) arguments(settings)));
        } finally {
            thread.setContextClassLoader(original);
        }
    }
}
