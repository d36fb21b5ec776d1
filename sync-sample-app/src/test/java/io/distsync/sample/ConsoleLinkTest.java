package io.distsync.sample;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;

class ConsoleLinkTest extends AbstractPanelTest {

    @Test
    void linkOpensAConsoleThatOnlyReadsAndNamesThePropertiesToSet() {
        browser.click("console");
        browser.awaitText("verdict", "No problems found");
        assertThat(content()).contains("syncadmin.access=unrestricted", "syncadmin.show-values");

        open("Configuration", "syncconfig.access=unrestricted");
        open("Backup", "syncbackup.access=");
        assertThat(content()).doesNotContain("exposure.include");
        open("Projections", "sales");
        browser.all("main a.name").get(0).click();
        browser.await(driver -> content().contains("Caught up"));
        assertThat(browser.all(".chart")).hasSize(1);
        assertThat(browser.all("[data-action]")).isEmpty();
    }

    @Test
    void consoleUsesTheNameOfTheNode() {
        browser.awaitText("node", "tester");

        browser.click("console");

        String name = "distsync-sample@tester:" + ProcessHandle.current().pid();
        browser.awaitTrue("document.querySelector('.identity')?.textContent.includes('" + name + "')");
        open("Nodes", name);
    }

    private static void open(String section, String expected) {
        browser.await(driver -> driver.findElement(By.linkText(section))).click();
        browser.await(driver -> content().contains(expected));
    }

    private static String content() {
        return browser.all("main").get(0).getText();
    }
}
