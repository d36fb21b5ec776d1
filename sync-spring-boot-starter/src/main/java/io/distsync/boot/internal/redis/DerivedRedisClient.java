package io.distsync.boot.internal.redis;

import io.distsync.backend.CacheStore;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.time.TimeSource;
import io.lettuce.core.AbstractRedisClient;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.RedisURI;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.event.DefaultEventPublisherOptions;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.tracing.Tracing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration.WithAuthentication;
import org.springframework.data.redis.connection.RedisNode;
import org.springframework.data.redis.connection.RedisPassword;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisSocketConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConverters;
import org.springframework.util.StringUtils;

/**
 * A Lettuce client with the address and settings of a connection factory, but without automatic reconnection or command
 * replay. The factory is not modified. The client shares the application's client resources, such as threads, and does
 * not close them.
 */
public final class DerivedRedisClient implements AutoCloseable {

    /*
     * The URI is rebuilt here because neither the factory nor its client exposes it. Some factory settings are ignored
     * on purpose. Pooling and "read from" do not apply, because a backend has exactly two connections to each primary.
     * The command timeout does not apply, because heartbeats detect unresponsive connections.
     */

    /** Prevents an unresponsive cluster node from blocking a topology read for Lettuce's default of one minute. */
    private static final Duration TOPOLOGY_TIMEOUT = Duration.ofSeconds(5);

    private final AbstractRedisClient client;
    private final RedisURI uri;
    private final Supplier<RedisSyncBackend.Builder> backend;
    private final LettuceClientConfiguration settings;

    private DerivedRedisClient(
            AbstractRedisClient client,
            RedisURI uri,
            Supplier<RedisSyncBackend.Builder> backend,
            LettuceClientConfiguration settings) {
        this.client = client;
        this.uri = uri;
        this.backend = backend;
        this.settings = settings;
    }

    /** Creates a client without opening a connection. */
    static DerivedRedisClient of(LettuceConnectionFactory factory) {
        return of(factory, UnaryOperator.identity());
    }

    /** Creates a client whose options are those of the factory, as changed by the customizer. */
    static DerivedRedisClient of(LettuceConnectionFactory factory, UnaryOperator<ClientOptions> customizer) {
        LettuceClientConfiguration settings = factory.getClientConfiguration();
        ClientOptions options = customizer.apply(settings.getClientOptions().orElseGet(ClientOptions::create));
        RedisClusterConfiguration cluster = factory.getClusterConfiguration();
        return cluster == null
                ? ofServer(uri(factory, settings), settings, options)
                : ofCluster(cluster, settings, options);
    }

    /** Creates a client with default settings, without opening a connection. */
    static DerivedRedisClient ofUrl(String url) {
        LettuceClientConfiguration settings = LettuceClientConfiguration.defaultConfiguration();
        return ofServer(
                RedisURI.create(url), settings, settings.getClientOptions().orElseGet(ClientOptions::create));
    }

    /** Creates a client for the connection factory whose bean name is the value of a property. */
    static DerivedRedisClient ofBean(String property, String name, BeanFactory beans) {
        LettuceConnectionFactory factory = FactoryChoice.find(property, name, beans);
        if (FactoryChoice.hasStaticMaster(factory)) {
            throw new InvalidSyncPropertyException(
                    property,
                    name,
                    "must name a factory for one server, sentinels or a cluster, not for a static master and its replicas");
        }
        return of(factory);
    }

    private static DerivedRedisClient ofServer(
            RedisURI uri, LettuceClientConfiguration settings, ClientOptions options) {
        RedisClient client = settings.getClientResources()
                .map(resources -> RedisClient.create(untraced(resources), uri))
                .orElseGet(() -> RedisClient.create(uri));
        client.setOptions(RedisSyncBackend.safe(options));
        return new DerivedRedisClient(client, uri, () -> RedisSyncBackend.builder(client, uri), settings);
    }

    /**
     * Creates a cluster client, which the backend uses only to read the slot map. The backend derives safe options for
     * its own connections to the cluster nodes.
     */
    private static DerivedRedisClient ofCluster(
            RedisClusterConfiguration configuration, LettuceClientConfiguration settings, ClientOptions options) {
        List<RedisURI> nodes = new ArrayList<>();
        for (RedisNode node : configuration.getClusterNodes()) {
            RedisURI uri = authenticated(
                    RedisURI.Builder.redis(node.getRequiredHost(), node.getRequiredPort()), configuration, settings);
            apply(settings, uri);
            uri.setTimeout(TOPOLOGY_TIMEOUT);
            nodes.add(uri);
        }
        RedisClusterClient client = settings.getClientResources()
                .map(resources -> RedisClusterClient.create(untraced(resources), nodes))
                .orElseGet(() -> RedisClusterClient.create(nodes));
        client.setOptions(ClusterClientOptions.builder(options)
                .socketOptions(RedisSyncBackend.safe(options).getSocketOptions()) // each read waits for all machines
                .timeoutOptions(TimeoutOptions.enabled())
                .build());
        return new DerivedRedisClient(
                client, nodes.get(0), () -> RedisSyncBackend.builder(client, nodes.get(0)), settings);
    }

    /** Each heartbeat would start a trace. The copy owns nothing, because the builder treats each part that it is given as shared. */
    private static ClientResources untraced(ClientResources resources) {
        return resources.tracing().isEnabled()
                ? resources
                        .mutate()
                        .eventLoopGroupProvider(resources.eventLoopGroupProvider())
                        .eventExecutorGroup(resources.eventExecutorGroup())
                        .timer(resources.timer())
                        .commandLatencyRecorder(resources.commandLatencyRecorder())
                        .tracing(Tracing.disabled())
                        .commandLatencyPublisherOptions(DefaultEventPublisherOptions.disabled())
                        .build()
                : resources;
    }

    /** Returns a replacement for this client whose backends have the settings for a Redis behind a proxy. */
    DerivedRedisClient withProxy(boolean sharded, boolean allowUndetectedFailovers) {
        Supplier<RedisSyncBackend.Builder> configured = () -> {
            RedisSyncBackend.Builder builder = sharded ? backend.get().sharded() : backend.get();
            return allowUndetectedFailovers ? builder.allowUndetectedFailovers() : builder;
        };
        return new DerivedRedisClient(client, uri, configured, settings);
    }

    /** Returns the URI of the server, or of the first seed node of a cluster. */
    public RedisURI uri() {
        return uri;
    }

    /** Describes the server for a log line, without credentials. */
    String address() {
        if (client instanceof RedisClusterClient) {
            return hostAndPort(uri) + " (cluster)";
        }
        String server = uri.getSentinels().isEmpty()
                ? Objects.requireNonNullElseGet(uri.getSocket(), () -> hostAndPort(uri))
                : uri.getSentinels().stream()
                                .map(DerivedRedisClient::hostAndPort)
                                .toList() + " (sentinels of '" + uri.getSentinelMasterId() + "')";
        return server + ", database " + uri.getDatabase();
    }

    private static String hostAndPort(RedisURI uri) {
        return uri.getHost() + ":" + uri.getPort();
    }

    /** Returns the reply of {@link #uri()} to {@code INFO}. Blocks, and uses a connection of its own. */
    String info() {
        try (RedisClient probe = RedisClient.create(resources(), uri)) {
            probe.setOptions(RedisSyncBackend.safe(options()));
            return probe.connect().sync().info();
        }
    }

    ClientOptions options() {
        return client.getOptions();
    }

    ClientResources resources() {
        return client.getResources();
    }

    /** Returns a backend builder with the application's settings. Close the backend before this client. */
    public RedisSyncBackend.Builder backend(SyncProperties properties, TimeSource time) {
        RedisSyncBackend.Builder builder = backend.get();
        Integer replicas = properties.redis().replicas();
        builder.replicaTimeout(properties.redis().replicaTimeout());
        if (replicas != null) {
            builder.waitForReplicas(replicas, properties.redis().replicaTimeout());
        }
        if (properties.redis().allowEviction()) {
            builder.allowEviction();
        }
        return builder.prefix(properties.prefix())
                .heartbeat(properties.heartbeat())
                .sweep(properties.lease().sweep())
                .maxPayloadBytes(Math.toIntExact(properties.maxPayloadSize().toBytes()))
                .time(time);
    }

    /** Returns a store for caches only. Close the store before this client. */
    CacheStore cacheStore(SyncProperties properties, TimeSource time) {
        return backend.get()
                .prefix(properties.prefix())
                .heartbeat(properties.heartbeat())
                .time(time)
                .buildCacheStore();
    }

    @Override
    public void close() {
        client.shutdown(settings.getShutdownQuietPeriod(), settings.getShutdownTimeout());
        if (settings.getClientResources()
                .filter(original -> !original.equals(resources()))
                .isPresent()) {
            var unused = resources().shutdown(); // Lettuce warns of a copy that is not shut down.
        }
    }

    private static RedisURI uri(LettuceConnectionFactory factory, LettuceClientConfiguration settings) {
        RedisSentinelConfiguration sentinel = factory.getSentinelConfiguration();
        RedisSocketConfiguration socket = factory.getSocketConfiguration();
        RedisURI uri;
        if (sentinel != null) {
            uri = LettuceConverters.sentinelConfigurationToRedisURI(sentinel);
            authenticate(uri, sentinel, settings);
        } else if (socket != null) {
            uri = authenticated(RedisURI.Builder.socket(socket.getSocket()), socket, settings);
        } else {
            // A factory that was created from a plain RedisConfiguration reports localhost as its standalone server.
            RedisStandaloneConfiguration server =
                    new RedisStandaloneConfiguration(factory.getHostName(), factory.getPort());
            server.setUsername(FactoryChoice.usernameOf(factory));
            server.setPassword(RedisPassword.of(factory.getPassword()));
            uri = authenticated(RedisURI.Builder.redis(server.getHostName(), server.getPort()), server, settings);
        }
        uri.setDatabase(factory.getDatabase());
        for (RedisURI each : addresses(uri)) {
            apply(settings, each);
        }
        return uri;
    }

    /** Returns the server URI followed by its sentinel URIs. */
    private static List<RedisURI> addresses(RedisURI uri) {
        return Stream.concat(Stream.of(uri), uri.getSentinels().stream()).toList();
    }

    private static void apply(LettuceClientConfiguration settings, RedisURI uri) {
        settings.getClientName().ifPresent(uri::setClientName);
        if (uri.getSocket() == null) {
            uri.setSsl(settings.isUseSsl());
            uri.setVerifyPeer(settings.getVerifyMode());
            uri.setStartTls(settings.isStartTls());
        }
    }

    private static void authenticate(
            RedisURI uri, RedisSentinelConfiguration configuration, LettuceClientConfiguration settings) {
        settings.getRedisCredentialsProviderFactory().ifPresent(factory -> {
            uri.setCredentialsProvider(factory.createCredentialsProvider(configuration));
            RedisCredentialsProvider sentinelCredentials = factory.createSentinelCredentialsProvider(configuration);
            uri.getSentinels().forEach(each -> each.setCredentialsProvider(sentinelCredentials));
        });
    }

    private static <C extends RedisConfiguration & WithAuthentication> RedisURI authenticated(
            RedisURI.Builder builder, C configuration, LettuceClientConfiguration settings) {
        String username = configuration.getUsername();
        RedisPassword password = configuration.getPassword();
        if (StringUtils.hasText(username)) {
            builder.withAuthentication(username, password.toOptional().orElseGet(() -> new char[0]));
        } else {
            password.toOptional().ifPresent(builder::withPassword);
        }
        settings.getRedisCredentialsProviderFactory()
                .ifPresent(factory -> builder.withAuthentication(factory.createCredentialsProvider(configuration)));
        return builder.build();
    }
}
