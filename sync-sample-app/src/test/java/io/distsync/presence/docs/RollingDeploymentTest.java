package io.distsync.presence.docs;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.Browser;
import io.distsync.testsupport.ReleasedJars;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades two nodes of the previous release under load, while pages follow them through a default nginx and through that of the manual.
 * The pages keep the script of that release.
 */
@ServerTest
@FullBuildTest
class RollingDeploymentTest {

    /** Follows the map also while the tab is hidden. */
    private static final String RECORDER = """
        const { followMap } = await import('/distsync/follow.js');
        Object.assign(window, { copy: {}, last: '', repetitions: 0 });
        let newest = 0;
        followMap('online', (entries, status, { message }) => {
          copy = Object.fromEntries(entries);
          last = status;
          const revisions = (message?.changes ?? []).map(({ version }) => Number(/-(\\d+)@/.exec(version)[1]));
          if (!message?.reset && revisions.some((revision) => revision <= newest)) repetitions++;
          newest = Math.max(newest, ...revisions);
        }, { pauseAfter: Infinity });
        """;

    private final List<Integer> ports = List.of(Ports.free(), Ports.free());
    private final List<String> tabs = new ArrayList<>();
    private int marks;

    @Test
    @DisplayName("F70: pages behind nginx equal the store through a rolling deployment, and end at a logout")
    void pagesSurviveTheDeploymentAndEndAtALogout(@TempDir Path directory) throws IOException {
        try (Nginx plain = Nginx.withDefaults(directory, ports);
                Nginx tuned = Nginx.ofTheManual(directory, ports);
                PresenceCluster cluster = new PresenceCluster();
                Browser browser = Browser.open()) {
            List<Process> released = List.of(
                    startReleased(cluster, ports.get(0), directory), startReleased(cluster, ports.get(1), directory));
            PresenceCluster.logIn(browser, "http://127.0.0.1:" + tuned.port(), "ada");
            for (Nginx proxy : List.of(plain, plain, tuned, tuned)) {
                tabs.add(browser.openPlainTab("http://127.0.0.1:" + proxy.port()));
                browser.script(RECORDER);
            }

            try (SteadyWrites writes = cluster.startWrites()) {
                awaitNewWrite(cluster, browser);
                for (int i = 0; i < ports.size(); i++) {
                    released.get(i).destroy();
                    assertThat(released.get(i).onExit()).succeedsWithin(BOUND);
                    awaitNewWrite(cluster, browser);
                    cluster.startNode(ports.get(i), PresenceCluster.SHARED_SESSIONS, "--sync.streams.max-age=5s");
                }
                writes.finish();
            }
            inEachTab(browser, () -> {
                cluster.awaitStoredEntries(browser);
                assertThat(browser.script("return repetitions")).isEqualTo(0L);
            });

            PresenceCluster.logOut(browser);
            inEachTab(browser, () -> {
                browser.awaitTrue("last === 'DENIED'");
                browser.awaitText("status", "DENIED");
            });
        }
    }

    private void awaitNewWrite(PresenceCluster cluster, Browser browser) {
        String mark = "mark" + marks++;
        cluster.online.put(mark, mark);
        inEachTab(browser, () -> browser.awaitTrue("'" + mark + "' in copy && last === 'CURRENT'"));
    }

    private void inEachTab(Browser browser, Runnable check) {
        for (String tab : tabs) {
            browser.show(tab);
            check.run();
        }
    }

    private static Process startReleased(PresenceCluster cluster, int port, Path directory) throws IOException {
        List<String> classPath = new ArrayList<>(List.of(PresenceCluster.CLASS_PATH.split(File.pathSeparator, -1)));
        for (String module :
                List.of("sync-core", "sync-recipes", "sync-raft", "sync-jdbc", "sync-spring-boot-starter")) {
            assertThat(classPath.removeIf(entry -> entry.contains(module)))
                    .as(module)
                    .isTrue();
            classPath.add(ReleasedJars.jar(module, ReleasedJars.previous()).toString());
        }
        return cluster.startProcess(
                String.join(File.pathSeparator, classPath), port, directory, PresenceCluster.SHARED_SESSIONS);
    }
}
