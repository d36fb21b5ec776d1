package io.distsync.boot.internal.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.testsupport.net.Certificate;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisURI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** Tests Redis mode in applications that use Jedis or Redisson. No server listens on the ports. */
class OtherRedisClientsTest {

    private static final String PORT = String.valueOf(Ports.free());

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    SslAutoConfiguration.class, DataRedisAutoConfiguration.class, SyncAutoConfiguration.class))
            .withPropertyValues("sync.mode=redis", "sync.redis.start-timeout=0s");

    /** Like Redisson's factory, this one does not reveal its address. */
    private final ApplicationContextRunner withOtherFactory =
            runner.withBean("redisson", RedisConnectionFactory.class, () -> Mockito.mock(RedisConnectionFactory.class));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "host=127.0.0.1 port=PORT database=3 username=user password=secret client-name=shop connect-timeout=3s",
                "url=rediss://user:secret@127.0.0.1:PORT/4",
                "host=127.0.0.1 port=PORT password=secret ssl.enabled=true",
                "sentinel.master=main sentinel.nodes=127.0.0.1:PORT sentinel.username=watch sentinel.password=other"
                        + " password=secret database=2",
                "cluster.nodes=127.0.0.1:PORT username=user password=secret"
            })
    void connectionEqualsThatOfSpringBootsLettuceFactory(String settings) {
        String[] properties = Stream.of(settings.replace("PORT", PORT).split(" "))
                .map(setting -> "spring.data.redis." + setting)
                .toArray(String[]::new);

        assertThat(connectionOf(withOtherFactory.withPropertyValues(properties)))
                .isEqualTo(connectionOf(runner.withPropertyValues(properties)));
    }

    @Test
    @ServerTest
    void jedisApplicationConnectsWithAnSslBundle() {
        int port = Ports.free();
        try (Certificate certificate = Certificate.create();
                RedisServer server = RedisServer.start(
                        RedisServer.Durability.NONE,
                        "tls-port " + port,
                        "tls-cert-file " + certificate.certificate(),
                        "tls-key-file " + certificate.key(),
                        "tls-auth-clients no")) {
            ApplicationContextRunner patient = runner.withPropertyValues("sync.timeout=30s", "sync.prefix=shop:");
            patient.withPropertyValues(
                            "spring.data.redis.client-type=jedis",
                            "spring.data.redis.port=" + port,
                            "spring.data.redis.ssl.bundle=store",
                            "spring.ssl.bundle.pem.store.truststore.certificate=file:" + certificate.certificate())
                    .run(context -> assertThat(increment(context)).isEqualTo(1));
            patient.withPropertyValues("spring.data.redis.port=" + server.port())
                    .run(context -> assertThat(increment(context)).isEqualTo(2));
        }
    }

    @Test
    void factoryFromCodeNeedsAnAddressInTheProperties() {
        withOtherFactory
                .withPropertyValues("spring.data.redis.port=" + PORT)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(SyncConfigurationException.class)
                        .hasMessageContainingAll("spring.data.redis.* names no server", "'redisson'"));
    }

    @Test
    void connectionDetailsBeanSuppliesTheAddress() {
        DataRedisConnectionDetails details = new DataRedisConnectionDetails() {
            @Override
            public Standalone getStandalone() {
                return Standalone.of("127.0.0.1", Integer.parseInt(PORT), 5);
            }
        };

        assertThat(connectionOf(withOtherFactory.withBean(DataRedisConnectionDetails.class, () -> details)))
                .contains("127.0.0.1:" + PORT + ", database 5");
    }

    @Test
    void lettuceFactoryFromAPlainConfigurationKeepsItsAddress() {
        RedisConfiguration server =
                LettuceConnectionFactory.createRedisConfiguration("redis://127.0.0.1:" + PORT + "/5");
        LettuceConnectionFactory factory =
                new LettuceConnectionFactory(server, LettuceClientConfiguration.defaultConfiguration());

        try (DerivedRedisClient client = DerivedRedisClient.of(factory)) {
            assertThat(client.uri()).isEqualTo(RedisURI.create("redis://127.0.0.1:" + PORT + "/5"));
        }
    }

    private static long increment(ApplicationContext context) {
        return context.getBean(SyncService.class)
                .optimisticUpdate(AppState.class, AppState::increment)
                .value()
                .counter();
    }

    private static List<String> connectionOf(ApplicationContextRunner application) {
        List<String> settings = new ArrayList<>();
        // The backend bean keeps the client from connecting.
        application
                .withBean(SyncBackend.class, LocalSyncBackend::create)
                .withUserConfiguration(RedisClientConfiguration.class)
                .run(context -> {
                    DerivedRedisClient client = context.getBean(DerivedRedisClient.class);
                    settings.add(client.address());
                    settings.add(client.options()
                            .getSocketOptions()
                            .getConnectTimeout()
                            .toString());
                    Stream.concat(Stream.of(client.uri()), client.uri().getSentinels().stream())
                            .forEach(uri -> settings.add(describe(uri)));
                });
        return settings;
    }

    private static String describe(RedisURI uri) {
        RedisCredentials credentials = Objects.requireNonNull(
                uri.getCredentialsProvider().resolveCredentials().block());
        return uri + " " + uri.isSsl() + " " + uri.getVerifyMode() + " " + uri.getClientName() + " "
                + credentials.getUsername() + " " + Arrays.toString(credentials.getPassword());
    }
}
