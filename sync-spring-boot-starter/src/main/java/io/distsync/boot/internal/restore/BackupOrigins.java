package io.distsync.boot.internal.restore;

import io.distsync.backup.BackupOrigin;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Names the application and its store by their properties, which, unlike a stored id, survive the loss of the store. */
public final class BackupOrigins {

    private static final String REDIS = "spring.data.redis.";

    /** The user, the password and the parameters of a URL. */
    private static final Pattern SECRETS = Pattern.compile("(?<=//)[^?]*@|[?;].*");

    private final Binder binder;

    private BackupOrigins(Binder binder) {
        this.binder = binder;
    }

    /** Returns the origin of this node's backups, with a store such as {@code redis cache.internal port=6380 prefix=shop:}. */
    public static BackupOrigin of(Environment environment) {
        BackupOrigins origins = new BackupOrigins(Binder.get(environment));
        return new BackupOrigin(origins.first("spring.application.name"), origins.store());
    }

    private String store() {
        String mode = first("sync.mode").toLowerCase(Locale.ROOT);
        String place = switch (mode) {
            case "redis", "kafka" ->
                address(
                                REDIS + "sentinel.master",
                                REDIS + "cluster.nodes",
                                REDIS + "cluster.nodes[0]",
                                REDIS + "url",
                                REDIS + "host")
                        + setting(REDIS + "port")
                        + setting(REDIS + "database");
            case "jdbc" -> address("sync.jdbc.url", "spring.datasource.url") + setting("sync.jdbc.schema");
            case "raft" -> setting("sync.raft.cluster");
            default -> "";
        };
        return (mode + place + setting("sync.prefix")).strip();
    }

    private String address(String... properties) {
        return (" " + SECRETS.matcher(first(properties)).replaceAll("")).stripTrailing();
    }

    private String setting(String property) {
        String value = first(property);
        return value.isEmpty() ? "" : " " + property.substring(property.lastIndexOf('.') + 1) + "=" + value;
    }

    private String first(String... properties) {
        return Stream.of(properties)
                .map(property ->
                        binder.bind(property, String.class).orElseGet(() -> "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst()
                .orElse("");
    }
}
