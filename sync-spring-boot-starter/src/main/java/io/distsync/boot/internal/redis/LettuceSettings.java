package io.distsync.boot.internal.redis;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SslOptions;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.boot.data.redis.autoconfigure.DataRedisProperties;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisNode;
import org.springframework.data.redis.connection.RedisPassword;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration.LettuceClientConfigurationBuilder;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.util.StringUtils;

/** Translates {@code spring.data.redis.*} for Lettuce, as Spring Boot would if the application used no other client. */
record LettuceSettings(DataRedisConnectionDetails details, DataRedisProperties properties) {

    /** Returns a factory that only holds the settings. It is never started, so it needs no closing. */
    LettuceConnectionFactory toFactory() {
        RedisConfiguration servers = servers();
        // Only the constructor for a standalone server exposes the user name again.
        return servers instanceof RedisStandaloneConfiguration standalone
                ? new LettuceConnectionFactory(standalone, client())
                : new LettuceConnectionFactory(servers, client());
    }

    private RedisConfiguration servers() {
        DataRedisConnectionDetails.Sentinel sentinel = details.getSentinel();
        if (sentinel != null) {
            RedisSentinelConfiguration servers = new RedisSentinelConfiguration().master(sentinel.getMaster());
            servers.setSentinels(nodes(sentinel.getNodes()));
            servers.setSentinelUsername(sentinel.getUsername());
            servers.setSentinelPassword(RedisPassword.of(sentinel.getPassword()));
            servers.setDatabase(sentinel.getDatabase());
            return authenticated(servers);
        }
        DataRedisConnectionDetails.Cluster cluster = details.getCluster();
        if (cluster != null) {
            RedisClusterConfiguration servers = new RedisClusterConfiguration();
            servers.setClusterNodes(nodes(cluster.getNodes()));
            return authenticated(servers);
        }
        DataRedisConnectionDetails.Standalone standalone =
                Objects.requireNonNull(details.getStandalone(), "the Redis connection details name no server");
        RedisStandaloneConfiguration server =
                new RedisStandaloneConfiguration(standalone.getHost(), standalone.getPort());
        server.setDatabase(standalone.getDatabase());
        return authenticated(server);
    }

    private static List<RedisNode> nodes(List<DataRedisConnectionDetails.Node> nodes) {
        return nodes.stream()
                .map(node -> new RedisNode(node.host(), node.port()))
                .toList();
    }

    private <C extends RedisConfiguration & RedisConfiguration.WithAuthentication> C authenticated(C servers) {
        servers.setUsername(details.getUsername());
        servers.setPassword(RedisPassword.of(details.getPassword()));
        return servers;
    }

    private LettuceClientConfiguration client() {
        LettuceClientConfigurationBuilder client = LettuceClientConfiguration.builder();
        ClientOptions.Builder options = ClientOptions.builder();
        SslBundle bundle = details.getSslBundle();
        if (bundle != null) {
            options.sslOptions(ssl(bundle));
        }
        if (bundle != null || StringUtils.startsWithIgnoreCase(properties.getUrl(), "rediss:")) {
            client.useSsl();
        }
        Optional.ofNullable(properties.getConnectTimeout())
                .map(timeout -> SocketOptions.builder().connectTimeout(timeout).build())
                .ifPresent(options::socketOptions);
        Optional.ofNullable(properties.getClientName())
                .filter(StringUtils::hasText)
                .ifPresent(client::clientName);
        return client.clientOptions(options.build()).build();
    }

    private static SslOptions ssl(SslBundle bundle) {
        SslOptions.Builder ssl = SslOptions.builder()
                .keyManager(bundle.getManagers().getKeyManagerFactory())
                .trustManager(bundle.getManagers().getTrustManagerFactory());
        Optional.ofNullable(bundle.getOptions().getCiphers()).ifPresent(ssl::cipherSuites);
        Optional.ofNullable(bundle.getOptions().getEnabledProtocols()).ifPresent(ssl::protocols);
        return ssl.build();
    }
}
