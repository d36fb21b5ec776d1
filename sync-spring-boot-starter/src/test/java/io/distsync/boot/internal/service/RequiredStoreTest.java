package io.distsync.boot.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.error.BackendUnavailableException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class RequiredStoreTest {

    private final AtomicInteger failingReads = new AtomicInteger(Integer.MAX_VALUE);
    private final AtomicInteger failingAtInjection = new AtomicInteger(-1);

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class))
            .withBean(SyncBackend.class, () -> new ForwardingSyncBackend(LocalSyncBackend.create()) {
                @Override
                public CompletionStage<Page> read(String topic, Selection selection) {
                    return failingReads.getAndUpdate(left -> Math.max(0, left - 1)) > 0
                            ? CompletableFuture.failedFuture(new BackendUnavailableException("the store is down"))
                            : super.read(topic, selection);
                }
            });

    @ParameterizedTest(name = "lazy initialization: {0}")
    @ValueSource(booleans = {false, true})
    @DisplayName("Y4: the start fails if the required store does not answer")
    void startFailsDuringAnOutage(boolean isLazy) {
        runner.withPropertyValues("sync.lifecycle.require-store-within=300ms")
                .withInitializer(context -> {
                    if (isLazy) {
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
                    }
                })
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("has not answered within 300", "the store is down"));
    }

    @Test
    @DisplayName("Y4: a bean receives the service after the store has answered")
    void beansFollowTheFirstAnswer() {
        failingReads.set(3);

        runner.withPropertyValues("sync.lifecycle.require-store-within=1m")
                .withBean(Library.class)
                .withBean(Runnable.class, () -> () -> failingAtInjection.set(failingReads.get()))
                .run(context -> assertThat(failingAtInjection).hasValue(0));
    }

    @Test
    void applicationStartsDuringAnOutageByDefault() {
        runner.run(context -> assertThat(context).hasNotFailed());
    }

    record Library(SyncService service, Runnable onCreated) {

        Library {
            onCreated.run();
        }
    }
}
