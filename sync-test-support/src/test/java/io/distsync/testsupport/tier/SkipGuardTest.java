package io.distsync.testsupport.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

class SkipGuardTest {

    private static final String AUTODETECTION = "junit.jupiter.extensions.autodetection.enabled";

    @Test
    void skipOfACaseFails() {
        assertThat(run(SkippedCase.class).getFailures())
                .singleElement()
                .satisfies(failure -> assertThat(failure.getException()).hasMessageContaining("no turns"));
    }

    @Test
    void skipOfAClassFails() {
        assertThat(run(SkippedClass.class).getContainersFailedCount()).isOne();
    }

    @Test
    void lackOfTheMachineSkips() {
        TestExecutionSummary summary = run(WithoutBrowser.class);

        assertThat(summary.getFailures()).isEmpty();
        assertThat(summary.getTestsAbortedCount()).isOne();
    }

    private static TestExecutionSummary run(Class<?> type) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherConfig withoutLogFiles = LauncherConfig.builder()
                .enableLauncherSessionListenerAutoRegistration(false)
                .build();
        LauncherFactory.create(withoutLogFiles)
                .execute(
                        request()
                                .selectors(selectClass(type))
                                .configurationParameter(AUTODETECTION, "true")
                                .build(),
                        listener);
        return listener.getSummary();
    }

    static class SkippedCase {

        @Test
        void skipped() {
            Assumptions.abort("no turns");
        }
    }

    static class SkippedClass {

        @BeforeAll
        static void skip() {
            Assumptions.abort("no turns");
        }

        @Test
        void notReached() {}
    }

    static class WithoutBrowser {

        @Test
        void skipped() {
            Machine.assume(false, "no browser is installed");
        }
    }
}
