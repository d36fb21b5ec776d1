package io.distsync.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.WebElement;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.SmartLifecycle;

/** Tests the page in the locally installed browser. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT, properties = "sample.node=tester")
@ServerTest
@FullBuildTest
class LivePageTest {

    private static final String TOKEN = "[0-9a-f]{16}-[0-9a-f]{16}";

    private static Browser browser;

    @LocalServerPort
    private int port;

    @Autowired
    @Qualifier("syncStreams")
    private SmartLifecycle streams;

    private Api api;
    private String tab;

    @BeforeAll
    static void openBrowser() throws Exception {
        browser = Browser.open();
    }

    @AfterAll
    static void closeBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void openPage() {
        api = new Api(port);
        api.put(10, "");
        tab = openTab();
        browser.awaitText("counter", "10");
        browser.consoleWarnings();
    }

    @AfterEach
    void closePage() {
        List<String> consoleWarnings = browser.consoleWarnings();
        browser.closeTab(tab);
        assertThat(consoleWarnings).isEmpty();
    }

    @Test
    void pageShowsTheStateItsVersionTheNodeAndTheFeed() {
        Api.Response state = api.put(1_234, "hello");

        browser.awaitText("counter", "1,234");
        browser.awaitText("revision", "%,d".formatted(state.version()));
        browser.awaitText("epoch", state.json().at("/epoch").asString());
        browser.awaitText("note", "hello");
        browser.awaitText("presence", "stored");
        browser.awaitText("node", "tester");
        browser.awaitText("feed", "current");
    }

    @Test
    void pageShowsTheMode() {
        browser.awaitText("mode", "local");
    }

    @Test
    void latencyOfABurstCountsFromTheStartOfEachUpdate() {
        browser.click("burst");
        browser.await(driver -> browser.text("message").startsWith("500 increments"));

        browser.await(driver -> browser.text("message")
                .contains("Median " + browser.text("median") + " " + browser.text("median-unit") + ", slowest "
                        + browser.text("slowest") + " " + browser.text("slowest-unit")));
    }

    @Test
    void clickInOneTabShowsInTheOther() {
        String other = openTab();
        browser.awaitText("counter", "10");

        browser.show(tab);
        browser.click("increment");
        browser.awaitText("counter", "11");
        browser.show(other);

        browser.awaitText("counter", "11");
        browser.await(driver -> newest("what").equals("+1"));
        browser.await(driver -> newest("from").equals("other tab"));
        browser.await(driver -> newest("latency").matches("[\\d.]+ ms"));
        browser.closeTab(other);
        browser.show(tab);
        browser.await(driver -> newest("from").equals("this tab"));
        browser.await(driver -> newest("latency").matches("[\\d.]+ ms"));
    }

    @Test
    void burstRaisesTheCounterBy500InBothTabs() {
        String other = openTab();

        browser.show(tab);
        browser.click("burst");

        browser.awaitText("counter", "510");
        browser.await(driver -> browser.text("message").startsWith("500 increments by 50 threads in "));
        browser.awaitText("timing-count", "last 500 changes");
        browser.show(other);
        browser.awaitText("counter", "510");
        browser.awaitText("seen", "500");
        browser.closeTab(other);
        browser.show(tab);
        assertThat(browser.all("#rows tr")).hasSize(60);
        assertThat(api.get("/api/state").counter()).isEqualTo(510);
    }

    @Test
    void markupInANoteIsShownAsText() {
        String note = "<script>document.title='taken'</script><img src=x onerror=\"document.title='taken'\">";
        browser.type("put-counter", "7");
        browser.type("put-note", note);

        browser.click("put");

        browser.awaitText("note", note);
        browser.awaitText("counter", "7");
        browser.await(driver -> newest("text").equals(note));
        assertThat(browser.all("main img, main script")).isEmpty();
        browser.await(driver -> browser.script("return document.title").equals("7 · distsync"));
    }

    @Test
    void deleteShowsTheStateAsAbsent() {
        browser.click("delete");

        browser.awaitText("presence", "absent");
        browser.awaitText("counter", "0");
        browser.await(driver -> newest("what").equals("deleted"));

        browser.click("delete");
        browser.awaitText("put-message", "There was nothing to delete.");

        browser.click("increment");
        browser.awaitText("counter", "1");
        browser.awaitText("presence", "stored");
    }

    @Test
    void numbersBeyondDoublePrecisionAreShownExactly() {
        browser.type("put-counter", "9223372036854775806");
        browser.click("put");
        browser.awaitText("counter", "9,223,372,036,854,775,806");

        browser.click("increment");
        browser.awaitText("counter", "9,223,372,036,854,775,807");

        browser.click("increment");
        browser.await(driver -> browser.text("message").contains("cannot grow by 1"));
        assertThat(browser.text("counter")).isEqualTo("9,223,372,036,854,775,807");
        assertThat(browser.consoleWarnings()).singleElement().asString().contains("status of 409");
    }

    @Test
    void invalidFieldIsMarked() {
        browser.type("put-counter", "a lot");
        browser.click("put");
        browser.awaitText("put-counter-error", "Please enter a whole number, such as 1,000.");
        browser.awaitText("put-message", "Not applied: Please correct the marked field.");

        browser.type("put-counter", "9,223,372,036,854,775,808");
        browser.click("put");
        browser.awaitText(
                "put-counter-error",
                "Please enter a number from -9,223,372,036,854,775,808 to 9,223,372,036,854,775,807.");

        browser.type("put-counter", "5");
        browser.awaitText("put-counter-error", "");
        browser.click("put");
        browser.awaitText("counter", "5");
    }

    @Test
    void commonNumberFormatsAreAccepted() {
        Map<String, String> shown = new LinkedHashMap<>();
        shown.put("1,000", "1,000");
        shown.put("12 345 678", "12,345,678");
        shown.put("1'000'000", "1,000,000");
        shown.put("1,00,000", "100,000");
        shown.put("+0042", "42");
        shown.put("\u22121,234", "-1,234");
        shown.put("\uff11\uff0c\uff10\uff10\uff10", "1,000");
        shown.put("-9,223,372,036,854,775,808", "-9,223,372,036,854,775,808");

        shown.forEach((typed, counter) -> {
            browser.type("put-counter", typed);
            browser.click("put");
            browser.awaitText("counter", counter);
        });
    }

    @Test
    void ambiguousNumbersAreNotSent() {
        for (String typed : List.of("1,5", "1.000", "1,0000", "1,000 000", "1e3", "-", "1,", "")) {
            browser.type("put-counter", typed);
            browser.click("put");
            browser.awaitText("put-counter-error", "Please enter a whole number, such as 1,000.");
        }
        assertThat(api.get("/api/state").counter()).isEqualTo(10);
    }

    @Test
    void pageReportsALostConnectionAndReconnects() {
        streams.stop();
        browser.await(driver -> !browser.text("stream").equals("live"));
        browser.awaitText("feed", "unknown");
        browser.awaitText("readiness", "Not ready: this page is not connected to its node.");
        api.put(20, "while away");

        streams.start();

        browser.awaitText("stream", "live");
        browser.awaitText("feed", "current");
        browser.awaitText("counter", "20");
        browser.await(driver -> newest("text").equals("while away"));
    }

    @Test
    void newPageListsEarlierChanges() {
        api.put(30, "before");
        String later = openTab();

        browser.await(driver -> newest("text").equals("before"));
        assertThat(newest("from")).isEqualTo("earlier");
        assertThat(newest("latency")).isEqualTo("–");
        browser.closeTab(later);
        browser.show(tab);
    }

    @Test
    void nodesAndTheirLeaderAreListed() {
        browser.awaitText("leader", "tester is the leader.");
        browser.awaitText("nodes-status", "current");
        assertThat(browser.all("#nodes tr")).hasSize(1);
        assertThat(browser.text("nodes")).startsWith("tester (this page)").contains(" up ");

        browser.click("resign");

        browser.await(driver -> browser.text("resign-message").startsWith("Resigned. "));
        browser.awaitText("leader", "tester is the leader.");
    }

    @Test
    void lossOfTheLockIsASentenceOfItsOwnThatGoesAway() {
        browser.answer("api/nodes", 200, """
                {"node": "b", "status": "CURRENT", "nodes": [
                  {"name": "a", "status": "UP", "leaderSince": null, "lock": {"state": "LOST", "at": "%s"}},
                  {"name": "b", "status": "UP", "leaderSince": null, "lock": {"state": "HELD", "token": "1", "at": "%1$s"}}]}""".formatted(Instant.now()));

        browser.await(driver -> browser.text("lock-lost").startsWith("Node a lost the lock at "));
        assertThat(browser.text("lock-holder")).isEqualTo("b holds the lock with this token:");
        browser.awaitText("lock-lost", "");
    }

    @Test
    void nodeCannotHoldTheLockTwice() {
        browser.click("hold");
        browser.awaitText("lock-holder", "tester holds the lock with this token:");
        assertThat(browser.text("lock-token")).matches(TOKEN);
        browser.await(driver -> browser.text("lock-remaining").matches("for \\d+ s more"));

        browser.click("hold");
        browser.awaitText("hold-message", "Not applied: This node already holds the lock or is waiting for it.");
        assertThat(browser.consoleWarnings()).singleElement().asString().contains("status of 409");

        browser.awaitText("lock-holder", "The lock is free.");
        browser.awaitText("hold-message", "This node has released the lock.");
    }

    @Test
    void fencingTakesThreeStepsAndShowsTokensAsTheExceptionDoes() {
        assertThat(browser.all("#fence-steps li")).hasSize(3);

        browser.click("fence");

        browser.awaitText("fence-message", "The write with the old token changed nothing.");
        List<String> tokens = browser.all("#fence-steps .token").stream()
                .map(WebElement::getText)
                .toList();
        assertThat(tokens).hasSize(3).allMatch(token -> token.matches(TOKEN)).endsWith(tokens.get(0));
        assertThat(browser.all("#fence-steps .tag"))
                .extracting(WebElement::getText)
                .containsExactly("granted", "accepted", "rejected");
        assertThat(api.post("/api/guarded/write?token=" + tokens.get(0)).text()).contains(tokens.get(0), tokens.get(1));
        assertThat(browser.consoleWarnings()).singleElement().asString().contains("status of 409");
    }

    @Test
    void unknownOutcomeOfTheStaleWriteIsNotShownAsRejected() {
        browser.answer("?token=", 504, "{\"detail\": \"No reply.\", \"outcome\": \"unknown\"}");

        browser.click("fence");

        browser.awaitText("fence-message", "Outcome unknown: No reply.");
        assertThat(browser.text("fence-steps")).contains("accepted").doesNotContain("rejected");
    }

    @Test
    void failedBurstReportsItsConfirmedIncrements() {
        api.put(Long.MAX_VALUE - 3, "");

        browser.click("burst");

        browser.await(driver -> browser.text("message")
                .startsWith("Partly applied: 3 of 500 increments confirmed, 497 not applied, 0 unknown."));
        assertThat(browser.consoleWarnings()).singleElement().asString().contains("status of 409");
    }

    @Test
    void failureSaysWhetherTheChangeWasApplied() {
        assertOutcomes("increment", "api/state/increment", "message");
        assertOutcomes("cache-raise", "tea/raise", "cache-message");
    }

    private static void assertOutcomes(String button, String path, String line) {
        browser.answer(path, 503, "{\"detail\": \"No majority.\", \"outcome\": \"not-applied\"}");
        browser.click(button);
        browser.awaitText(line, "Not applied: No majority.");

        browser.answer(path, 500, "{\"title\": \"Internal Server Error\"}");
        browser.click(button);
        browser.awaitText(line, "Outcome unknown: Internal Server Error");

        browser.answer(path, 403, "{\"title\": \"Forbidden\"}");
        browser.click(button);
        browser.awaitText(line, "Not applied: Forbidden");

        browser.disconnect(path);
        browser.click(button);
        browser.awaitText(line, "Outcome unknown: The node did not respond.");
    }

    @Test
    void latenciesFitOnAPhone() {
        browser.emulatePhone(320, 844);
        browser.click("increment");
        browser.await(driver -> newest("latency").endsWith("s"));

        assertThat(browser.clippedTexts("#rows .latency")).isEmpty();
    }

    @Test
    void nothingOverflowsANarrowScreen() {
        for (int width : new int[] {320, 390, 768}) {
            browser.emulatePhone(width, 844);
            api.put(Long.MIN_VALUE, "w".repeat(1_000));
            browser.awaitText("counter", "-9,223,372,036,854,775,808");

            assertThat(browser.script("return document.documentElement.scrollWidth - window.innerWidth"))
                    .as("overflow at a width of %d", width)
                    .isEqualTo(0L);
        }
    }

    @Test
    void numbersWrapOnlyBetweenDigitGroups() {
        for (int width : new int[] {320, 390, 768, 1400}) {
            browser.emulatePhone(width, 844);
            api.put(Long.MIN_VALUE, "");
            api.put(Long.MAX_VALUE, "");
            browser.awaitText("counter", "9,223,372,036,854,775,807");
            browser.await(driver -> newest("value").equals("9,223,372,036,854,775,807"));

            assertThat(browser.wrappedTexts("#counter, #rows .value, #rows .kind"))
                    .isEmpty();
            assertThat(browser.clippedTexts("#counter, #rows .revision, #rows .what, #rows .value"))
                    .isEmpty();
        }
    }

    @Test
    void incrementBeyondDoublePrecisionIsListedAsPlusOne() {
        api.put(9_007_199_254_740_991L, "");
        api.post("/api/state/increment");

        browser.awaitText("counter", "9,007,199,254,740,992");
        browser.await(driver -> newest("what").equals("+1"));
    }

    @Test
    void controlsHaveAccessibleNamesAndKeyboardSupport() {
        assertThat(browser.all("button, input, textarea, a, [tabindex]"))
                .isNotEmpty()
                .allSatisfy(control -> {
                    assertThat(control.getAccessibleName()).isNotBlank();
                });
        browser.script("document.getElementById('increment').focus()");
        WebElement focused = (WebElement) browser.script("return document.activeElement");
        focused.sendKeys(" ");
        browser.awaitText("counter", "11");
    }

    private String openTab() {
        return browser.openTab("http://localhost:" + port + "/");
    }

    private static String newest(String column) {
        return browser.newest(column);
    }
}
