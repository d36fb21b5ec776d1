package io.distsync.boot.autoconfigure.config;

import io.distsync.config.ConfigDocument;
import io.distsync.config.ConfigSnapshot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.env.PropertySourceInfo;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.util.Assert;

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
    /** The source that was last built for each active profile. Validation, binding and installation share it. */
    private final Map<String, DocumentSource> recent = new ConcurrentHashMap<>();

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
        initial.documents().forEach(document -> recent.put(document.profile(), source(document)));
        sources(initial).forEach(source -> environment.addBefore(marker, source));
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
    List<PropertySource<?>> preview(ConfigSnapshot candidate) {
        Assert.state(environment.contains(marker), "the environment has lost the property source of the import");
        List<PropertySource<?>> preview = new ArrayList<>();
        for (PropertySource<?> source : environment) {
            if (source.getName().equals(marker)) {
                preview.addAll(sources(candidate));
            }
            if (!ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)
                    && !source.getName().startsWith(namePrefix)) {
                preview.add(source);
            }
        }
        return preview;
    }

    /** Returns the stored keys that never enter the environment. */
    List<String> ignoredKeys(ConfigSnapshot snapshot) {
        Set<String> ignored = new LinkedHashSet<>();
        snapshot.documents().forEach(document -> ignored.addAll(source(document).ignoredKeys));
        return List.copyOf(ignored);
    }

    boolean setsLogLevels(ConfigSnapshot snapshot) {
        for (ConfigDocument document : snapshot.documents()) {
            if (source(document).setsLogLevels) {
                return true;
            }
        }
        return false;
    }

    /** Returns the keys of a document that an earlier source of the preview defines, with that source's name. */
    Map<String, String> overridden(ConfigDocument document, Iterable<ConfigurationPropertySource> preview) {
        List<KeyLookup> lookups =
                document.values().keySet().stream().map(KeyLookup::of).toList();
        Map<String, String> overridden = new HashMap<>();
        for (ConfigurationPropertySource adapter : preview) {
            if (adapter.getUnderlyingSource() instanceof PropertySource<?> source) {
                if (source.getName().equals(namePrefix + document.profile())) {
                    break;
                }
                lookups.forEach(lookup -> {
                    if (lookup.isDefinedIn(adapter)) {
                        overridden.putIfAbsent(lookup.key(), source.getName());
                    }
                });
            }
        }
        return overridden;
    }

    /** The binder takes a whole list from one source, either as indexed keys or as one comma-separated value. */
    private record KeyLookup(
            String key,
            ConfigurationPropertyName name,
            ConfigurationPropertyName list,
            ConfigurationPropertyName first) {

        static KeyLookup of(String key) {
            ConfigurationPropertyName name = KeyRule.name(key);
            int length = 1;
            while (length < name.getNumberOfElements() && !name.isNumericIndex(length)) {
                length++;
            }
            ConfigurationPropertyName list = name.chop(length);
            return new KeyLookup(key, name, list, list.append("[0]"));
        }

        boolean isDefinedIn(ConfigurationPropertySource source) {
            return source.getConfigurationProperty(name) != null
                    || (!list.equals(name) && source.getConfigurationProperty(list) != null)
                    || source.getConfigurationProperty(first) != null
                    || source.containsDescendantOf(first) == ConfigurationPropertyState.PRESENT;
        }
    }

    /** Returns the sources in descending precedence. */
    private List<DocumentSource> sources(ConfigSnapshot snapshot) {
        List<DocumentSource> sources = new ArrayList<>();
        snapshot.documents().forEach(document -> sources.add(0, source(document)));
        return sources;
    }

    private DocumentSource source(ConfigDocument document) {
        DocumentSource source = recent.get(document.profile());
        if (source == null || !source.isFor(document)) {
            source = new DocumentSource(namePrefix + document.profile(), document, keys, new LinkedHashMap<>());
            recent.replace(document.profile(), source);
        }
        return source;
    }

    private static final class DocumentSource extends MapPropertySource implements PropertySourceInfo {

        private final ConfigDocument document;
        private final List<String> ignoredKeys = new ArrayList<>();
        private boolean setsLogLevels;

        /** @param allowed an empty map, which receives the allowed keys */
        DocumentSource(String name, ConfigDocument document, KeyRule keys, Map<String, Object> allowed) {
            super(name, Collections.unmodifiableMap(allowed));
            this.document = document;
            document.values().forEach((key, value) -> {
                ConfigurationPropertyName parsed = KeyRule.name(key);
                setsLogLevels |= KeyRule.LOG_LEVELS.isAncestorOf(parsed);
                if (keys.allows(parsed)) {
                    allowed.put(key, value);
                } else {
                    ignoredKeys.add(key);
                }
            });
        }

        @SuppressWarnings("ReferenceEquality") // Equal documents can order their keys differently.
        boolean isFor(ConfigDocument other) {
            return document == other;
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
