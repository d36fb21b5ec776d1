package io.distsync.sample.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.AbstractPanelTest;
import io.distsync.sample.Api;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConfigPanelTest extends AbstractPanelTest {

    @Test
    void bannerChangesAndEachRollbackUndoesOneMoreChange() {
        browser.awaitText("config-banner", "Welcome");

        browser.type("config-text", "<b>Sale</b>");
        browser.type("config-discount", "20");
        browser.doubleClick("config-apply");
        browser.awaitText("config-message", "Stored version 1.");

        browser.awaitText("config-banner", "<b>Sale</b>: 20% off");
        browser.awaitText("config-version", "Version 1, written by tester");
        assertThat(put(1, "Sale", "many").text()).contains("banner.discount: cannot be bound to int");
        assertThat(put(1, "${sample.node}", "0").status()).isEqualTo(400);
        assertThat(put(0, "Sale", "0").status()).isEqualTo(409);

        put(1, "Second", "0");
        put(2, "Third", "0");
        browser.awaitText("config-banner", "Third");
        rollBackTo("Second");
        rollBackTo("<b>Sale</b>: 20% off");
        browser.awaitText("config-version", "Version 5, a copy of version 1, written by tester");

        put(5, "Fourth", "0");
        browser.awaitText("config-banner", "Fourth");
        rollBackTo("<b>Sale</b>: 20% off");
        rollBackTo("Welcome");

        browser.click("config-rollback");
        browser.awaitText("config-message", "There is no earlier banner.");
        assertThat(api.post("/api/config/rollback?version=8").status()).isEqualTo(409);
        assertThat(api.post("/api/config/rollback?version=3").status()).isEqualTo(409);
        assertThat(api.post("/api/config/rollback?version=99").status()).isEqualTo(409);
        assertThat(api.post("/api/config/rollback?version=-1").status()).isEqualTo(400);
    }

    private static void rollBackTo(String banner) {
        browser.click("config-rollback");
        browser.awaitText("config-banner", banner);
    }

    private Api.Response put(long version, String text, String discount) {
        return api.send("PUT", "/api/config", Map.of("version", version, "text", text, "discount", discount));
    }
}
