package io.distsync.benchmarks.keys;

import io.distsync.benchmarks.runner.Fixture;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.redis.RedisServer;
import io.lettuce.core.api.StatefulConnection;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.commons.pool2.impl.GenericObjectPoolConfig;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettucePoolingClientConfiguration;
import org.springframework.data.redis.core.RedisOperations;
import org.springframework.data.redis.core.SessionCallback;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.listener.ChannelTopic;
import org.springframework.data.redis.listener.RedisMessageListenerContainer;

/** The Spring Data Redis contender. Each entry is a Redis key, because {@code WATCH} cannot watch one field of a hash. */
public record WatchedKeys(Fixture fixture, StringRedisTemplate redis) implements SharedMap {

    private static final String CHANNEL = "changes";

    /** Starts a server, and returns the map of each new node. */
    public static Supplier<SharedMap> start(Fixture fixture) {
        RedisServer server = fixture.startRedis();
        // Without a pool, each transaction would open a connection. With a limit, threads would wait for one.
        GenericObjectPoolConfig<StatefulConnection<?, ?>> pool = new GenericObjectPoolConfig<>();
        pool.setMaxTotal(-1);
        pool.setMaxIdle(-1);
        return () -> {
            LettuceConnectionFactory connections = new LettuceConnectionFactory(
                    new RedisStandaloneConfiguration("127.0.0.1", fixture.route(server.port(), Protocol.REDIS)),
                    LettucePoolingClientConfiguration.builder()
                            .poolConfig(pool)
                            .clientResources(fixture.lettuce(server).getResources())
                            .build());
            connections.start();
            fixture.onClose(connections::destroy);
            return new WatchedKeys(fixture, new StringRedisTemplate(connections));
        };
    }

    @Override
    public void putAll(Map<String, String> entries) {
        redis.opsForValue().multiSet(entries);
    }

    @Override
    public void increment(String key) {
        redis.execute(new SessionCallback<String>() {
            @Override
            public <K, V> String execute(RedisOperations<K, V> sameTemplate) {
                String next;
                do {
                    redis.watch(key);
                    next = SharedMap.next(redis.opsForValue().get(key));
                    redis.multi();
                    redis.opsForValue().set(key, next);
                    redis.convertAndSend(CHANNEL, next);
                } while (redis.exec().isEmpty());
                return next;
            }
        });
    }

    @Override
    public void transfer(String from, String to) {
        List<String> keys = List.of(from, to);
        redis.execute(new SessionCallback<List<String>>() {
            @Override
            public <K, V> List<String> execute(RedisOperations<K, V> sameTemplate) {
                do {
                    redis.watch(keys);
                    List<String> values = redis.opsForValue().multiGet(keys);
                    redis.multi();
                    redis.opsForValue()
                            .multiSet(Map.of(from, SharedMap.next(values.get(0)), to, SharedMap.next(values.get(1))));
                } while (redis.exec().isEmpty());
                return keys;
            }
        });
    }

    @Override
    public Collection<String> fetchAll() {
        return redis.opsForValue().multiGet(redis.keys("*"));
    }

    @Override
    public void listen(String key, LongConsumer listener) {
        RedisMessageListenerContainer container = new RedisMessageListenerContainer();
        container.setConnectionFactory(redis.getRequiredConnectionFactory());
        container.setTaskExecutor(Runnable::run); // The default starts a thread for each message.
        container.addMessageListener(
                (message, pattern) ->
                        listener.accept(SharedMap.counter(new String(message.getBody(), StandardCharsets.UTF_8))),
                new ChannelTopic(CHANNEL));
        container.afterPropertiesSet();
        container.start();
        fixture.onClose(container::destroy);
    }
}
