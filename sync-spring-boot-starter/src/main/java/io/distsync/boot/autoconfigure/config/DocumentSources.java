package io.distsync.boot.autoconfigure.config;

import io.distsync.config.ConfigDocument;
import io.distsync.config.ConfigSnapshot;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.env.PropertySourceInfo;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Represents each document as an immutable property source. Documents stay separate, because a list in one profile must
 * replace the whole list of another.
 */
final class DocumentSources {

    /* Threads. The starting thread and then the watch install snapshots, one at a time. Any thread may read. */

    private final MutablePropertySources environment;
    private final String marker;
    private final String namePrefix;
    private final KeyRule keys;
    private volatile ConfigSnapshot installed;

    DocumentSources(
            MutablePropertySources environment,
            String marker,
            String application,
            KeyRule keys,
            ConfigSnapshot initial) {
        this.environment = environment;
        this.marker = marker;
        this.namePrefix = ImportResolver.PREFIX + application + "/";
        this.keys = keys;
        this.installed = initial;
        insert(initial, environment);
    }

    ConfigSnapshot installed() {
        return installed;
    }

    List<String> profiles() {
        return installed.profiles();
    }

    void install(ConfigSnapshot snapshot) {
        for (ConfigDocument document : snapshot.documents()) {
            if (!document.equals(installed.document(document.profile()))) {
                environment.replace(namePrefix + document.profile(), source(document));
            }
        }
        installed = snapshot;
    }

    /** Returns the sources that the environment would have with the candidate. */
    MutablePropertySources preview(ConfigSnapshot candidate) {
        MutablePropertySources preview = new MutablePropertySources();
        environment.stream()
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .filter(source -> !source.getName().startsWith(namePrefix))
                .forEach(preview::addLast);
        insert(candidate, preview);
        return preview;
    }

    /** Returns the stored keys that never enter the environment. */
    List<String> ignoredKeys(ConfigSnapshot snapshot) {
        return snapshot.values().keySet().stream()
                .filter(key -> !keys.allows(key))
                .toList();
    }

    /** Returns the keys of a document that an earlier source of the preview defines, with that source's name. */
    Map<String, String> overridden(ConfigDocument document, Iterable<ConfigurationPropertySource> preview) {
        Map<String, String> overridden = new HashMap<>();
        for (ConfigurationPropertySource adapter : preview) {
            if (adapter.getUnderlyingSource() instanceof PropertySource<?> source) {
                if (source.getName().equals(namePrefix + document.profile())) {
                    break;
                }
                document.values().keySet().stream()
                        .filter(key -> defines(adapter, KeyRule.name(key)))
                        .forEach(key -> overridden.putIfAbsent(key, source.getName()));
            }
        }
        return overridden;
    }

    /** The binder takes a whole list from one source, either as indexed keys or as one comma-separated value. */
    private static boolean defines(ConfigurationPropertySource source, ConfigurationPropertyName name) {
        ConfigurationPropertyName list = name.chop(IntStream.range(1, name.getNumberOfElements())
                .filter(name::isNumericIndex)
                .findFirst()
                .orElse(name.getNumberOfElements()));
        ConfigurationPropertyName first = list.append("[0]");
        return Stream.of(name, list, first).anyMatch(it -> source.getConfigurationProperty(it) != null)
                || source.containsDescendantOf(first) == ConfigurationPropertyState.PRESENT;
    }

    private void insert(ConfigSnapshot snapshot, MutablePropertySources target) {
        for (int i = snapshot.documents().size() - 1; i >= 0; i--) {
            target.addBefore(marker, source(snapshot.documents().get(i)));
        }
    }

    private PropertySource<?> source(ConfigDocument document) {
        Map<String, Object> values = new LinkedHashMap<>(document.values());
        values.keySet().removeIf(key -> !keys.allows(key));
        return new DocumentSource(namePrefix + document.profile(), Collections.unmodifiableMap(values));
    }

    private static final class DocumentSource extends MapPropertySource implements PropertySourceInfo {

        DocumentSource(String name, Map<String, Object> values) {
            super(name, values);
        }

        @Override
        public boolean isImmutable() {
            return true;
        }

        /** The inherited method prints the values if debug logging is enabled. */
        @Override
        public String toString() {
            return getName();
        }
    }
}
