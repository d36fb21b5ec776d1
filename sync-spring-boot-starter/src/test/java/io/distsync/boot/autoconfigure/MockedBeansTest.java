package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.verifyNoInteractions;

import io.distsync.DistributedSync;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncLeadership;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncListenerRegistry;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.SyncLockedGrants;
import io.distsync.counter.SyncCounters;
import io.distsync.election.SyncElections;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.SyncRegistry;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.testsupport.tier.SlowTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;

/** Tests that an application can mock the starter's beans. */
@SlowTest
class MockedBeansTest {

    @Nested
    @SpringBootTest(classes = App.class)
    @DirtiesContext
    class Service {

        @MockitoBean
        private SyncService service;

        @Autowired
        private Jobs jobs;

        @Test
        void starterBeansBypassMockedService() {
            verifyNoInteractions(service);

            assertThat(jobs.state().get()).isEqualTo(new AppState());
            assertThat(jobs.states().get("a")).isEmpty();
            assertThat(jobs.locked()).isTrue();
            assertThat(jobs.leads()).isTrue();
            verifyNoInteractions(service);
        }
    }

    @Nested
    @SpringBootTest(classes = App.class)
    @DirtiesContext
    class Spy {

        @MockitoSpyBean
        private SyncService service;

        @Autowired
        private Jobs jobs;

        @Test
        void spyWritesToRealService() {
            service.send(AppState.class, new AppState(1, ""));

            assertThat(jobs.state().get()).isEqualTo(new AppState(1, ""));
        }
    }

    @Nested
    @SpringBootTest(classes = App.class)
    @DirtiesContext
    @MockitoBean(types = {SyncListenerRegistry.class, SyncLeadership.class, SyncLockedGrants.class})
    class Views {

        @Autowired
        private Jobs jobs;

        @Test
        void annotatedMethodsBypassMocks() {
            assertThat(jobs.locked()).isTrue();
            assertThat(jobs.leads()).isTrue();
        }
    }

    @Nested
    @SpringBootTest(classes = App.class)
    @DirtiesContext
    @MockitoBean(
            types = {SyncLocks.class, SyncSemaphores.class, SyncCounters.class, SyncElections.class, SyncRegistry.class
            })
    class Recipes {

        @Autowired
        private Jobs jobs;

        @Test
        void applicationStarts() {
            assertThat(jobs.leads()).isNull();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {

        @Bean
        Jobs jobs(DistributedSync<AppState> state, SyncMap<AppState> states) {
            return new Jobs(state, states);
        }
    }

    static class Jobs {

        private final DistributedSync<AppState> state;
        private final SyncMap<AppState> states;

        Jobs(DistributedSync<AppState> state, SyncMap<AppState> states) {
            this.state = state;
            this.states = states;
        }

        DistributedSync<AppState> state() {
            return state;
        }

        SyncMap<AppState> states() {
            return states;
        }

        @SyncListener
        void listen(AppState now) {}

        @SyncLocked(name = "job", atLeastFor = "1ms")
        Boolean locked() {
            return true;
        }

        @LeaderOnly("importer")
        Boolean leads() {
            return true;
        }
    }
}
