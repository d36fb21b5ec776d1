package io.distsync.boot.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.OnBusy;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.SyncLockedGrants;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.testsupport.tier.SlowTest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.publisher.Mono;

/** Tests which {@link SyncLocked} declarations are accepted at startup. */
@SlowTest
class SyncLockedValidationTest {

    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncLockAutoConfiguration.class));

    @Test
    void jdkProxiesAreSupported() {
        contexts.withPropertyValues("spring.aop.proxy-target-class=false")
                .withBean("job", Job.class, NightlyJob::new)
                .run(context -> {
                    Job job = context.getBean(Job.class);
                    assertThat(AopUtils.isJdkDynamicProxy(job)).isTrue();
                    assertThat(job.run(context.getBean(SyncLockedGrants.class))).isEqualTo("night");
                });
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                NoName.class,
                BadExpression.class,
                UnknownVariable.class,
                BadWait.class,
                LongWait.class,
                ShortLease.class,
                BadAtLeast.class,
                MissingPlaceholder.class,
                SkippedPrimitive.class,
                ReturnsMono.class,
                ReturnsPublisher.class,
                ReturnsFuture.class,
                PrivateMethod.class,
                FinalMethod.class
            })
    void invalidMethodFailsStartup(Class<? extends Supplier<String>> type) {
        contexts.withBean(type)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(SyncConfigurationException.class)
                        .hasMessageContaining("@SyncLocked method " + type.getName() + ".run(")
                        .hasMessageContaining(
                                type.getDeclaredConstructor().newInstance().get()));
    }

    @Test
    void methodThatIsNotInTheInterfaceFailsStartup() {
        contexts.withPropertyValues("spring.aop.proxy-target-class=false")
                .withBean("job", HiddenJob.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(SyncConfigurationException.class)
                        .hasMessageContaining("HiddenJob.hidden()"));
    }

    @Test
    void targetOfUnannotatedInterfaceIsValidated() {
        contexts.withPropertyValues("spring.aop.proxy-target-class=false")
                .withBean("job", UnknownJob.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(SyncConfigurationException.class)
                        .hasMessageContaining("UnknownJob.hidden()"));
    }

    interface Job {

        @SyncLocked("night")
        String run(SyncLockedGrants grants);
    }

    static class NightlyJob implements Job {

        @Override
        public String run(SyncLockedGrants grants) {
            return grants.current().name();
        }
    }

    static class HiddenJob implements Job {

        @Override
        public String run(SyncLockedGrants grants) {
            return "";
        }

        @SyncLocked("hidden")
        void hidden() {}
    }

    interface Plain {

        void run();
    }

    static class UnknownJob implements Plain {

        @Override
        @SyncLocked("night")
        public void run() {}

        @SyncLocked("hidden")
        void hidden() {}
    }

    // --- invalid beans; get() returns the expected message ----------------------------------------------------------

    static class NoName implements Supplier<String> {

        @SyncLocked
        void run() {}

        @Override
        public String get() {
            return "has name = ''";
        }
    }

    static class BadExpression implements Supplier<String> {

        @SyncLocked("order:#{#id")
        void run(String id) {}

        @Override
        public String get() {
            return "has name = 'order:#{#id'";
        }
    }

    static class UnknownVariable implements Supplier<String> {

        @SyncLocked("order:#{#idd.length()}")
        void run(String id) {}

        @Override
        public String get() {
            return "variable #idd is not a parameter of run";
        }
    }

    static class BadWait implements Supplier<String> {

        @SyncLocked(name = "x", waitFor = "soon")
        void run() {}

        @Override
        public String get() {
            return "has waitFor = 'soon'";
        }
    }

    static class LongWait implements Supplier<String> {

        @SyncLocked(name = "x", waitFor = "366d")
        void run() {}

        @Override
        public String get() {
            return "it must be from 0s to 365d";
        }
    }

    static class ShortLease implements Supplier<String> {

        @SyncLocked(name = "x", lease = "99ms")
        void run() {}

        @Override
        public String get() {
            return "has lease = '99ms', which is invalid: the lease must be from";
        }
    }

    static class BadAtLeast implements Supplier<String> {

        @SyncLocked(name = "x", atLeastFor = "-1s")
        void run() {}

        @Override
        public String get() {
            return "has atLeastFor = '-1s'";
        }
    }

    static class MissingPlaceholder implements Supplier<String> {

        @SyncLocked("${nowhere}")
        void run() {}

        @Override
        public String get() {
            return "has name = '${nowhere}'";
        }
    }

    static class SkippedPrimitive implements Supplier<String> {

        @SyncLocked(name = "x", onBusy = OnBusy.SKIP)
        int run() {
            return 1;
        }

        @Override
        public String get() {
            return "int cannot be null";
        }
    }

    static class ReturnsMono implements Supplier<String> {

        @SyncLocked("x")
        Mono<String> run() {
            return Mono.empty();
        }

        @Override
        public String get() {
            return "returns Mono, which is an unsupported asynchronous type";
        }
    }

    static class ReturnsPublisher implements Supplier<String> {

        @SyncLocked("x")
        Flow.@Nullable Publisher<String> run() {
            return null;
        }

        @Override
        public String get() {
            return "returns Publisher, which is an unsupported asynchronous type";
        }
    }

    static class ReturnsFuture implements Supplier<String> {

        @SyncLocked("x")
        Future<String> run() {
            return CompletableFuture.completedFuture("");
        }

        @Override
        public String get() {
            return "returns Future, which is an unsupported asynchronous type";
        }
    }

    static class PrivateMethod implements Supplier<String> {

        @SyncLocked("x")
        private void run() {}

        @Override
        public String get() {
            run();
            return "cannot be intercepted";
        }
    }

    static class FinalMethod implements Supplier<String> {

        @SyncLocked("x")
        final CompletionStage<String> run() {
            return CompletableFuture.completedFuture("");
        }

        @Override
        public String get() {
            return "cannot be intercepted";
        }
    }
}
