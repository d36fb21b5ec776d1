package io.distsync.boot.test;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.SyncTopic;
import io.distsync.Topic;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.OnBusy;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncLocked;
import io.distsync.counter.SyncCounters;
import io.distsync.lock.SyncLocks;
import io.distsync.semaphore.SyncSemaphores;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.annotation.DirtiesContext;

/** Tests that the store is cleared between test methods that share a context. */
class AutoConfigureSyncTest {

    abstract static class Cases {

        @Autowired
        private SyncService service;

        @Autowired
        private DistributedSync<Orders> view;

        @Autowired
        private SyncLocks locks;

        @Autowired
        private SyncSemaphores semaphores;

        @Autowired
        private SyncCounters counters;

        @Autowired
        private Jobs jobs;

        @BeforeEach
        void clearReceivedValues() {
            jobs.received().clear();
        }

        @RepeatedTest(2)
        void statesAreCleared() {
            assertThat(service.fetchLatest(Orders.class)).isEmpty();
            assertThat(view.get()).isEqualTo(new Orders());

            service.send(Orders.class, new Orders(7));

            assertThat(view.get()).isEqualTo(new Orders(7));
        }

        @RepeatedTest(2)
        void locksPermitsAndCountersAreFree() {
            assertThat(locks.tryLock("job", Duration.ZERO)).isPresent();
            assertThat(semaphores.semaphore("two", 1).tryAcquire(Duration.ZERO)).isPresent();
            assertThat(counters.counter("orders").add(1)).isEqualTo(1);
        }

        @RepeatedTest(2)
        void minimumHoldsAreCleared() {
            assertThat(jobs.daily()).isPresent();
            assertThat(jobs.daily()).isEmpty();
        }

        @RepeatedTest(2)
        void listenersReceiveOnlyChangesOfCurrentTest() {
            for (int i = 1; i <= 100; i++) {
                service.send(Orders.class, new Orders(i));
            }
            eventually().until(() -> !jobs.received().isEmpty());
            assertThat(jobs.received().get(0)).isEqualTo(1);
        }

        @RepeatedTest(2)
        void applicationStillLeads() {
            assertThat(jobs.leads()).isTrue();
        }

        @Test
        void valuesAreConvertedAsInARealStore() {
            Topic<Untyped> topic = Topic.of("untyped", Untyped.class);

            service.send(topic, new Untyped(7L));

            assertThat(service.fetchLatest(topic).orElseThrow().value()).isEqualTo(new Untyped(7));
        }

        @Test
        void configuredSizeLimitApplies() {
            assertThatThrownBy(() -> service.send(Topic.of("text", String.class), "x".repeat(70_000)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("at most 65536");
        }

        @Test
        void typesThatCannotBeStoredAreRejected() {
            Topic<Runnable> topic = Topic.of("runnable", Runnable.class);
            assertThatThrownBy(() -> service.send(topic, () -> {})).isInstanceOf(IllegalArgumentException.class);
        }
    }

    /** Needs no Redis server. */
    @Nested
    @SpringBootTest(
            classes = App.class,
            properties = {"sync.mode=redis", "sync.max-payload-size=64KB"})
    @AutoConfigureSync
    @DirtiesContext
    class InRedisMode extends Cases {}

    @Nested
    @SpringBootTest(
            classes = App.class,
            properties = {"sync.mode=kafka", "sync.max-payload-size=64KB"})
    @AutoConfigureSync
    @DirtiesContext
    class InKafkaMode extends Cases {}

    record Untyped(Object value) {}

    @SyncTopic("orders")
    record Orders(long count) {

        Orders() {
            this(0);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {

        @Bean
        Jobs jobs() {
            return new Jobs();
        }
    }

    static class Jobs {

        private final List<Long> received = new CopyOnWriteArrayList<>();

        @SyncListener
        void listen(Orders orders) {
            received.add(orders.count());
        }

        List<Long> received() {
            return received;
        }

        @SyncLocked(name = "daily", atLeastFor = "1h", onBusy = OnBusy.SKIP)
        Optional<String> daily() {
            return Optional.of("done");
        }

        @LeaderOnly("importer")
        Boolean leads() {
            return true;
        }
    }
}
