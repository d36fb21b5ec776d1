package io.distsync.sample.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.AbstractPanelTest;
import org.junit.jupiter.api.Test;

class CachePanelTest extends AbstractPanelTest {

    @Test
    void readsComeFromMemoryUntilTheRowChanges() {
        browser.awaitText("cache-mode", "NORMAL");
        browser.click("cache-read");
        browser.awaitText("cache-misses", "3");
        SlowDatabase.PRODUCTS.forEach(name -> browser.awaitText("cache-price-" + name, "2.50"));
        browser.click("cache-read");
        browser.awaitText("cache-memory", "3");

        browser.click("cache-raise");
        browser.awaitText("cache-message", "Tea costs 2.60. The row was evicted.");
        browser.click("cache-read");

        browser.awaitText("cache-price-tea", "2.60");
        browser.awaitText("cache-misses", "4");
    }

    @Test
    void priceBeyondDoublePrecisionIsShownExactly() {
        browser.answer("tea/raise", 200, "{\"priceCents\": 9007199254740993}");

        browser.click("cache-raise");

        browser.awaitText("cache-message", "Tea costs 90,071,992,547,409.93. The row was evicted.");
    }

    @Test
    void failedReadHasNoOutcome() {
        browser.awaitText("cache-price-tea", "–");
        browser.answer("cache/products", 503, "{\"detail\": \"No majority.\", \"outcome\": \"not-applied\"}");

        browser.click("cache-read");

        browser.awaitText("cache-message", "No majority.");
    }

    @Test
    void unknownProductIsRejected() {
        assertThat(api.get("/api/cache/products/milk").status()).isEqualTo(400);
    }
}
