package io.distsync.cluster;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.Browser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Uses the cluster's page in a test. {@code -Dsync.test.screenshots=<directory>} saves pictures of it. */
final class Visitor {

    private final Browser browser;

    Visitor(Browser browser, int port, String mode) {
        this.browser = browser;
        browser.openTab("http://127.0.0.1:" + port + "/");
        browser.devTools(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", 1200, "height", 780, "deviceScaleFactor", 1, "mobile", false));
        sees("mode", mode);
    }

    void clicks(String id) {
        Launch.awaitThat(() -> !browser.all("#" + id + "[aria-disabled=false]").isEmpty());
        browser.click(id);
    }

    void sees(String id, String regex) {
        eventually()
                .atMost(Launch.START_TIMEOUT)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> assertThat(browser.text(id)).as(id).matches("(?s)" + regex));
    }

    /** Waits until exactly one of the nodes has the role {@code leader} or {@code job}, and returns that node. */
    String findsAmong(List<String> nodes, String role) {
        return eventually()
                .atMost(Launch.START_TIMEOUT)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(200))
                .until(
                        () -> nodes.stream()
                                .filter(node -> !browser.text(node + "-" + role).isEmpty())
                                .toList(),
                        found -> found.size() == 1)
                .get(0);
    }

    int portOf(String node) {
        return Integer.parseInt(browser.script("return document.getElementById('" + node + "-link').port")
                .toString());
    }

    void assertFitsAPhone() {
        for (int width : new int[] {390, 320}) {
            browser.emulatePhone(width, 1_200);
            takesPicture("phone-" + width);
            assertThat(browser.clippedTexts("html, .lead, .card, .button, td")).isEmpty();
        }
    }

    void takesPicture(String name) {
        String directory = System.getProperty("sync.test.screenshots");
        if (directory != null) {
            String image = String.valueOf(
                    browser.devTools("Page.captureScreenshot", Map.of()).get("data"));
            try {
                Files.write(
                        Path.of(directory, "cluster-" + name + ".png"),
                        Base64.getDecoder().decode(image));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
