package io.distsync.boot.autoconfigure;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncLeadership;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncListenerRegistry;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.SyncLockedGrants;
import io.distsync.boot.autoconfigure.election.SyncElectionAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Tests auto-configuration in parent and child contexts, as created by {@code SpringApplicationBuilder.child}. */
class ChildContextTest {

    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    SyncListenerAutoConfiguration.class,
                    SyncLockAutoConfiguration.class,
                    SyncElectionAutoConfiguration.class));

    @Test
    void bothContextsShareTheServiceAndReceiveChanges() {
        run(child -> {
            SyncService service = child.getBean(SyncService.class);
            assertThat(service).isSameAs(parent(child).getBean(SyncService.class));

            service.send(AppState.class, new AppState(1, ""));

            eventually()
                    .untilAsserted(
                            () -> assertThat(child.getBean("child", Jobs.class).received())
                                    .containsExactly(1L));
            eventually()
                    .untilAsserted(
                            () -> assertThat(child.getBean("parent", Jobs.class).received())
                                    .containsExactly(1L));
        });
    }

    @Test
    void childRegistryIncludesParentListeners() {
        run(child -> {
            SyncListenerRegistry registry = child.getBean(SyncListenerRegistry.class);
            assertThat(registry.ids()).containsExactly("child.listen", "parent.listen");

            registry.stop("parent.listen");

            assertThat(registry.isRunning("parent.listen")).isFalse();
            assertThat(registry.isRunning("child.listen")).isTrue();
            assertThat(parent(child).getBean(SyncListenerRegistry.class).ids()).containsExactly("parent.listen");
        });
    }

    @Test
    void lockIsReentrantAcrossContexts() {
        run(child -> assertThat(child.getBean("child", Jobs.class).lockedWith(child.getBean("parent", Jobs.class)))
                .isEqualTo("job"));
    }

    @Test
    void bothContextsLeadTheSameElection() {
        run(child -> {
            assertThat(child.getBean("parent", Jobs.class).leads()).isTrue();
            assertThat(child.getBean("child", Jobs.class).leads()).isTrue();
        });
    }

    @Test
    void topicOfTheParentIsInjectedIntoTheChild() {
        contexts.withUserConfiguration(Lobby.class)
                .run(parent -> contexts.withParent(parent)
                        .withUserConfiguration(OfLobby.class)
                        .run(child -> assertThat(
                                        child.getBean(OfLobby.class).room().topic())
                                .isSameAs(parent.getBean(Topic.class))));
    }

    @Test
    void childCanDefineItsOwnService() {
        contexts.run(parent -> contexts.withParent(parent)
                .withBean("syncService", SyncService.class, SyncService::local)
                .withBean("child", OfAppState.class)
                .run(child -> {
                    child.getBean(SyncService.class).send(AppState.class, new AppState(1, ""));
                    assertThat(child.getBean(OfAppState.class).state().get()).isEqualTo(new AppState(1, ""));
                }));
    }

    @Test
    void parentWithoutAutoConfigurationMayDefineTheService() {
        new ApplicationContextRunner()
                .withInitializer(new LocalModeByDefault())
                .withBean(SyncService.class, SyncService::local)
                .run(parent -> contexts.withParent(parent)
                        .withBean("child", OfAppState.class)
                        .run(child -> {
                            parent.getBean(SyncService.class).send(AppState.class, new AppState(1, ""));
                            assertThat(child.getBean(OfAppState.class).state().get())
                                    .isEqualTo(new AppState(1, ""));
                        }));
    }

    private void run(Consumer<AssertableApplicationContext> test) {
        contexts.withBean("parent", Jobs.class)
                .run(parent -> contexts.withParent(parent)
                        .withBean("child", Jobs.class)
                        .run(test::accept));
    }

    private static ApplicationContext parent(AssertableApplicationContext child) {
        return Objects.requireNonNull(child.getParent());
    }

    record OfAppState(DistributedSync<AppState> state) {}

    record OfLobby(@Qualifier("lobby") DistributedSync<Room> room) {}

    @Configuration(proxyBeanMethods = false)
    static class Lobby {

        @Bean
        Topic<Room> lobby() {
            return Topic.of("room:lobby", Room.class).withInitial(() -> new Room("empty"));
        }
    }

    static class Jobs {

        private final List<Long> received = new CopyOnWriteArrayList<>();
        private final SyncLockedGrants grants;
        private final SyncLeadership leadership;

        Jobs(SyncLockedGrants grants, SyncLeadership leadership) {
            this.grants = grants;
            this.leadership = leadership;
        }

        @SyncListener
        void listen(AppState state) {
            received.add(state.counter());
        }

        List<Long> received() {
            return received;
        }

        @SyncLocked(name = "job", waitFor = "0s")
        String lockedWith(Jobs other) {
            return other.locked();
        }

        @SyncLocked(name = "job", waitFor = "0s")
        String locked() {
            return grants.current().name();
        }

        @LeaderOnly("importer")
        Boolean leads() {
            return leadership.current().isValid();
        }
    }
}
