package io.distsync.benchmarks;

import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.UUID;

/**
 * The minimal Redis lock: {@code SET NX} with a random token, and a script that deletes the key if the token matches.
 * Supports neither renewal nor waiting.
 */
final class ScriptLocks implements NamedLocks {

    private static final String RELEASE_SCRIPT =
            "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) else return 0 end";

    private final RedisClient client;
    private final StatefulRedisConnection<String, String> connection;
    private final RedisCommands<String, String> commands;
    private final String digest;
    private final Duration lease;

    ScriptLocks(String uri, Duration lease) {
        client = RedisClient.create(uri);
        connection = client.connect();
        commands = connection.sync();
        digest = commands.scriptLoad(RELEASE_SCRIPT);
        this.lease = lease;
    }

    @Override
    public Hold acquire(String name) {
        String token = UUID.randomUUID().toString();
        boolean taken =
                "OK".equals(commands.set(name, token, SetArgs.Builder.nx().px(lease)));
        Checks.require("the lock is uncontended: " + name, taken);
        return new Hold() {
            @Override
            public boolean isHeld() {
                return token.equals(commands.get(name));
            }

            @Override
            public void release() {
                Long deleted = commands.evalsha(digest, ScriptOutputType.INTEGER, new String[] {name}, token);
                Checks.requireEqual("keys deleted", deleted, 1);
            }
        };
    }

    @Override
    public boolean isFree(String name) {
        return commands.exists(name) == 0;
    }

    @Override
    public void close() {
        connection.close();
        client.shutdown();
    }
}
