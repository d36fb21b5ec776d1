package io.distsync.sample.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.AbstractPanelTest;
import io.distsync.sample.Api;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConfigPanelTest extends AbstractPanelTest {

    @Test
    void bannerChangesAndRollsBack() {
        browser.awaitText("config-banner", "Welcome");

        browser.type("config-text", "<b>Sale</b>");
        browser.type("config-discount", "20");
        browser.click("config-apply");

        browser.awaitText("config-banner", "<b>Sale</b>: 20% off");
        browser.awaitText("config-version", "Version 1, written by tester");
        assertThat(put(1, "Sale", "many").text()).contains("banner.discount: cannot be bound to int");
        assertThat(put(1, "${sample.node}", "0").status()).isEqualTo(400);
        assertThat(put(0, "Sale", "0").status()).isEqualTo(409);

        browser.click("config-rollback");

        browser.awaitText("config-banner", "Welcome");
        browser.awaitText("config-version", "Version 2, written by tester");
    }

    private Api.Response put(long version, String text, String discount) {
        return api.send("PUT", "/api/config", Map.of("version", version, "text", text, "discount", discount));
    }
}
