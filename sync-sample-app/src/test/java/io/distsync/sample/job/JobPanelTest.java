package io.distsync.sample.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.AbstractPanelTest;
import org.junit.jupiter.api.Test;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;

/** Tests the panel in local mode. The job has one due time, and only the test ends its attempts. */
@TestPropertySource(properties = {"sample.report.period=1d", "sample.report.duration=1d"})
@DirtiesContext
class JobPanelTest extends AbstractPanelTest {

    @Test
    void visitorFailsPausesAndRunsTheJob() {
        awaitAttempt(1);
        String attempt = browser.text("job-attempt");
        assertThat(browser.text("job-hint")).startsWith("In local mode");
        assertThat(browser.text("job-crash")).isEmpty();

        browser.click("job-fail");
        browser.awaitText("job-attempt", attempt.replace("Attempt 1", "Attempt 2"));
        assertThat(browser.text("job-history")).matches("[\\d:]{8} 1 on tester\\sFAILED");

        browser.click("job-pause");
        browser.awaitText("job-next", "paused");
        browser.click("job-fail");
        browser.awaitText("job-state", "paused");
        assertThat(api.post("/api/job/fail").status()).isEqualTo(409);

        browser.click("job-run");
        awaitAttempt(1); // A manual run leaves the waiting retry alone.

        browser.click("job-run");
        browser.click("job-run");
        browser.awaitText("job-requested", "One requested run is waiting. Further requests join it.");

        browser.click("job-pause");
        browser.await(driver -> browser.text("job-next").matches("[\\d:]{8}"));
    }

    @Test
    void missedDueTimesShowTheirPeriod() {
        browser.answer("api/job", 200, """
                {"history": [{"due": "2027-01-01T10:00:00Z", "outcome": "MISSED", "detail": "up to 2027-01-01T10:01:30Z"}]}""");

        browser.await(driver -> browser.text("job-history").matches("[\\d:]{5}:00 to [\\d:]{5}:30 none\\sMISSED"));
    }

    private static void awaitAttempt(int number) {
        browser.await(driver ->
                browser.text("job-attempt").matches("Attempt " + number + " .* on tester \\(this node\\)\\."));
    }
}
