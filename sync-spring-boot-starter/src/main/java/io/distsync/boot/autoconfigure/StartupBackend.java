package io.distsync.boot.autoconfigure;

import io.distsync.backend.Commit;
import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.RequestId;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.util.ClassUtils;

/**
 * Opens a short-lived backend for reading before the application has beans. This class is internal to the starter.
 *
 * <p>The Redis settings pass through Spring Boot's own auto-configurations in a small context. URLs, sentinels, clusters
 * and SSL bundles therefore mean the same as in the application.
 */
public final class StartupBackend {

    /** The name of a singleton that exists if the store did not respond before the application had beans. */
    public static final String UNREACHABLE_BEAN = "syncStoreUnreachableAtStartup";

    /** Bounds the start if the JVM never stops loading classes. */
    private static final Duration MAX_CLASS_LOADING = Duration.ofSeconds(30);

    private StartupBackend() {}

    /** Passes a backend that can read the topic in the configured mode to the reader, and closes it afterwards. */
    public static <R> R read(
            ConfigurableEnvironment environment,
            String topic,
            Supplier<Path> raftDirectory,
            Function<SyncBackend, R> reader) {
        SyncMode mode = SyncMode.configured(environment);
        // The auto-configuration reports a missing client library, unless the application has its own backend.
        boolean hasClient = mode.clientClasses().stream()
                .allMatch(name -> ClassUtils.isPresent(name, StartupBackend.class.getClassLoader()));
        return switch (hasClient ? mode : SyncMode.LOCAL) {
            case REDIS, KAFKA -> Redis.read(environment, reader);
            case RAFT -> Raft.read(raftDirectory.get(), topic, reader);
            case LOCAL -> readAndClose(LocalSyncBackend.create(), reader);
        };
    }

    /** Returns whether {@link #read} sees only the directory of this Raft member. */
    public static boolean readsOffline(ConfigurableEnvironment environment) {
        return SyncMode.configured(environment) == SyncMode.RAFT;
    }

    /** Returns whether {@link #read} sees the store that the beans use. Creates no bean. */
    public static boolean readsStoreOf(ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment) {
        return StoreOrigin.of(beans) == StoreOrigin.STARTER
                && switch (SyncMode.configured(environment)) {
                    case LOCAL, RAFT -> true;
                    case REDIS, KAFKA -> RedisClientConfiguration.isAutoConfigured(beans);
                };
    }

    /** Returns whether the service comes from the application or from a parent context. Creates no bean. */
    public static boolean isServiceGiven(ConfigurableListableBeanFactory beans) {
        return StoreOrigin.of(beans) == StoreOrigin.SERVICE_BEAN;
    }

    /**
     * Repeats a read until the store responds, or throws its failure. The time in which the JVM loads classes does not
     * count against the timeout.
     */
    public static void awaitResponse(Runnable read, Duration timeout) {
        new StoreProbe(read).await(ConnectionWait.inThisJvm(timeout.plus(MAX_CLASS_LOADING)), timeout);
    }

    private static <R> R readAndClose(SyncBackend backend, Function<SyncBackend, R> reader) {
        try (backend) {
            return reader.apply(backend);
        }
    }

    /**
     * Reads the directory of a member that has not started yet. If it asked the cluster, restarting members would all wait
     * for a majority that none of them can form.
     */
    private static final class Raft {

        /** Passes an in-memory copy to the reader. Its entries have new versions, in the original order. */
        static <R> R read(Path directory, String topic, Function<SyncBackend, R> reader) {
            List<Entry> entries = readEntries(directory, topic).stream()
                    .sorted(Comparator.comparing(Entry::version))
                    .toList();
            try (SyncBackend copy = LocalSyncBackend.create()) {
                Version head = Version.ABSENT;
                for (Entry entry : entries) {
                    Commit commit = Commit.of(
                            topic,
                            new RequestId(1, head.revision()),
                            head,
                            List.of(),
                            List.of(Mutation.put(entry.key(), entry.payload())));
                    head = copy.commit(commit).toCompletableFuture().join().head();
                }
                return reader.apply(copy);
            }
        }

        /**
         * Treats a damaged directory like an empty one, so that the import reads from the cluster. The member then
         * replaces the directory, or fails the start with the cause and its remedy.
         */
        private static List<Entry> readEntries(Path directory, String topic) {
            try {
                Page page = RaftSyncBackend.readOffline(directory, topic);
                return page.more() ? List.of() : page.entries();
            } catch (UncheckedIOException unusable) {
                return List.of();
            }
        }
    }

    /** Isolates the classes of the optional Redis client. */
    private static final class Redis {

        static <R> R read(ConfigurableEnvironment environment, Function<SyncBackend, R> reader) {
            SyncProperties properties = Binder.get(environment).bindOrCreate("sync", SyncProperties.class);
            try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
                context.setEnvironment(withLettuce(environment));
                context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
                context.getBeanFactory().registerSingleton("syncProperties", properties);
                context.register(
                        SslAutoConfiguration.class, DataRedisAutoConfiguration.class, RedisClientConfiguration.class);
                context.refresh();
                // In Kafka mode, the expiries of a sweep by this backend would bypass the outbox.
                return readAndClose(
                        context.getBean(DerivedRedisClient.class)
                                .backend(properties, TimeSource.system())
                                .withoutSweeps()
                                .build(),
                        reader);
            }
        }

        /** Returns a copy in which Spring Boot does not start the application's own client, such as Jedis. */
        private static ConfigurableEnvironment withLettuce(ConfigurableEnvironment environment) {
            MutablePropertySources sources = new MutablePropertySources(environment.getPropertySources());
            sources.addFirst(new MapPropertySource("lettuce", Map.of("spring.data.redis.client-type", "lettuce")));
            ConfigurableEnvironment copy = new AbstractEnvironment(sources) {};
            copy.setConversionService(environment.getConversionService());
            return copy;
        }
    }
}
