package io.distsync.boot.internal.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.Containers;
import io.distsync.boot.autoconfigure.LibraryThreads;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.testcontainers.containers.GenericContainer;

/** Tests Redis mode with {@code @ServiceConnection}. */
@ServerTest
@FullBuildTest
class RedisContainerTest {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    ServiceConnectionAutoConfiguration.class,
                    DataRedisAutoConfiguration.class,
                    SyncAutoConfiguration.class))
            .withPropertyValues("sync.mode=redis");

    @AfterEach
    void awaitLibraryShutdown() {
        LibraryThreads.awaitNone();
    }

    @Test
    void usesServiceConnectionOfStandIn() {
        try (RedisServer server = RedisServer.start(Durability.NONE);
                GenericContainer<?> standIn = Containers.standIn(server)) {
            assertConnectsTo(standIn);
            assertThat(server.call("DBSIZE")).isNotEqualTo(0L);
        }
    }

    /** Skipped if Docker or the image is unavailable. */
    @Test
    void usesServiceConnectionOfContainer() {
        Containers.assumeDocker();
        try (GenericContainer<?> container = Containers.redis()) {
            Containers.start(container);
            assertConnectsTo(container);
        }
    }

    private void assertConnectsTo(GenericContainer<?> container) {
        runner.withBean(ContainerConfiguration.class, () -> new ContainerConfiguration(container))
                .run(context -> {
                    assertThat(context).hasSingleBean(RedisSyncBackend.class);
                    assertThat(context.getBean(DerivedRedisClient.class).uri().getPort())
                            .isEqualTo(container.getMappedPort(Containers.REDIS));
                    context.getBean(SyncService.class).optimisticUpdate(AppState.class, AppState::increment);
                });
    }

    @Configuration(proxyBeanMethods = false)
    static class ContainerConfiguration {

        private final GenericContainer<?> started;

        ContainerConfiguration(GenericContainer<?> started) {
            this.started = started;
        }

        @Bean
        @ServiceConnection("redis")
        GenericContainer<?> redis() {
            return started;
        }
    }
}
