package io.distsync.boot.internal.redis;

import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.internal.log.LogEvent;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.beans.factory.config.NamedBeanHolder;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Warns if the store is not the Redis that the application's primary connection factory reaches. The store never moves, because
 * it may hold data. The check only reads, and runs once on its own thread after the start.
 */
final class PrimaryFactoryCheck implements ApplicationListener<ApplicationReadyEvent>, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(PrimaryFactoryCheck.class);

    /** Spring Boot's templates use the factory of this name if none is primary. */
    private static final String USUAL_NAME = "redisConnectionFactory";

    private final ApplicationContext context;
    private final DerivedRedisClient client;
    private final SyncProperties.Redis settings;
    private final Thread thread = new Thread(this::check, "distsync-redis-check");
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private volatile boolean isClosed;

    PrimaryFactoryCheck(ApplicationContext context, DerivedRedisClient client, SyncProperties.Redis settings) {
        this.context = context;
        this.client = client;
        this.settings = settings;
    }

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        if (context.equals(event.getApplicationContext())
                && FactoryChoice.nameIn(context.getEnvironment()).isEmpty()
                && !isStarted.getAndSet(true)) {
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void check() {
        try {
            NamedBeanHolder<RedisConnectionFactory> primary = primary();
            // The client has the address of such a factory. Only a subclass could connect elsewhere.
            if (primary.getBeanInstance().getClass() == LettuceConnectionFactory.class) {
                return;
            }
            if (settings.sharded()) {
                reportUnknown("any shard may answer");
            } else {
                compare(primary.getBeanName(), ReachedRedis.of(primary.getBeanInstance()), ReachedRedis.of(client));
            }
        } catch (RuntimeException | LinkageError e) {
            reportUnknown(e.getClass().getSimpleName()); // The message may contain a URL with a password.
        }
    }

    private NamedBeanHolder<RedisConnectionFactory> primary() {
        try {
            return context.getAutowireCapableBeanFactory().resolveNamedBean(RedisConnectionFactory.class);
        } catch (NoUniqueBeanDefinitionException e) {
            if (!context.containsBean(USUAL_NAME)) {
                throw e;
            }
            return new NamedBeanHolder<>(USUAL_NAME, context.getBean(USUAL_NAME, RedisConnectionFactory.class));
        }
    }

    private void compare(String name, ReachedRedis application, ReachedRedis store) {
        if (application.differsFrom(store)) {
            LogEvent.REDIS_DIFFERS
                    .on(log)
                    .log(
                            "distsync stores its data in Redis at {}, but the primary connection factory '{}' reaches {}."
                                    + " To choose, set sync.redis.connection-factory to the name of a"
                                    + " LettuceConnectionFactory bean. Stored data does not move to another server or database",
                            store.address(),
                            name,
                            application.address());
        } else if (!application.isIdentified() || !store.isIdentified()) {
            reportUnknown("Redis hides its id or the database");
        }
    }

    private void reportUnknown(String reason) {
        if (!isClosed) {
            LogEvent.REDIS_NOT_COMPARED
                    .on(log)
                    .log(
                            "distsync stores its data in Redis at {}, and could not compare it with the server of the"
                                    + " primary connection factory: {}",
                            client.address(),
                            reason);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
    }
}
