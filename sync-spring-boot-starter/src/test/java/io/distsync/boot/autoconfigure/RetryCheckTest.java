package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.TransientFailures;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.util.ClassUtils;

@ExtendWith(OutputCaptureExtension.class)
class RetryCheckTest {

    static boolean springPublishesRetries() {
        return ClassUtils.isPresent("org.springframework.resilience.retry.MethodRetryEvent", null);
    }

    @Test
    @EnabledIf("springPublishesRetries")
    void onlyAccidentalRetriesOfUnknownOutcomesWarn(CapturedOutput output) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class))
                .withUserConfiguration(Writes.class)
                .run(context -> {
                    Writes writes = context.getBean(Writes.class);
                    assertThat(attempts(writes::plain)).isEqualTo(4);
                    assertThat(attempts(writes::matchesCause)).isEqualTo(4);
                    assertThat(attempts(writes::idempotent)).isEqualTo(4);
                    assertThat(attempts(writes::excluded)).isOne();
                    assertThat(attempts(writes::safe)).isOne();
                });

        assertThat(output.getAll().lines().filter(line -> line.contains("@Retryable repeats")))
                .satisfiesExactly(
                        line -> assertThat(line).contains("Writes.plain", "TransientFailures"),
                        line -> assertThat(line).contains("Writes.matchesCause"));
    }

    private static int attempts(Consumer<Runnable> method) {
        AtomicInteger attempts = new AtomicInteger();
        assertThatThrownBy(() -> method.accept(() -> {
                    attempts.incrementAndGet();
                    throw new OutcomeUnknownException("no reply", new BackendUnavailableException("down"));
                }))
                .isInstanceOf(OutcomeUnknownException.class);
        return attempts.get();
    }

    @EnableResilientMethods
    static class Writes {

        @Retryable(delay = 0)
        void plain(Runnable write) {
            write.run();
        }

        @Retryable(delay = 0, includes = NotAppliedException.class)
        void matchesCause(Runnable write) {
            write.run();
        }

        @Retryable(delay = 0, includes = OutcomeUnknownException.class)
        void idempotent(Runnable write) {
            write.run();
        }

        @Retryable(delay = 0, excludes = OutcomeUnknownException.class)
        void excluded(Runnable write) {
            write.run();
        }

        @Retryable(delay = 0, predicate = TransientFailures.class)
        void safe(Runnable write) {
            write.run();
        }
    }
}
