package io.distsync.testsupport.net;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.redis.RespClient;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

@ServerTest
class CountingProxyTest {

    @Test
    void countsRedisCommandsOfAnySize() throws IOException {
        String large = "*1\r\n".repeat(2_000_000);
        try (RedisServer server = RedisServer.start(Durability.NONE);
                CountingProxy proxy = CountingProxy.to(server.port(), Protocol.REDIS);
                RespClient client = new RespClient(proxy.port())) {
            proxy.delay(Duration.ofMillis(1));
            client.call("SET", "key", large);
            assertThat(client.call("GET", "key")).isEqualTo(large);
            assertThat(proxy.traffic().callsByName()).isEqualTo(Map.of("SET", 1L, "GET", 1L));

            proxy.reset();
            client.call("PING");
            assertThat(proxy.traffic()).isEqualTo(new Traffic(Map.of("PING", 1L), 14, 7, 1));
        }
    }

    @Test
    void delaysRepliesAndRemembersThePeakOfConnections() throws IOException {
        try (RedisServer server = RedisServer.start(Durability.NONE);
                CountingProxy proxy = CountingProxy.to(server.port(), Protocol.REDIS)) {
            proxy.delay(Duration.ofMillis(50));
            try (RespClient first = new RespClient(proxy.port());
                    RespClient second = new RespClient(proxy.port())) {
                long start = System.nanoTime();
                first.call("PING");
                second.call("PING");
                assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(100));
            }
            eventually().until(() -> proxy.connections() == 0);
            assertThat(proxy.traffic().peakConnections()).isEqualTo(2);
        }
    }

    @Test
    void countsPostgresRoundTripsByStatement() throws SQLException {
        try (PostgresServer server = PostgresServer.builder().start();
                CountingProxy proxy = CountingProxy.to(server.port(), Protocol.POSTGRES);
                Connection connection =
                        PostgresServer.dataSource(proxy.port(), "postgres").getConnection();
                PreparedStatement statement = connection.prepareStatement("SELECT 1")) {
            connection.setAutoCommit(false);
            proxy.reset();
            // From the fifth use on, the driver sends only the name of the statement.
            for (int i = 0; i < 10; i++) {
                statement.execute();
                connection.commit();
            }
            assertThat(proxy.traffic().callsByName()).isEqualTo(Map.of("SELECT 1", 10L, "COMMIT", 10L));
        }
    }
}
