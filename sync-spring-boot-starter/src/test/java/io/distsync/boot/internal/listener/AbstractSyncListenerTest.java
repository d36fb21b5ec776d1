package io.distsync.boot.internal.listener;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Versioned;
import io.distsync.boot.SyncListenerRegistry;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The context runner and the delivery recorder of the listener tests. */
abstract class AbstractSyncListenerTest {

    final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncListenerAutoConfiguration.class))
            .withBean(Deliveries.class);

    static SyncService service(AssertableApplicationContext context) {
        return context.getBean(SyncService.class);
    }

    static SyncListenerRegistry registry(AssertableApplicationContext context) {
        return context.getBean(SyncListenerRegistry.class);
    }

    static Deliveries received(AssertableApplicationContext context) {
        return context.getBean(Deliveries.class);
    }

    static Versioned<AppState> send(AssertableApplicationContext context, long counter) {
        return service(context).send(AppState.class, new AppState(counter, ""));
    }

    static void assertNext(AssertableApplicationContext context, Object... expected) throws InterruptedException {
        for (Object each : expected) {
            assertThat(received(context).next()).isEqualTo(each);
        }
    }

    /** Records the values that the listeners receive. */
    static class Deliveries {

        private final BlockingQueue<Object> queue = new LinkedBlockingQueue<>();

        void add(Object delivery) {
            queue.add(delivery);
        }

        Object next() throws InterruptedException {
            Object next = queue.poll(BOUND.toSeconds(), TimeUnit.SECONDS);
            assertThat(next).as("a delivery").isNotNull();
            return next;
        }

        int size() {
            return queue.size();
        }

        List<Object> all() {
            return new ArrayList<>(queue);
        }
    }
}
