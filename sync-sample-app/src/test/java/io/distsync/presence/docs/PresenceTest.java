package io.distsync.presence.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.presence.docs.PresenceApplication.Order;
import io.distsync.sample.Browser;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.web.context.HttpSessionSecurityContextRepository;
import org.springframework.test.web.servlet.request.MockMvcRequestBuilders;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.context.WebApplicationContext;

/** Runs the examples of the manual's page on browsers, with Redis, Spring Security and the locally installed browser. */
@ServerTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PresenceTest {

    /** Keeps the values of a second stream, as a page for 0.4.0 does. Notes each change that an earlier message has passed. */
    private static final String RECORDER = """
        Object.assign(window, { copy: {}, revisions: [], repetitions: [], resets: 0, connections: 0 });
        const source = new EventSource('online');
        source.onopen = () => connections++;
        source.onmessage = (event) => {
          const { reset, changes } = JSON.parse(event.data);
          if (reset) { copy = {}; resets++; }
          const newest = Math.max(0, ...revisions);
          for (const { key, present, value, version } of changes) {
            if (present) copy[key] = value; else delete copy[key];
            if (reset) continue;
            const revision = Number(/-(\\d+)@/.exec(version)[1]);
            (revision > newest ? revisions : repetitions).push(revision);
          }
        }\
        """;

    private PresenceCluster cluster;

    @BeforeAll
    void start() {
        cluster = new PresenceCluster();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void userIsOnlineUntilTheLastTabClosesAndALogoutEndsThePage() throws IOException {
        SyncMap<String> online = cluster.online;
        online.readAllAsync("").join().entries().forEach(entry -> online.remove(entry.key()));
        try (Browser browser = Browser.open()) {
            // Each host name has its own cookies.
            String bob = PresenceCluster.logIn(browser, "http://localhost:" + cluster.port, "bob");
            String first = PresenceCluster.logIn(browser, "http://127.0.0.1:" + cluster.port, "ada");
            String second = browser.openPlainTab("http://127.0.0.1:" + cluster.port);
            eventually()
                    .until(() -> online.readAllAsync("ada/").join().entries().size() == 2);
            browser.awaitText("online", "ada, bob");

            browser.closeTab(first);
            eventually()
                    .until(() -> online.readAllAsync("ada/").join().entries().size() == 1);
            online.put("eve/1", "eve");
            browser.show(bob);
            browser.awaitText("online", "ada, bob, eve");

            browser.show(second);
            browser.visit("about:blank");
            online.put("eve/1", "eve", LeaseOptions.ttl(Duration.ofMillis(1)));
            browser.show(bob);
            browser.awaitText("online", "bob");

            PresenceCluster.logOut(browser);
            browser.awaitText("status", "DENIED");
            assertThat(browser.text("online")).isEmpty();
        }
    }

    @Test
    @DisplayName("F46: a page equals the store after its node is killed under load and it resumes on another")
    @FullBuildTest
    void pageResumesOnAnotherNode(@TempDir Path directory) throws IOException {
        int victimPort = Ports.free();
        int survivorPort = Ports.free();
        Process victim = cluster.startProcess(
                PresenceCluster.CLASS_PATH, victimPort, directory, PresenceCluster.SHARED_SESSIONS);
        cluster.startNode(survivorPort, PresenceCluster.SHARED_SESSIONS);
        try (FaultProxy balancer = FaultProxy.to(victimPort);
                Browser browser = Browser.open();
                SteadyWrites writes = cluster.startWrites()) {
            PresenceCluster.logIn(browser, "http://127.0.0.1:" + balancer.port(), "cy");
            browser.script(RECORDER);
            browser.awaitTrue("revisions.length > 100");

            balancer.retarget(survivorPort);
            assertThat(victim.destroyForcibly().onExit().join().exitValue()).isEqualTo(128 + 9);
            browser.awaitTrue("connections === 2");
            browser.awaitTrue("revisions.length > 100 + " + browser.script("return revisions.length"));
            writes.finish();

            cluster.awaitStoredEntries(browser);
            assertThat(browser.script("return resets")).isEqualTo(1L);
            assertThat((List<?>) browser.script("return repetitions")).isEmpty();
        }
    }

    @Test
    void userReceivesOnlyTheStatesOfOwnOrders() throws Exception {
        Authentication ada = UsernamePasswordAuthenticationToken.authenticated("ada", null, List.of());
        SyncMap<Order> orders = cluster.node.getBean(SyncService.class).map(Topic.of("orders", Order.class));
        orders.put("ada/order-1", new Order("shipped", 17));
        orders.put("adam/order-2", new Order("paid", 23));
        orders.put("ada/order-3", new Order("archived", 5));

        MockHttpServletResponse response = MockMvcBuilders.webAppContextSetup((WebApplicationContext) cluster.node)
                .build()
                .perform(MockMvcRequestBuilders.get("/my-orders")
                        .principal(ada)
                        .sessionAttr(
                                HttpSessionSecurityContextRepository.SPRING_SECURITY_CONTEXT_KEY,
                                new SecurityContextImpl(ada)))
                .andReturn()
                .getResponse();

        eventually()
                .untilAsserted(() -> assertThat(response.getContentAsString())
                        .contains("order-1", "\"value\":\"shipped\"", "CURRENT")
                        .doesNotContain("order-2", "order-3", "margin"));
    }
}
