package io.distsync.boot.internal.config.document;

import io.distsync.config.InvalidConfigException;
import io.distsync.internal.message.Text;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Decides which keys the store may set. Names are compared as the binder compares them.
 *
 * @param prefixes the allowed prefixes; the empty name allows every key that is not reserved
 */
public record KeyRule(List<ConfigurationPropertyName> prefixes) {

    /** These properties can load code, expose data, or disconnect a node from the store that could repair it. */
    public static final List<ConfigurationPropertyName> RESERVED = Stream.of(
                    "spring", "sync", "server", "management", "logging")
            .map(KeyRule::name)
            .toList();

    public static final ConfigurationPropertyName LOG_LEVELS = name("logging.level");
    public static final ConfigurationPropertyName LOG_GROUPS = name("logging.group");

    /** The binder recurses for each level. */
    private static final int MAX_LEVELS = 64;

    /** The binder drops other characters, so different keys would become one property. */
    private static final Pattern SYNTAX = Pattern.compile("(?:[\\w.-]++|\\[[^\\[\\]]++])++");

    public static KeyRule of(List<String> prefixes) {
        return new KeyRule(prefixes.stream().map(KeyRule::name).distinct().toList());
    }

    /** Returns a rule that also allows log levels and log groups. */
    public KeyRule withLogging() {
        return new KeyRule(Stream.concat(prefixes.stream(), Stream.of(LOG_LEVELS, LOG_GROUPS))
                .distinct()
                .toList());
    }

    public static ConfigurationPropertyName name(String key) {
        return ConfigurationPropertyName.adapt(key, '.');
    }

    public static boolean isReserved(ConfigurationPropertyName name) {
        return name.isEmpty() || (anyCovers(RESERVED, name) && !covers(LOG_LEVELS, name) && !covers(LOG_GROUPS, name));
    }

    public boolean allows(ConfigurationPropertyName name) {
        return !isReserved(name) && anyCovers(prefixes, name);
    }

    public void check(String key) {
        checkWithAnyPrefix(key);
        if (!allows(name(key))) {
            throw problem(
                    key,
                    "is outside the prefixes " + prefixes
                            + "; correct it, force the change, or list all prefixes in sync.config.prefixes");
        }
    }

    public static void checkWithAnyPrefix(String key) {
        if (!SYNTAX.matcher(key).matches()) {
            throw problem(key, "may have characters other than A-Z a-z 0-9 . - _ only inside [ ]");
        }
        ConfigurationPropertyName name = name(key);
        if (name.getNumberOfElements() > MAX_LEVELS) {
            throw problem(
                    Text.quote(key),
                    "may have at most " + MAX_LEVELS + " levels, but has " + name.getNumberOfElements());
        }
        if (isReserved(name)) {
            throw problem(key, "is reserved; the store cannot set keys under " + RESERVED);
        }
    }

    private static InvalidConfigException problem(String key, String description) {
        return new InvalidConfigException(List.of("'" + key + "' " + description));
    }

    private static boolean anyCovers(List<ConfigurationPropertyName> prefixes, ConfigurationPropertyName name) {
        for (ConfigurationPropertyName prefix : prefixes) {
            if (covers(prefix, name)) {
                return true;
            }
        }
        return false;
    }

    private static boolean covers(ConfigurationPropertyName prefix, ConfigurationPropertyName name) {
        return prefix.equals(name) || prefix.isAncestorOf(name);
    }
}
