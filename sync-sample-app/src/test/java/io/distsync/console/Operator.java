package io.distsync.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.Browser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import org.openqa.selenium.Keys;
import org.openqa.selenium.TimeoutException;
import org.openqa.selenium.WebElement;

/** Uses the console in a browser. {@code -Dsync.test.screenshots=DIRECTORY} saves pictures of the screens. */
record Operator(Browser browser, String console) {

    static String link(String kind, String id) {
        return "?kind=" + kind + "&id=" + URLEncoder.encode(id, StandardCharsets.UTF_8);
    }

    /** Follows a link without a session, and signs in. */
    void signIn(String user, String link) {
        browser.visit("about:blank"); // The previous page must not poll during the login.
        signOut();
        browser.visit(console + link);
        browser.type("username", user);
        browser.type("password", "secret" + Keys.ENTER);
        sees("#freshness", "Live");
    }

    void signOut() {
        browser.devTools("Network.clearBrowserCookies", Map.of());
    }

    void open(String link) {
        browser.visit(console + link);
        sees("#freshness", "Live");
    }

    WebElement find(String selector) {
        try {
            return browser.await(
                    driver -> browser.all(selector).stream().findFirst().orElse(null));
        } catch (TimeoutException e) {
            throw new AssertionError("Nothing matches '" + selector + "'. The page shows: " + text("body"), e);
        }
    }

    void click(String selector) {
        find(selector).click();
    }

    String text(String selector) {
        return String.valueOf(browser.script("return document.querySelector('" + selector + "')?.textContent"));
    }

    void sees(String selector, String expected) {
        try {
            browser.await(driver -> text(selector).contains(expected));
        } catch (TimeoutException e) {
            throw new AssertionError("'" + selector + "' lacks '" + expected + "'. The page shows: " + text("body"), e);
        }
    }

    void confirm(String reason) {
        find("dialog[open] [name=reason]").sendKeys(reason, Keys.ENTER);
    }

    /** Takes an action of the resource on the screen, and waits for its success. */
    void applies(String action) {
        click("[data-action=" + action + "]");
        confirm("maintenance");
        sees("#messages", "Applied.");
    }

    /** Takes an action that a node carries out later. */
    void requests(String action) {
        click("[data-action=" + action + "]");
        confirm("maintenance");
        sees("#messages", "Requested.");
    }

    /** Replaces the text of a field as a paste does. */
    void paste(String selector, String text) {
        find(selector).sendKeys(Keys.chord(Keys.CONTROL, "a"));
        browser.devTools("Input.insertText", Map.of("text", text));
    }

    /** Checks that the screen fits a small phone. */
    void looksAt(String screen) {
        save(screen + "-desktop");
        browser.emulatePhone(360, 800);
        browser.prefer("prefers-color-scheme", "dark");
        assertThat(browser.script("return document.documentElement.scrollWidth"))
                .as(screen)
                .isEqualTo(360L);
        assertThat(browser.clippedTexts("dialog[open], .card")).isEmpty();
        save(screen + "-phone");
        browser.devTools("Emulation.clearDeviceMetricsOverride", Map.of());
        browser.prefer("prefers-color-scheme", "light");
    }

    private void save(String name) {
        String directory = System.getProperty("sync.test.screenshots");
        if (directory != null) {
            Object image = browser.devTools("Page.captureScreenshot", Map.of()).get("data");
            try {
                Files.write(
                        Path.of(directory, name + ".png"), Base64.getDecoder().decode(String.valueOf(image)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
