package io.distsync.boot.internal.redis;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.LibraryThreads;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.health.SyncHealthAutoConfiguration;
import io.distsync.boot.internal.health.SyncHealthIndicator;
import io.distsync.error.NotAppliedException;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** Tests applications whose Redis responds, but restricts the user, refuses writes or has lost a machine. */
@ServerTest
class RedisHalfWorkingTest {

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DataRedisAutoConfiguration.class, SyncAutoConfiguration.class, SyncHealthAutoConfiguration.class))
            .withPropertyValues("sync.mode=redis");

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
        LibraryThreads.awaitNone();
    }

    @Test
    void factoryFromAUrlLogsInAsItsUser() {
        RedisServer server = closeLater(RedisServer.start(Durability.NONE, "user shop on >secret ~* &* +@all -xadd"));
        String url = "redis://shop:secret@127.0.0.1:" + server.port();

        runner.withBean(
                        LettuceConnectionFactory.class,
                        () -> new LettuceConnectionFactory(LettuceConnectionFactory.createRedisConfiguration(url)))
                .run(context -> {
                    assertThatThrownBy(() -> increment(context))
                            .isInstanceOf(NotAppliedException.class)
                            .hasMessageContaining("may not use XADD");

                    server.call("ACL", "SETUSER", "shop", "+xadd");

                    eventually().ignoreException(RejectedException.class).until(() -> increment(context) == 1);
                });
    }

    @Test
    void refusedWritesDegradeTheHealthUntilTheyEnd() {
        RedisServer server = closeLater(RedisServer.start(Durability.NONE));

        runner.withPropertyValues("spring.data.redis.url=" + server.uri(), "sync.timeout=60s")
                .run(context -> {
                    increment(context);
                    server.breakDisk();
                    CompletableFuture<Long> waiting = CompletableFuture.supplyAsync(() -> increment(context));

                    eventually().untilAsserted(() -> {
                        Health health = health(context);
                        assertThat(health.getStatus()).isEqualTo(SyncHealthIndicator.DEGRADED);
                        assertThat(String.valueOf(health.getDetails().get("store")))
                                .contains("refuses writes: ", "MISCONF");
                    });

                    server.repairDisk();
                    assertThat(waiting).succeedsWithin(BOUND).isEqualTo(2L);
                    eventually().until(() -> health(context).getStatus().equals(Status.UP));
                });
    }

    @Test
    @FullBuildTest
    void plannedClusterFailoverFailsNoCallAlthoughAMachineIsGone() throws IOException {
        RedisCluster cluster = closeLater(RedisCluster.start(1, Durability.NONE, "repl-diskless-sync-delay 0"));
        cluster.assumeShardedChannels();
        RedisServer primary = cluster.masters().get(0);
        RedisServer successor = cluster.addReplica(primary);
        RedisServer gone = cluster.addReplica(primary);

        runner.withPropertyValues("spring.data.redis.cluster.nodes=127.0.0.1:" + primary.port())
                .run(context -> {
                    increment(context);
                    gone.kill();
                    ignoreConnections(gone.port());
                    successor.call("CLUSTER", "FAILOVER");
                    primary.await("role:slave", "INFO", "replication");

                    assertThat(increment(context)).isEqualTo(2);
                });
    }

    /** Fills the backlog of a socket that accepts nothing, so that further attempts get no reply. */
    private void ignoreConnections(int port) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        closeLater(new ServerSocket()).bind(address, 1);
        for (int i = 0; i < 4; i++) {
            SocketChannel filler = closeLater(SocketChannel.open());
            filler.configureBlocking(false);
            filler.connect(address);
        }
    }

    private static long increment(ApplicationContext context) {
        return context.getBean(SyncService.class)
                .optimisticUpdate(AppState.class, AppState::increment)
                .value()
                .counter();
    }

    private static Health health(ApplicationContext context) {
        return context.getBean(SyncHealthIndicator.class).health();
    }

    private <R extends AutoCloseable> R closeLater(R resource) {
        resources.push(resource);
        return resource;
    }
}
