package io.distsync.boot.internal.redis;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/**
 * The server and the database behind a connection, as Redis itself reports them. Addresses cannot identify a server, because
 * it may have many. A set is empty if Redis does not reveal it.
 *
 * @param ids the run id of each server, and the replication id that it shares with its replicas
 * @param databases more than one if several clients have asked at the same time
 */
record ReachedRedis(Set<String> ids, Set<String> databases, String address) {

    static ReachedRedis of(RedisConnectionFactory factory) {
        try (RedisConnection connection = factory.getConnection()) {
            String info = String.valueOf(connection.serverCommands().info());
            String client = describeClient(connection);
            Set<String> addresses = values("laddr", client);
            Set<String> databases = values("db", client);
            return new ReachedRedis(
                    idsIn(info),
                    databases,
                    addresses.isEmpty()
                            ? "a server on port " + String.join(" or ", values("tcp_port", info))
                            : String.join(" or ", addresses) + ", database " + String.join(" or ", databases));
        }
    }

    static ReachedRedis of(DerivedRedisClient client) {
        return new ReachedRedis(
                idsIn(client.info()), Set.of(String.valueOf(client.uri().getDatabase())), client.address());
    }

    private static String describeClient(RedisConnection connection) {
        try {
            try {
                Object reply = connection.execute("CLIENT", "INFO".getBytes(StandardCharsets.UTF_8));
                return reply instanceof byte[] text ? new String(text, StandardCharsets.UTF_8) : String.valueOf(reply);
            } catch (UnsupportedOperationException e) {
                return listingClients(connection); // Redisson
            }
        } catch (RuntimeException e) {
            return ""; // An ACL or a proxy denies the command, but the servers can still be compared.
        }
    }

    /** Returns the clients that have just asked for the list. Redisson returns strings, despite the declared type. */
    private static String listingClients(RedisConnection connection) {
        List<?> clients = Objects.requireNonNull(connection.serverCommands().getClientList());
        return clients.stream()
                .map(Object::toString)
                .filter(client -> values("idle", client).contains("0")
                        && !Collections.disjoint(values("cmd", client), Set.of("client", "client|list")))
                .collect(Collectors.joining("\n"));
    }

    private static Set<String> idsIn(String info) {
        return values("(?:run_id|master_replid)", info);
    }

    private static Set<String> values(String field, String text) {
        return Pattern.compile("\\b" + field + "[:=]([^\\s,}]+)")
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean differsFrom(ReachedRedis other) {
        return differ(ids, other.ids) || differ(databases, other.databases);
    }

    private static boolean differ(Set<String> one, Set<String> other) {
        return !one.isEmpty() && !other.isEmpty() && Collections.disjoint(one, other);
    }

    boolean isIdentified() {
        return !ids.isEmpty() && databases.size() == 1;
    }
}
