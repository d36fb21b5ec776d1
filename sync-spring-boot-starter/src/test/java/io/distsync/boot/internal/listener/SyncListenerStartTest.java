package io.distsync.boot.internal.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.MapChange;
import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.SyncListener;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.internal.context.FirstLoad;
import io.distsync.version.Version;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests the start of listener methods on a store that opens subscriptions late. */
@ExtendWith(OutputCaptureExtension.class)
class SyncListenerStartTest extends AbstractSyncListenerTest {

    private static final Executor DISTANT = CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS);

    private final LoggingSystem logging = LoggingSystem.get(getClass().getClassLoader());

    @AfterEach
    void resetLogLevel() {
        logging.setLogLevel(FirstLoad.class.getName(), null);
    }

    @Test
    @DisplayName("F31: the method of a state receives each change after the startup")
    void stateMethod() {
        subscribingOn(DISTANT).withBean(OnState.class).run(context -> {
            send(context, 1);
            send(context, 2);

            assertThat(received(context).next()).isEqualTo(1L);
            assertThat(received(context).next()).isEqualTo(2L);
        });
    }

    @Test
    @DisplayName("F31: the method of a map receives an entry that is written and replaced after the startup")
    void mapMethod() {
        subscribingOn(DISTANT).withBean(OnMap.class).run(context -> {
            SyncMap<String> notes = service(context).map(Topic.of("notes", String.class));
            notes.put("key", "first");
            notes.put("key", "second");

            assertThat(received(context).next()).isEqualTo("first");
            assertThat(received(context).next()).isEqualTo("second");
        });
    }

    @Test
    @DisplayName("F76: the startup continues without an answer, and the first read fails")
    void silentStore(CapturedOutput output) {
        logging.setLogLevel(FirstLoad.class.getName(), LogLevel.INFO);
        subscribingOn(subscription -> {})
                .withPropertyValues("sync.timeout=100ms", "sync.lifecycle.load-wait=0s")
                .withBean(OnState.class)
                .withBean(OnMap.class)
                .run(context -> {
                    assertThat(output).contains("A listener of topic 'notes' starts when its view has loaded");
                    assertThatThrownBy(service(context).sync(AppState.class)::get)
                            .hasMessageContaining("has not loaded");
                });
    }

    @Test
    void methodThatFollowsAnOutageIsNotToldToImplementACallback(CapturedOutput output) {
        CompletableFuture<Void> recovery = new CompletableFuture<>();
        subscribingOn(subscription -> {
                    var unused = recovery.thenRun(subscription);
                })
                .withPropertyValues("sync.timeout=1s", "sync.lifecycle.load-wait=0s")
                .withBean(OnState.class)
                .run(context -> {
                    send(context, 1);
                    recovery.complete(null);

                    assertThat(received(context).next()).isEqualTo(1L);
                    assertThat(output).contains("has missed the changes").doesNotContain("onReset");
                });
    }

    private ApplicationContextRunner subscribingOn(Executor executor) {
        return runner.withBean(SyncBackend.class, () -> new ForwardingSyncBackend(LocalSyncBackend.create()) {
            @Override
            public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
                CompletableFuture<Subscription> opened =
                        CompletableFuture.supplyAsync(() -> super.follow(topic, after, scope, listener), executor);
                return () -> {
                    var unused = opened.thenAccept(Subscription::close);
                };
            }
        });
    }

    record OnState(Deliveries deliveries) {

        @SyncListener
        void changed(AppState state) {
            deliveries.add(state.counter());
        }
    }

    record OnMap(Deliveries deliveries) {

        @SyncListener(topic = "notes")
        void changed(MapChange<String> change) {
            deliveries.add(change.versioned().value());
        }
    }
}
