package io.distsync.boot.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.election.SyncElectionAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.testsupport.tier.SlowTest;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.AopContext;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@SlowTest
@SuppressWarnings({"AssignmentExpression", "UnnecessaryMethodReference"}) // The beans show forms of bytecode.
class SelfInvocationTest {

    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class, SyncLockAutoConfiguration.class, SyncElectionAutoConfiguration.class));

    static class Shipping implements Consumer<String> {

        Shipping self = this;
        long count;

        @Override
        @SyncLocked("shipping")
        public void accept(String id) {}

        @SyncLocked("shipping")
        String label(long number, double weight, String id) {
            return id;
        }
    }

    static class Protected extends Shipping {

        @Override
        public void accept(String id) {
            super.accept(id);
        }

        @SyncLocked(name = "shipping")
        void locked(List<String> ids) {
            ids.forEach(id -> helper(id.strip()));
        }

        private void helper(String id) {
            accept(id);
        }

        @SyncLocked("shipping")
        Runnable callback() {
            return new Runnable() {
                @Override
                public void run() {
                    helperOfTheCallback();
                }
            };
        }

        private void helperOfTheCallback() {
            accept("1");
        }

        void throughAChoice(Shipping proxy) {
            (count > 0 ? self : this).accept("1");
            (self = proxy).accept("1");
        }

        void throughOtherReferences(Shipping proxy, Shipping[] all) {
            self.accept(toString());
            proxy.label(count++, count > 2 ? 1.5 : hashCode(), String.valueOf(this));
            all[(int) count].accept("1");
            ((Shipping) AopContext.currentProxy()).accept("1");
            List.of("1").forEach(self);
            List.of("1").forEach(self::accept);
        }
    }

    static class Direct extends Shipping {
        void caller() {
            accept("1");
        }
    }

    static class BesideTheProxy extends Shipping {
        void caller(int[] numbers) {
            self.accept(label(++count * numbers[0], count > 2 ? 1.5 : hashCode(), "n" + count));
        }
    }

    static class ByReference extends Shipping {
        Consumer<String> caller() {
            return this::accept;
        }
    }

    static class ThroughSharedHelper extends Shipping {

        @SyncLocked("shipping")
        void locked() {
            helper();
        }

        void caller() {
            List.of(1).forEach(number -> helper());
        }

        private void helper() {
            accept("1");
        }
    }

    static class OtherName extends Shipping {
        @SyncLocked("billing")
        void caller() {
            accept("1");
        }
    }

    static class InnerClass extends Shipping {
        Runnable caller() {
            return new Runnable() {
                @Override
                public void run() {
                    accept("1");
                }
            };
        }
    }

    abstract static class Template<T> {

        abstract void step(T input);

        void caller(T input) {
            step(input);
        }
    }

    static class Inherited extends Template<String> {
        @Override
        @LeaderOnly("importer")
        void step(String input) {}
    }

    @Test
    void callsThroughTheProxyOrUnderTheSameLockStart() {
        contexts.withBean(Protected.class).run(context -> assertThat(context).hasNotFailed());
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Direct.class,
                BesideTheProxy.class,
                ByReference.class,
                ThroughSharedHelper.class,
                OtherName.class,
                InnerClass.class,
                Inherited.class
            })
    void callThatBypassesTheProxyFailsTheStart(Class<?> bean) {
        contexts.withBean(bean)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("when caller() calls it"));
    }
}
