package io.distsync.boot.internal;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;

import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.job.SyncJobsAutoConfiguration;
import io.distsync.job.SyncJobs;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

class ReadinessTest {

    private final ApplicationContextRunner plain = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class));
    private final SyncJobs jobs = mock(SyncJobs.class);

    @Test
    void contextWithoutRunnersIsReadyWhenRefreshed() {
        plain.run(context -> assertThat(isReady(context)).isTrue());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void scheduledRunsFollowTheRunnersAndContinueAfterARestart(boolean lazy) {
        try (var context = run(
                starting -> {
                    verify(jobs).startOnRequest();
                    verify(jobs, never()).start();
                },
                "--spring.main.lazy-initialization=" + lazy)) {
            verify(jobs).start();
            context.pause();
            context.restart();
            verify(jobs, times(2)).start();
        }
    }

    @Test
    @DisplayName("Y2: a runner that fails prevents scheduled runs")
    void failingRunnerPreventsScheduledRuns() {
        assertThatThrownBy(() -> run(context -> {
                    throw new IllegalStateException("no data");
                }))
                .hasMessage("no data");
        verify(jobs, never()).start();
    }

    @Test
    void childFollowsItsParentButNotTheReverse() {
        run(parent -> {
                    plain.withParent(parent).run(child -> {
                        AvailabilityChangeEvent.publish(
                                child.getSourceApplicationContext(), ReadinessState.ACCEPTING_TRAFFIC);
                        assertThat(isReady(parent)).isFalse();
                    });
                    plain.withParent(parent).run(child -> {
                        assertThat(isReady(child)).isFalse();
                        AvailabilityChangeEvent.publish(parent, ReadinessState.ACCEPTING_TRAFFIC);
                        assertThat(isReady(child)).isTrue();
                    });
                })
                .close();
    }

    @Test
    void blockedRunnerDelaysScheduledRunsOnlyUntilTheTimeout() {
        run(
                        context -> eventually().untilAsserted(() -> verify(jobs).start()),
                        "--sync.lifecycle.readiness-timeout=50ms")
                .close();
    }

    private static boolean isReady(ApplicationContext context) {
        return context.getBean(Readiness.class).isReady();
    }

    private ConfigurableApplicationContext run(ThrowingConsumer<ApplicationContext> runner, String... arguments) {
        return new SpringApplicationBuilder(SyncAutoConfiguration.class, SyncJobsAutoConfiguration.class)
                .web(WebApplicationType.NONE)
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(SyncJobs.class, () -> jobs);
                    context.registerBean(ApplicationRunner.class, () -> ignored -> runner.accept(context));
                })
                .run(arguments);
    }
}
