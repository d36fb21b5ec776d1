package io.distsync.sample.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.AbstractPanelTest;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;

class CheckoutInLocalModeTest extends AbstractPanelTest {

    @Test
    void nodeHasNoDatabaseAndShowsAHint(ApplicationContext context) {
        browser.await(driver -> browser.text("checkout-hint").startsWith("In PostgreSQL mode"));

        assertThat(browser.all("#checkout button")).isEmpty();
        assertThat(api.post("/api/checkout/deliveries").text()).contains("needs sync.mode=jdbc");
        assertThat(context.getBeanNamesForType(DataSource.class)).isEmpty();
    }
}
