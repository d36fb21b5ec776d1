package io.distsync.boot.autoconfigure;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** The backend that stores and distributes the state. */
public enum SyncMode {

    /** Stores the state in the memory of this process. */
    LOCAL("local", List.of(), List.of()),

    /** Stores the state in Redis. */
    REDIS(
            "redis",
            List.of("org.springframework.boot:spring-boot-starter-data-redis"),
            List.of(
                    "org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration",
                    "io.lettuce.core.RedisClient",
                    "org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory")),

    /** Stores the state in Redis and broadcasts changes through Kafka. */
    KAFKA(
            "kafka",
            append(REDIS.dependencies, "org.springframework.boot:spring-boot-starter-kafka"),
            append(
                    REDIS.clientClasses,
                    "org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration",
                    "org.springframework.kafka.core.KafkaAdmin",
                    "org.apache.kafka.clients.admin.Admin")),

    /** Stores the state on the disks of the application's own nodes, which replicate it with the Raft protocol. */
    RAFT(
            "raft",
            List.of("io.distsync:sync-raft"),
            List.of("io.distsync.backend.raft.RaftSyncBackend", "org.apache.ratis.server.RaftServer"));

    private final String text;

    @SuppressWarnings("ImmutableEnumChecker") // The list is immutable.
    private final List<String> dependencies;

    @SuppressWarnings("ImmutableEnumChecker") // The list is immutable.
    private final List<String> clientClasses;

    SyncMode(String text, List<String> dependencies, List<String> clientClasses) {
        this.text = text;
        this.dependencies = dependencies;
        this.clientClasses = clientClasses;
    }

    /** Binds {@code sync.mode} by the same rules as {@link SyncProperties}. */
    static SyncMode configured(Environment environment) {
        BindResult<SyncMode> mode = Binder.get(environment).bind("sync.mode", SyncMode.class);
        return mode.isBound() ? mode.get() : LOCAL;
    }

    /** Returns whether the application has chosen a mode. */
    static boolean isSet(Environment environment) {
        return Binder.get(environment).bind("sync.mode", SyncMode.class).isBound();
    }

    /** Returns the coordinates of the artifacts that provide the required client libraries. */
    List<String> dependencies() {
        return dependencies;
    }

    /** Returns the classes that indicate the presence of the client libraries and their Spring support. */
    List<String> clientClasses() {
        return clientClasses;
    }

    /** Returns the value of {@code sync.mode} that selects this mode. */
    @Override
    public String toString() {
        return text;
    }

    private static List<String> append(List<String> first, String... more) {
        return Stream.concat(first.stream(), Stream.of(more)).toList();
    }
}
