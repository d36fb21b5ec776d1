package io.distsync.sample;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.WebElement;
import org.springframework.test.context.TestPropertySource;

/** Clicks every button. The property gives this test a node of its own, because the clicks change every panel. */
@TestPropertySource(properties = "sample.node=replies")
class RepliesTest extends AbstractPanelTest {

    private static final int MAX_GAP_PIXELS = 16;

    @Test
    void everyButtonRepliesInAStatusLineDirectlyBelowIt() {
        browser.awaitText("cache-price-tea", "–");
        List<WebElement> buttons = new ArrayList<>(browser.all("button:not(#hold)"));
        assertThat(buttons).isNotEmpty();
        buttons.addAll(browser.all("#hold")); // last, because the fencing steps would wait for the lock

        for (WebElement button : buttons) {
            WebElement actions = button.findElement(By.xpath(".."));
            List<WebElement> replies = actions.findElements(By.xpath("following-sibling::*[1][@role='status']"));
            assertThat(replies).as("the status line of '%s'", button.getText()).hasSize(1);
            WebElement reply = replies.get(0);
            String before = reply.getText();

            button.click();

            browser.await(driver -> !List.of("", before).contains(reply.getText()));
            assertThat(gapBetween(actions, reply))
                    .as("the gap below '%s'", button.getText())
                    .isBetween(0, MAX_GAP_PIXELS);
        }
        assertThat(browser.consoleWarnings()).allMatch(warning -> warning.contains("status of 409"));
    }

    /** Measures both elements in one script, because a live panel above them can move them at any time. */
    private int gapBetween(WebElement upper, WebElement lower) {
        String script = "return arguments[1].getBoundingClientRect().top - arguments[0].getBoundingClientRect().bottom";
        return ((Number) browser.script(script, upper, lower)).intValue();
    }
}
