package io.distsync.sample.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.AbstractPanelTest;
import io.distsync.testsupport.postgres.PostgresServer;
import org.junit.jupiter.api.Test;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestPropertySource;

@TestPropertySource(properties = "sync.mode=jdbc")
@DirtiesContext
class CheckoutPanelTest extends AbstractPanelTest {

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry properties) {
        String url = PostgresServer.shared().url(PostgresServer.shared().createDatabase());
        properties.add("spring.datasource.url", () -> url);
    }

    @Test
    void pageShowsOnlyCommittedOrders() {
        browser.awaitText("checkout-stock", "10");
        browser.type("checkout-customer", "<b>Ada</b>");

        click("checkout-place", "Committed the row, the event and the stock of order 1.");
        click("checkout-decline", "Rolled back. The payment failed");
        click("checkout-exceed", "but the stock has 8.");
        click("checkout-deliver", "Delivered 10 bags.");
        api.post("/api/checkout/orders?customer=Grace&quantity=3");

        browser.awaitText("checkout-stock", "15");
        assertThat(browser.text("checkout-rows").lines()).containsExactly("order 4 Grace 3", "order 1 <b>Ada</b> 2");
        assertThat(browser.text("checkout-events").lines()).containsExactly("2 order 4 placed 3", "1 order 1 placed 2");
        assertThat(browser.text("checkout-verdict")).isEqualTo("all agree");
        assertThat(browser.consoleWarnings()).hasSize(2).allMatch(line -> line.matches(".*status of 40[29].*"));
    }

    @Test
    void stockBeyondDoublePrecisionIsShownExactly() {
        browser.answer("api/checkout", 200, """
            {"ledger": {"totals": {"orders": 0, "quantity": 0}, "rows": [], "events": [],
                        "stock": {"delivered": 9007199254740993, "available": 9007199254740993}}}
            """);

        browser.awaitText("checkout-stock", "9,007,199,254,740,993");
        browser.awaitText("checkout-verdict", "all agree");
    }

    private static void click(String button, String message) {
        browser.click(button);
        browser.await(driver -> browser.text("checkout-message").contains(message));
    }
}
