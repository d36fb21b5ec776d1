package io.distsync.boot.internal.service;

import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.autoconfigure.SyncModeProvider;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.core.io.support.SpringFactoriesLoader;

/** The providers on the class path, and the rules by which {@code sync.mode} selects one. */
public final class ModeProviders {

    static final String PROPERTY = "sync.mode";

    /** The name is also an element of property names. */
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9]*(-[a-z0-9]+)*");

    /** The modes that have a module of their own. */
    static final List<String> MODULES = List.of("jdbc", "raft");

    private final Map<String, SyncModeProvider> byName = new TreeMap<>();

    public ModeProviders(@Nullable ClassLoader classLoader) {
        for (SyncModeProvider provider : SpringFactoriesLoader.loadFactories(SyncModeProvider.class, classLoader)) {
            requireValidName(provider);
            SyncModeProvider other = byName.put(canonical(provider.name()), provider);
            if (other != null) {
                throw new SyncConfigurationException(
                        "The mode '" + provider.name() + "' has two providers: "
                                + other.getClass().getName() + " and "
                                + provider.getClass().getName() + ".",
                        "Remove one of them from the class path, or give its mode another name.");
            }
        }
    }

    private static void requireValidName(SyncModeProvider provider) {
        if (!NAME.matcher(provider.name()).matches()) {
            throw new SyncConfigurationException(
                    provider.getClass().getName() + " has the invalid mode name '" + provider.name() + "'.",
                    "Use a name in lower case with dashes, such as 'my-store'.");
        }
    }

    /** Returns whether the application has chosen a mode. */
    static boolean isSet(Environment environment) {
        return !value(environment).isEmpty();
    }

    public static String configuredName(Environment environment) {
        return isSet(environment) ? value(environment) : "local";
    }

    /** Returns a form that is equal for all spellings that Spring Boot accepts for an enum constant. */
    static String canonical(String name) {
        return name.replaceAll("[^\\p{L}\\p{Nd}]", "").toLowerCase(Locale.ROOT);
    }

    private static String value(Environment environment) {
        return Binder.get(environment)
                .bind(PROPERTY, String.class)
                .map(String::trim)
                .orElse("");
    }

    public SyncModeProvider named(String name) {
        SyncModeProvider provider = byName.get(canonical(name));
        if (provider == null && MODULES.contains(canonical(name))) {
            throw new SyncConfigurationException(
                    "sync.mode is '" + canonical(name) + "', but the module of this mode is not on the class path.",
                    "Add the dependency io.distsync:sync-" + canonical(name) + ".");
        }
        if (provider == null) {
            throw new InvalidSyncPropertyException(
                    PROPERTY, name, "must name a mode on the class path (" + String.join(", ", names()) + ")");
        }
        return provider;
    }

    public List<String> names() {
        return byName.values().stream().map(SyncModeProvider::name).toList();
    }
}
