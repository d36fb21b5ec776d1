package io.distsync.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Opens the live page for each test of a panel. A warning in the browser's console fails the test. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT, properties = "sample.node=tester")
@ServerTest
@FullBuildTest
public abstract class AbstractPanelTest {

    protected static Browser browser;

    protected Api api;

    private String tab;

    @BeforeAll
    protected static void openBrowser() throws IOException {
        browser = Browser.open();
    }

    @AfterAll
    protected static void closeBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    protected void openPage(@LocalServerPort int port) {
        api = new Api(port);
        tab = browser.openTab("http://localhost:" + port + "/");
    }

    @AfterEach
    protected void closePage() {
        List<String> consoleWarnings = browser.consoleWarnings();
        browser.closeTab(tab);
        assertThat(consoleWarnings).isEmpty();
    }
}
