package io.distsync.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.registry.InstanceStatus;
import io.distsync.registry.Registration;
import io.distsync.registry.RegistrationOptions;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Tests the page of a newly started node with a long, platform-generated name. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT, properties = "sample.node=" + NewNodeTest.NAME)
@ServerTest
@FullBuildTest
class NewNodeTest {

    static final String NAME = "distsync-sample-7f9c5d8b6-x2x4k.production.eu-central-1.example.org";

    private static Browser browser;

    @LocalServerPort
    private int port;

    @Autowired
    private SyncRegistry registry;

    @BeforeAll
    static void openBrowser() throws Exception {
        browser = Browser.open();
    }

    @AfterAll
    static void closeBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @Test
    void firstIncrementIsListedAsPlusOneOnEveryPage() {
        openTab();
        browser.awaitText("presence", "absent");
        browser.click("increment");
        browser.awaitText("counter", "1");
        browser.await(driver -> browser.newest("what").equals("+1"));

        openTab();
        browser.await(driver -> browser.newest("what").equals("+1"));
    }

    @Test
    void nodesAreShownInFullOnScreensOfEverySize() {
        ServiceInstance other = ServiceInstance.of("sample", "localhost", 1)
                .withId("w".repeat(200))
                .withStatus(InstanceStatus.DRAINING);
        try (Registration registration = registry.register(other, RegistrationOptions.defaults())) {
            new Api(port).post("/api/lock/hold?seconds=1");
            openTab();
            browser.awaitText("leader", NAME + " is the leader.");
            browser.await(driver ->
                    browser.text("nodes").contains(registration.instance().id()));
            browser.await(driver -> browser.text("nodes").contains("released"));

            for (int width : new int[] {320, 390, 768, 1400}) {
                browser.emulatePhone(width, 900);
                assertThat(browser.clippedTexts("#nodes td, .nodes th, #node, #leader"))
                        .as("cut off at %d pixels", width)
                        .isEmpty();
                assertThat(browser.script("return document.documentElement.scrollWidth - window.innerWidth"))
                        .as("overflow at %d pixels", width)
                        .isEqualTo(0L);
            }
        }
    }

    private void openTab() {
        browser.openTab("http://localhost:" + port + "/");
    }
}
