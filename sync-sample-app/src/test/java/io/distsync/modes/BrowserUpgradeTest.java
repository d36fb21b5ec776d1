package io.distsync.modes;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.presence.docs.Nginx;
import io.distsync.presence.docs.SteadyWrites;
import io.distsync.sample.Browser;
import io.distsync.testsupport.ReleasedJars;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.web.client.RestClient;

/**
 * Upgrades three nodes under load and rolls one back, while two pages stay open. All nodes write, but nginx knows only
 * two, so the pages must move to one of them when the other stops. A failed test keeps the output of the nodes in its
 * temporary directory.
 */
@ServerTest
@FullBuildTest
class BrowserUpgradeTest {

    private static final String CURRENT = "current";

    /** Notes each repetition, further reset, and copy that lacks a part of a commit. After write n, the items above n / 2 exist. */
    private static final String RECORDER = """
        Object.assign(window, { copy: new Map(), revision: 0, faults: [] });
        function record({ reset, changes }) {
          if (reset && revision) faults.push(`reset after ${revision}`);
          const revisions = changes.map(({ version }) => Number(/-(\\d+)@/.exec(version)[1]));
          if (!reset && revisions.some((next) => next <= revision)) faults.push(`${revisions} after ${revision}`);
          revision = Math.max(revision, ...revisions);
          const items = [...copy.keys()].filter((key) => key.startsWith('item')).length;
          if (items !== Math.ceil((copy.get('last') ?? 0) / 2)) faults.push(`${items} items at ${copy.get('last')}`);
        }
        """;

    private static final String SCRIPT = """
        const { followMap } = await import('/distsync/follow.js');
        followMap(arguments[0], (entries, status, { message }) => {
          copy = entries;
          if (message) record(message);
        }, { pauseAfter: Infinity });
        """;

    /** Reads the messages without the script. */
    private static final String EVENT_SOURCE = """
        new EventSource(arguments[0]).onmessage = (event) => {
          const { reset, changes } = JSON.parse(event.data);
          if (reset) copy.clear();
          for (const { key, present, value } of changes) present ? copy.set(key, value) : copy.delete(key);
          record({ reset, changes });
        };
        """;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final RestClient http = RestClient.create();
    private final Map<String, String> tabs = new HashMap<>();
    private final List<Node> started = new ArrayList<>();

    /** A write holds the lock of this list, so that no node stops during its own write. */
    private final List<Node> writers = new ArrayList<>();

    private volatile int written;

    private record Node(String name, int port, String release, Jvm jvm) {

        String url(String path) {
            return "http://127.0.0.1:" + port + path;
        }
    }

    @ParameterizedTest
    @EnumSource(Store.Mode.class)
    void openPagesMissNoCommitThroughAnUpgradeAndARollback(Store.Mode mode) throws IOException {
        String published = ReleasedJars.previous();
        List<Integer> ports = List.of(Ports.free(), Ports.free());
        try (Browser browser = Browser.open();
                Nginx proxy = Nginx.ofTheManual(directory, ports);
                Store store = new Store(mode, directory)) {
            store.expect(List.of("a", "b", "c"));
            try {
                Node a = start(store, "a", ports.get(0), published);
                Node b = start(store, "b", ports.get(1), published);
                Node c = start(store, "c", Ports.free(), published);
                started.forEach(this::join);
                http.put().uri(a.url("/shelf")).retrieve().toBodilessEntity();
                open(browser, proxy, "script", SCRIPT);
                open(browser, proxy, "plain", EVENT_SOURCE);

                try (SteadyWrites writes = new SteadyWrites(this::write)) {
                    stop(a, browser);
                    a = restart(store, a, CURRENT);
                    movePages(b, a, browser);
                    b = restart(store, b, CURRENT);
                    stop(c, browser);
                    restart(store, c, CURRENT);
                    movePages(a, b, browser);
                    a = restart(store, a, published);
                    movePages(b, a, browser);
                    writes.finish();
                }
                assertPagesEqualTheStore(browser);
            } finally {
                started.forEach(node -> node.jvm.close());
            }
        }
    }

    private Node start(Store store, String name, int port, String release) throws IOException {
        // Every node serves the script of this build. RollingDeploymentTest uses the released one.
        Path script = Repository.root().resolve("sync-spring-boot-starter/src/main/resources/META-INF/resources");
        List<String> words = new ArrayList<>(RollingUpgradeTest.QUICK_START);
        words.addAll(List.of(
                "-cp",
                release.equals(CURRENT)
                        ? Jvm.CLASS_PATH
                        : Jvm.classPathOf(release)
                                + File.pathSeparator
                                + ReleasedJars.jar("sync-spring-boot-starter", release),
                ShopApplication.class.getName(),
                "--spring.main.sources=" + ShelfController.class.getName(),
                "--spring.web.resources.static-locations=" + script.toUri(),
                "--server.port=" + port,
                "--sync.retention=1000000",
                "--sync.raft.election-timeout=2s"));
        words.addAll(store.arguments(name));
        Node node = new Node(name, port, release, Jvm.start(directory, words));
        started.add(node);
        return node;
    }

    private Node restart(Store store, Node stopped, String release) throws IOException {
        Node node = start(store, stopped.name, stopped.port, release);
        join(node);
        return node;
    }

    private void join(Node node) {
        node.jvm.awaitOutput(ShopApplication.STARTED);
        assertThat(http.get().uri(node.url("/libraries")).retrieve().body(String[].class))
                .extracting(ReleasedJars::appearIn)
                .containsOnly(!node.release.equals(CURRENT));
        synchronized (writers) {
            writers.add(node);
        }
    }

    private void write(int number) {
        synchronized (writers) {
            http.put()
                    .uri(writers.get(number % writers.size()).url("/shelf/" + number))
                    .retrieve()
                    .toBodilessEntity();
        }
        written = number;
    }

    private void stop(Node node, Browser browser) {
        awaitWrite(browser, written + 20);
        synchronized (writers) {
            writers.remove(node);
        }
        node.jvm.process().destroy();
        node.jvm.awaitExit();
        awaitWrite(browser, written + 20);
    }

    private void movePages(Node from, Node to, Browser browser) throws IOException {
        stop(from, browser);
        for (String page : tabs.keySet()) {
            assertThat(to.jvm.output()).contains(ShelfController.RESUMES + page);
        }
    }

    private void open(Browser browser, Nginx proxy, String page, String script) {
        tabs.put(page, browser.openPlainTab("http://127.0.0.1:" + proxy.port()));
        browser.script(RECORDER + script, "stream/" + page);
        browser.awaitTrue("copy.size > 0");
    }

    private void awaitWrite(Browser browser, int number) {
        tabs.forEach((page, tab) -> {
            browser.show(tab);
            browser.awaitTrue("copy.get('last') >= " + number);
            assertThat(browser.script("return faults")).as(page).isEqualTo(List.of());
        });
    }

    private void assertPagesEqualTheStore(Browser browser) {
        awaitWrite(browser, written);
        tabs.forEach((page, tab) -> {
            browser.show(tab);
            for (Node node : writers) {
                assertThat(browser.script("return Object.fromEntries(copy)"))
                        .as(page)
                        .isEqualTo(http.get().uri(node.url("/shelf")).retrieve().body(Map.class));
            }
        });
    }
}
