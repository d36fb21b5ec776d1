package io.distsync.boot.internal.redis;

import static io.distsync.testsupport.redis.RedisSentinels.MASTER;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.LibraryThreads;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.kafka.KafkaBroker;
import io.distsync.testsupport.net.Certificate;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.redis.RedisSentinels;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.Machine;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Tests planned failovers and renewed certificates with the connection settings of Spring Boot. */
@ServerTest
@FullBuildTest
class RedisMaintenanceTest {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    SslAutoConfiguration.class, DataRedisAutoConfiguration.class, SyncAutoConfiguration.class))
            .withPropertyValues("sync.mode=redis", "sync.timeout=20s", "spring.data.redis.client-name=shop");

    @TempDir
    Path bundle;

    @AfterEach
    void awaitLibraryShutdown() {
        LibraryThreads.awaitNone();
    }

    @Test
    void sentinelFailoverUsesTheUsersAndTheSslBundle() throws IOException {
        int[] ports = {Ports.free(), Ports.free(), Ports.free(), Ports.free()};
        String user = "user app on >secret ~* &* +@all";
        try (Certificate certificate = Certificate.create();
                RedisServer primary = startServer(tls(ports[0], certificate, user));
                RedisServer replica = startServer(tls(ports[1], certificate, user, "replicaof 127.0.0.1 " + ports[0]));
                RedisServer listed = startSentinel(ports[2], certificate, ports[0], replica);
                RedisServer discovered = startSentinel(ports[3], certificate, ports[0], replica)) {
            withBundleOf(certificate)
                    .withPropertyValues(
                            "spring.data.redis.sentinel.master=" + MASTER,
                            "spring.data.redis.sentinel.nodes=127.0.0.1:" + ports[2],
                            "spring.data.redis.sentinel.username=watcher",
                            "spring.data.redis.sentinel.password=watched",
                            "spring.data.redis.username=app",
                            "spring.data.redis.password=secret",
                            "spring.data.redis.database=4")
                    .run(context -> {
                        awaitDetail(context, "sentinels", "2 subscribed");
                        assertThat(increment(context)).isEqualTo(1);

                        RedisSentinels.startStalledFailover(discovered);
                        awaitDetail(context, "problem", "a failover is in progress");
                        primary.call("SET", "mark", "set");
                        eventually().until(() -> replica.call("GET", "mark") != null);
                        replica.call("REPLICAOF", "NO", "ONE");

                        assertThat(increment(context)).isEqualTo(2);
                        eventually().untilAsserted(() -> {
                            assertThat(clients(primary)).isEmpty();
                            assertThat(clients(replica))
                                    .hasSize(2)
                                    .allSatisfy(client -> assertThat(client).contains(" user=app ", " db=4 "));
                            assertThat(List.of(listed, discovered))
                                    .allSatisfy(sentinel -> assertThat(clients(sentinel))
                                            .singleElement()
                                            .asString()
                                            .contains(" user=watcher "));
                        });
                    });
        }
    }

    @Test
    void kafkaModeFollowsASentinelFailover() {
        try (RedisSentinels sentinels = RedisSentinels.start(Durability.NONE);
                KafkaBroker kafka = EmbeddedKafka.launch()) {
            RedisServer sentinel = sentinels.sentinels().get(0);
            ApplicationContextRunner node = runner.withConfiguration(
                            AutoConfigurations.of(KafkaAutoConfiguration.class))
                    .withPropertyValues(
                            "sync.mode=kafka",
                            "sync.kafka.topics=app_state",
                            "spring.kafka.bootstrap-servers=" + kafka.bootstrapServers(),
                            "spring.data.redis.sentinel.master=" + MASTER,
                            "spring.data.redis.sentinel.nodes=127.0.0.1:" + sentinel.port());
            node.run(writer -> node.run(reader -> {
                try (DistributedSync<AppState> view =
                        reader.getBean(SyncService.class).sync(AppState.class)) {
                    increment(writer);

                    RedisSentinels.startStalledFailover(sentinel);
                    awaitDetail(writer, "problem", "a failover is in progress");
                    sentinels.promoteReplica();

                    assertThat(increment(writer)).isEqualTo(2);
                    eventually()
                            .until(() -> view.status().isCurrent() && view.get().counter() == 2);
                    eventually()
                            .untilAsserted(
                                    () -> assertThat(clients(sentinels.first())).isEmpty());
                }
            }));
        }
    }

    @Test
    void newConnectionsUseTheReloadedSslBundle() throws IOException {
        int port = Ports.free();
        try (Certificate expiring = Certificate.create();
                Certificate renewed = Certificate.create();
                RedisServer server = startServer(tls(port, expiring))) {
            Machine.assume(
                    !String.valueOf(server.call("INFO", "server")).contains("redis_version:6."),
                    "Redis 6.2 cannot replace a certificate and its key together");
            withBundleOf(expiring)
                    .withPropertyValues("spring.data.redis.host=127.0.0.1", "spring.data.redis.port=" + port)
                    .run(context -> {
                        increment(context);

                        server.call(
                                "CONFIG",
                                "SET",
                                "tls-cert-file",
                                renewed.certificate().toString(),
                                "tls-key-file",
                                renewed.key().toString(),
                                "tls-ca-cert-file",
                                renewed.certificate().toString());
                        assertThat(increment(context)).as("on open connections").isEqualTo(2);
                        install(renewed);
                        server.call("CLIENT", "KILL", "TYPE", "normal");

                        assertThat(increment(context)).as("on new connections").isEqualTo(3);
                    });
        }
    }

    private ApplicationContextRunner withBundleOf(Certificate certificate) throws IOException {
        install(certificate);
        String prefix = "spring.ssl.bundle.pem.store.";
        return runner.withPropertyValues(
                "spring.data.redis.ssl.bundle=store",
                "spring.ssl.bundle.watch.file.quiet-period=200ms",
                prefix + "reload-on-update=true",
                prefix + "keystore.certificate=file:" + bundle.resolve("certificate.pem"),
                prefix + "keystore.private-key=file:" + bundle.resolve("key.pem"),
                prefix + "truststore.certificate=file:" + bundle.resolve("certificate.pem"));
    }

    private void install(Certificate certificate) throws IOException {
        Files.copy(certificate.certificate(), bundle.resolve("certificate.pem"), REPLACE_EXISTING);
        Files.copy(certificate.key(), bundle.resolve("key.pem"), REPLACE_EXISTING);
    }

    /** Returns the options for mutual TLS on a second port, followed by the given ones. */
    private static List<String> tls(int port, Certificate certificate, String... options) {
        Stream<String> tls = Stream.of(
                "tls-port " + port,
                "tls-replication yes",
                "tls-cert-file " + certificate.certificate(),
                "tls-key-file " + certificate.key(),
                "tls-ca-cert-file " + certificate.certificate());
        return Stream.concat(tls, Stream.of(options)).toList();
    }

    private static RedisServer startServer(List<String> options) {
        return RedisServer.start(Durability.NONE, options.toArray(String[]::new));
    }

    /** Waits for the replica first, because a sentinel looks for further replicas only every 10 s. */
    private static RedisServer startSentinel(int port, Certificate certificate, int primaryPort, RedisServer replica) {
        eventually()
                .until(() -> String.valueOf(replica.call("INFO", "replication")).contains("master_link_status:up"));
        return RedisServer.startSentinel(tls(
                port,
                certificate,
                "user watcher on >watched &* +@all",
                "sentinel monitor " + MASTER + " 127.0.0.1 " + primaryPort + " 2"));
    }

    private static List<String> clients(RedisServer server) {
        return String.valueOf(server.call("CLIENT", "LIST"))
                .lines()
                .filter(line -> line.contains(" name=shop "))
                .toList();
    }

    private static void awaitDetail(ApplicationContext context, String name, String ending) {
        SyncBackend backend = context.getBean(SyncBackend.class);
        eventually()
                .untilAsserted(
                        () -> assertThat(backend.info().details().get(name)).endsWith(ending));
    }

    private static long increment(ApplicationContext context) {
        return context.getBean(SyncService.class)
                .optimisticUpdate(AppState.class, AppState::increment)
                .value()
                .counter();
    }
}
