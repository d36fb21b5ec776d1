package io.distsync.boot.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.OnBusy;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.SyncLockedGrants;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.lease.FencingToken;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockNotAcquiredException;
import io.distsync.lock.SyncLocks;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Runs the Spring examples of docs/recipes/locks.md. */
class SyncLockedExamplesTest {

    @AutoClose
    private final ExampleNodes nodes = new ExampleNodes();

    @AutoClose
    private final LoggedWork shipped = new LoggedWork(OrderShipping.class);

    private final ApplicationContextRunner contexts = nodes.contexts()
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncLockAutoConfiguration.class))
            .withBean(OrderShipping.class)
            .withBean(OrderCheckout.class)
            .withBean(OrderRefunds.class)
            .withBean(Caller.class);

    static class Caller {

        @SyncLocked(name = "order:42", onBusy = OnBusy.SKIP)
        public Optional<String> underLock(Runnable nested) {
            nested.run();
            return Optional.of("ran");
        }
    }

    @Test
    void annotationAndCodeShareTheLockOfAName() {
        contexts.run(context -> {
            context.getBean(OrderShipping.class).ship("42");

            assertThat(shipped.lines()).containsExactly("Shipping order 42");
            assertThat(context.getBean(OrderRefunds.class).refund("42")).isEqualTo("refunded 42");
            context.getBean(Caller.class)
                    .underLock(() -> assertThat(isFreeElsewhere()).isFalse());
            assertThat(isFreeElsewhere()).isTrue();
        });
    }

    @Test
    void lockedMethodReentersTheLockOfALockedMethod() {
        contexts.run(context -> {
            context.getBean(OrderCheckout.class).complete("42");

            assertThat(shipped.lines()).containsExactly("Shipping order 42");
            assertThat(isFreeElsewhere()).isTrue();
        });
    }

    @Test
    void nestedCodeReentersThroughTheCurrentGrant() {
        contexts.run(context -> {
            SyncLockedGrants grants = context.getBean(SyncLockedGrants.class);

            Optional<String> result = context.getBean(Caller.class).underLock(() -> {
                try (LockGrant grant = grants.current().reenter()) {
                    printLabel(grant.token());
                }
                assertThat(isFreeElsewhere()).isFalse();
            });

            assertThat(result).isPresent();
            assertThat(isFreeElsewhere()).isTrue();
        });
    }

    @Test
    void withLockWaitsForTheLockOfItsOwnLockedMethod() {
        contexts.run(context -> {
            SyncLocks locks = context.getBean(SyncLocks.class);

            assertThatThrownBy(() -> context.getBean(Caller.class)
                            .underLock(() -> locks.runWithLock("order:42", Duration.ZERO, grant -> {})))
                    .isInstanceOf(LockNotAcquiredException.class)
                    .hasMessageContaining("held by the calling thread itself");
        });
    }

    @Test
    void lockAcquiredInCodeIsNeitherReenteredNorCurrent() {
        contexts.run(context -> context.getBean(SyncLocks.class).runWithLock("order:42", Duration.ZERO, grant -> {
            assertThat(context.getBean(Caller.class).underLock(() -> {})).isEmpty();
            assertThatThrownBy(context.getBean(SyncLockedGrants.class)::current)
                    .isInstanceOf(IllegalStateException.class);
        }));
    }

    private void printLabel(FencingToken token) {
        assertThat(token.revision()).isPositive();
    }

    private boolean isFreeElsewhere() {
        try (SyncLocks other = SyncLocks.using(nodes.node())) {
            return other.tryLock("order:42", Duration.ZERO)
                    .map(LockGrant::release)
                    .isPresent();
        }
    }
}
