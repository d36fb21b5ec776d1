package io.distsync.presence.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.sample.Browser;
import io.distsync.testsupport.ChildJvm;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.openqa.selenium.Keys;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Nodes of the {@link PresenceApplication} on one Redis, with the defaults of Spring Security. */
final class PresenceCluster implements AutoCloseable {

    static final String CLASS_PATH = System.getProperty("java.class.path");

    static final String SHARED_SESSIONS = "--spring.profiles.active=shared-sessions";

    private static final Duration PROCESS_TIMEOUT = Duration.ofMinutes(3);

    private final RedisServer redis = RedisServer.start(Durability.NONE);
    private final List<Runnable> closers = new ArrayList<>();

    /** The port of a node that runs as long as the cluster. */
    final int port = Ports.free();

    final ConfigurableApplicationContext node = startNode(port);
    final SyncMap<String> online = node.getBean(SyncService.class).map(Topic.of("online", String.class));

    ConfigurableApplicationContext startNode(int serverPort, String... more) {
        ConfigurableApplicationContext context = SpringApplication.run(
                PresenceApplication.class, arguments(serverPort, more).toArray(String[]::new));
        closers.add(context::close);
        return context;
    }

    Process startProcess(String classPath, int serverPort, Path directory, String... more) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ChildJvm.shortLived(256));
        command.addAll(List.of("-cp", classPath, PresenceApplication.class.getName()));
        command.addAll(arguments(serverPort, more));
        command.add("--logging.level.io.distsync.presence=info");
        Path log = Files.createTempFile(directory, "node", ".log");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        closers.add(() -> process.destroyForcibly().onExit().join());
        eventually()
                .atMost(PROCESS_TIMEOUT)
                .failFast(() ->
                        assertThat(process.isAlive()).as(Files.readString(log)).isTrue())
                .until(() -> Files.readString(log).contains("Started PresenceApplication"));
        return process;
    }

    private List<String> arguments(int serverPort, String... more) {
        Stream<String> common = Stream.of(
                "--spring.config.name=none",
                "--spring.main.banner-mode=off",
                "--test.security=true",
                "--server.address=127.0.0.1",
                "--server.port=" + serverPort,
                "--sync.mode=redis",
                "--sync.timeout=20s",
                "--sync.streams.keep-alive=2s",
                "--sync.retention=1000000",
                "--spring.data.redis.host=127.0.0.1",
                "--spring.data.redis.port=" + redis.port());
        return Stream.concat(common, Stream.of(more)).toList();
    }

    SteadyWrites startWrites() {
        Random random = new Random(1);
        return new SteadyWrites(count -> online.commit(commit ->
                commit.put("tab" + random.nextInt(100), "user" + count).delete("tab" + random.nextInt(100))));
    }

    /** Waits until the manual's page and the variable {@code copy} of the current tab equal the store. */
    void awaitStoredEntries(Browser browser) {
        eventually().untilAsserted(() -> {
            Map<String, String> stored = new TreeMap<>();
            online.readAllAsync("").join().entries().forEach(entry -> stored.put(entry.key(), entry.value()));
            assertThat(browser.script("return copy")).isEqualTo(stored);
            assertThat(browser.text("online"))
                    .isEqualTo(stored.values().stream().distinct().sorted().collect(Collectors.joining(", ")));
            assertThat(browser.text("status")).isEqualTo("CURRENT");
        });
    }

    /** Opens the manual's page in a new tab through the login form, and returns the tab. */
    static String logIn(Browser browser, String address, String user) {
        String tab = browser.openPlainTab(address);
        browser.type("username", user);
        browser.type("password", PresenceApplication.PASSWORD + Keys.ENTER);
        browser.awaitText("status", "CURRENT");
        return tab;
    }

    /** Leaves the current tab visible, so that only the server can end its stream. */
    static void logOut(Browser browser) {
        browser.script("""
            const csrf = await (await fetch('csrf')).json();
            await fetch('logout', { method: 'POST', headers: { [csrf.headerName]: csrf.token } });
            """);
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
        redis.close();
    }
}
