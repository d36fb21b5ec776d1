package io.distsync.sample.orders;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.AbstractPanelTest;
import org.junit.jupiter.api.Test;

class OrdersPanelTest extends AbstractPanelTest {

    /** No other test orders tea. */
    @Test
    void commandsReachTheProjectionAndSurviveAReplay() {
        click("orders-ship", "Place an order first.");
        click("orders-tea", ": placed.");
        click("orders-ship", ": placed, shipped.");
        click("orders-cancel", "Refused: the order is shipped.");
        assertThat(browser.consoleWarnings()).singleElement().asString().contains("status of 409");
        click("orders-tea", ": placed.");
        click("orders-cancel", ": placed, cancelled.");
        browser.await(driver -> browser.text("orders-sales").contains("tea 0 1 1"));
        browser.await(driver -> browser.text("orders-projection").contains("generation 1,"));

        browser.click("orders-replay");

        browser.await(driver -> browser.text("orders-projection").contains("generation 2,"));
        assertThat(browser.text("orders-sales")).contains("tea 0 1 1");
    }

    private static void click(String button, String message) {
        browser.click(button);
        browser.await(driver -> browser.text("orders-message").endsWith(message));
    }
}
