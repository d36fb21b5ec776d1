package io.distsync.boot.internal.listener;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.ErrorHandling;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncListenerErrorHandler;
import io.distsync.boot.SyncListenerRegistry;
import io.distsync.boot.autoconfigure.AppState;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Lazy;
import org.springframework.stereotype.Component;

/** Tests error handling and the manual start and stop of listeners. */
class SyncListenerControlTest extends AbstractSyncListenerTest {

    @Test
    void failureIsSkippedByDefault() {
        runner.withUserConfiguration(FailsOnOdd.class).run(context -> {
            send(context, 1);
            send(context, 2);
            assertThat(received(context).next()).isEqualTo("received 2");
            assertThat(registry(context).isRunning("fails")).isTrue();
        });
    }

    @Test
    void failureStopsListenerWhenConfigured() {
        runner.withUserConfiguration(StopsOnFailure.class).run(context -> {
            send(context, 2);
            assertThat(received(context).next()).isEqualTo("received 2");
            send(context, 3);
            eventually().until(() -> !registry(context).isRunning("stops"));
            send(context, 4);
            registry(context).start("stops");
            assertThat(received(context).next()).isEqualTo("received 4");
        });
    }

    @Test
    void errorHandlerDecides() {
        runner.withUserConfiguration(WithErrorHandler.class)
                .withBean("decide", SyncListenerErrorHandler.class, () -> (id, error) -> {
                    assertThat(id).isEqualTo("handled");
                    return "3".equals(error.getMessage())
                            ? ErrorHandling.STOP_LISTENER
                            : ErrorHandling.LOG_AND_CONTINUE;
                })
                .run(context -> {
                    send(context, 1);
                    send(context, 2);
                    assertThat(received(context).next()).isEqualTo("received 2");
                    send(context, 3);
                    eventually().until(() -> !registry(context).isRunning("handled"));
                });
    }

    @Test
    void listenerContinuesIfErrorHandlerThrows() {
        runner.withUserConfiguration(WithErrorHandler.class)
                .withBean("decide", SyncListenerErrorHandler.class, () -> (id, error) -> {
                    throw new IllegalStateException("handler");
                })
                .run(context -> {
                    send(context, 1);
                    send(context, 2);
                    assertThat(received(context).next()).isEqualTo("received 2");
                });
    }

    @Test
    void listenerWithoutAutoStartupStartsManually() {
        runner.withUserConfiguration(ManualListener.class)
                .withPropertyValues("auto=false")
                .run(context -> {
                    assertThat(registry(context).isRunning("by-hand")).isFalse();
                    send(context, 1);
                    registry(context).start("by-hand");
                    assertThat(received(context).next()).isEqualTo("by hand 1");
                    registry(context).stop("by-hand");
                    assertThat(registry(context).isRunning("by-hand")).isFalse();
                    send(context, 2);
                    assertThat(received(context).size()).isZero();
                });
    }

    @Test
    void listenerMayStopItself() {
        runner.withUserConfiguration(StopsItself.class).run(context -> {
            send(context, 1);
            eventually().until(() -> !registry(context).isRunning("self"));
            assertThat(received(context).next()).isEqualTo("received 1");
        });
    }

    @Test
    void unknownIdIsRejected() {
        runner.withUserConfiguration(ManualListener.class)
                .withPropertyValues("auto=true")
                .run(context -> assertThatThrownBy(() -> registry(context).start("nobody"))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("'nobody'")
                        .hasMessageContaining("by-hand"));
    }

    @Component
    record FailsOnOdd(Deliveries received) {

        @SyncListener(id = "fails")
        void listen(AppState state) {
            failOnOdd(received, state);
        }
    }

    @Component
    record StopsOnFailure(Deliveries received) {

        @SyncListener(id = "stops", errorHandling = ErrorHandling.STOP_LISTENER)
        void listen(AppState state) {
            failOnOdd(received, state);
        }
    }

    @Component
    record WithErrorHandler(Deliveries received) {

        @SyncListener(id = "handled", errorHandler = "decide")
        void listen(AppState state) {
            failOnOdd(received, state);
        }
    }

    private static void failOnOdd(Deliveries received, AppState state) {
        if (state.counter() % 2 == 1) {
            throw new IllegalStateException(String.valueOf(state.counter()));
        }
        received.add("received " + state.counter());
    }

    @Component
    record ManualListener(Deliveries received) {

        @SyncListener(id = "by-hand", autoStartup = "${auto}")
        void listen(AppState state) {
            received.add("by hand " + state.counter());
        }
    }

    @Component
    record StopsItself(Deliveries received, @Lazy SyncListenerRegistry registry) {

        @SyncListener(id = "self")
        void listen(AppState state) {
            received.add("received " + state.counter());
            registry.stop("self");
        }
    }
}
