package io.distsync.boot.autoconfigure.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.SyncLocked;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.testsupport.tier.SlowTest;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.aop.framework.AopContext;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class SelfInvocationTest {

    static class Shipping implements Consumer<String> {

        Shipping self = this;

        @Override
        @SyncLocked("shipping")
        public void accept(String id) {}

        void direct() {
            accept("1");
            accept("2");
        }

        Function<String, String> byReference() {
            return this::label;
        }

        @SyncLocked("shipping")
        String label(String id) {
            return id;
        }

        @SyncLocked("shipping")
        void locked(List<String> ids) {
            ids.forEach(id -> accept(id.strip()));
        }

        void throughField() {
            self.accept("1");
        }

        void throughParameter(Shipping proxy) {
            proxy.accept("1");
        }

        void throughLookup() {
            ((Shipping) AopContext.currentProxy()).accept("1");
        }
    }

    @Test
    void callsThatBypassTheProxyAreReportedOnce(CapturedOutput output) {
        new ApplicationContextRunner()
                .withInitializer(new LocalModeByDefault())
                .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncLockAutoConfiguration.class))
                .withBean("first", Shipping.class)
                .withBean("second", Shipping.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output)
                .containsOnlyOnce("@SyncLocked has no effect")
                .contains("[byReference() calls label(), direct() calls accept()]");
    }
}
