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
        click("orders-cancel", "Not applied: The order is shipped.");
        assertThat(browser.consoleWarnings()).singleElement().asString().contains("status of 409");
        click("orders-tea", ": placed.");
        click("orders-cancel", ": placed, cancelled.");
        browser.await(driver -> browser.text("orders-sales").contains("tea 0 1 1"));
        browser.await(driver -> browser.text("orders-projection").contains("generation 1,"));

        browser.click("orders-replay");

        browser.await(driver -> browser.text("orders-projection").contains("generation 2,"));
        assertThat(browser.text("orders-sales")).contains("tea 0 1 1");
    }

    @Test
    void projectionNamesItsOwnerAsThePageDoes() {
        browser.await(driver -> browser.text("orders-projection").endsWith("owner tester."));
    }

    @Test
    void appliedCommandIsConfirmedAlthoughItsEventsAreUnreadable() {
        browser.answer("/place", 200, "{\"status\": \"OPEN\", \"item\": \"coffee\"}");
        browser.disconnect("/events");

        click("orders-coffee", " is open. Its events cannot be read now.");
    }

    private static void click(String button, String message) {
        browser.click(button);
        browser.await(driver -> browser.text("orders-message").endsWith(message));
    }
}
