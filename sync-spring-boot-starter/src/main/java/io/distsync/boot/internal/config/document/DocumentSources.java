package io.distsync.boot.internal.config.document;

import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.config.ConfigDocument;
import io.distsync.config.ConfigSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.util.Assert;

/**
 * Represents each document as an immutable property source. Documents stay separate, because a list in one profile must
 * replace the whole list of another.
 */
public final class DocumentSources {

    /* Threads. The monitor guards the maps and the changes of the environment. It is never held while a value is read. */

    /** Begins the location of the import, and the name of each source. */
    public static final String PREFIX = "sync:";

    private final String marker;
    private final List<String> laterImports;
    private final String namePrefix;
    private final KeyRule keys;
    private final EarlyReads earlyReads;
    /** The source that was last built for each active profile. Validation, binding and installation share it. */
    private final Map<String, DocumentSource> recent = new HashMap<>();

    /** The source that this class has last put into the environment for each active profile. */
    private final Map<String, DocumentSource> placed = new HashMap<>();

    private final Map<String, DocumentSource.Wrapper> wrappers = new HashMap<>();

    /** The environments of related contexts, which hold copies of the sources. */
    private final Set<MutablePropertySources> mirrors = new HashSet<>();

    private MutablePropertySources environment;
    private volatile ConfigSnapshot installed;

    /** @param laterImports the names of the sources below the marker that beat the documents */
    public DocumentSources(
            MutablePropertySources environment,
            String marker,
            List<String> laterImports,
            EarlyReads earlyReads,
            String application,
            KeyRule keys,
            ConfigSnapshot initial) {
        this.environment = environment;
        this.marker = marker;
        this.laterImports = laterImports;
        this.earlyReads = earlyReads;
        this.namePrefix = PREFIX + application + "/";
        this.keys = keys;
        this.installed = initial;
        initial.documents().forEach(document -> recent.put(document.profile(), source(document)));
        placed.putAll(recent);
        sources(initial).forEach(source -> environment.addBefore(marker, source));
    }

    public ConfigSnapshot installed() {
        return installed;
    }

    public List<String> profiles() {
        return installed.profiles();
    }

    public synchronized void moveTo(MutablePropertySources actual) {
        if (!actual.contains(marker)) {
            throw new SyncConfigurationException(
                    "The environment of the context lacks the property source \"" + marker
                            + "\", so no stored value would reach it.",
                    "Pass your environment to SpringApplication.setEnvironment, or merge the original environment into it.");
        }
        environment = actual;
    }

    public synchronized void addMirror(MutablePropertySources mirror) {
        if (!mirror.equals(environment) && mirrors.add(mirror)) {
            placed.values().forEach(source -> copy(source, mirror));
        }
    }

    public synchronized void removeMirror(MutablePropertySources mirror) {
        mirrors.remove(mirror);
    }

    /** Keeps the wrapper of a library that only the related context has, because it may decrypt the values. */
    private void copy(DocumentSource source, MutablePropertySources mirror) {
        PropertySource<?> found = mirror.get(source.getName());
        if (found instanceof DocumentSource || (found != null && !wrappers.isEmpty())) {
            mirror.replace(source.getName(), source);
        }
    }

    public synchronized void install(ConfigSnapshot snapshot) {
        adoptWrappers();
        for (ConfigDocument document : snapshot.documents()) {
            if (!document.equals(installed.document(document.profile()))) {
                place(document);
            }
        }
        installed = snapshot;
    }

    /** Undoes a library's replacement of an installed source, which may have wrapped an older version. */
    @SuppressWarnings("ReferenceEquality") // Sources with the same name are equal.
    public synchronized void restore() {
        adoptWrappers();
        for (DocumentSource own : placed.values()) {
            if (environment.get(own.getName()) != own) {
                environment.replace(own.getName(), own);
            }
        }
    }

    private void place(ConfigDocument document) {
        DocumentSource source = source(document);
        environment.replace(source.getName(), source);
        placed.put(document.profile(), source);
        mirrors.forEach(mirror -> copy(source, mirror));
    }

    /** Takes over the wrapper of each library once. Jasypt wraps the new sources again after some events. */
    private void adoptWrappers() {
        for (ConfigDocument document : installed.documents()) {
            DocumentSource own = Objects.requireNonNull(placed.get(document.profile()));
            PropertySource<?> found = environment.get(own.getName());
            DocumentSource.Wrapper known = wrappers.get(document.profile());
            if (found != null && !(found instanceof DocumentSource) && (known == null || !known.includes(found))) {
                wrappers.put(document.profile(), new DocumentSource.Wrapper(found, own));
                place(document);
            }
        }
    }

    /** Returns the sources that the environment would have with the candidate. */
    public synchronized List<PropertySource<?>> preview(ConfigSnapshot candidate) {
        adoptWrappers();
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

    /** Returns the same sources as {@link #preview}, but with the values of the documents as they are stored. */
    public List<PropertySource<?>> unwrappedPreview(ConfigSnapshot candidate) {
        List<PropertySource<?>> preview = preview(candidate);
        preview.replaceAll(source -> source instanceof DocumentSource document ? document.unwrapped() : source);
        return preview;
    }

    /** Returns the stored keys that never enter the environment. */
    public List<String> ignoredKeys(ConfigSnapshot snapshot) {
        return collect(snapshot, DocumentSource::ignoredKeys);
    }

    public List<String> keysWithPlaceholders(ConfigSnapshot snapshot) {
        return collect(snapshot, DocumentSource::keysWithPlaceholders);
    }

    private synchronized List<String> collect(ConfigSnapshot snapshot, Function<DocumentSource, List<String>> part) {
        Set<String> all = new LinkedHashSet<>();
        snapshot.documents().forEach(document -> all.addAll(part.apply(source(document))));
        return List.copyOf(all);
    }

    /** Returns the keys of a document that an earlier source of the preview or a later import defines, with that source's name. */
    public Map<String, String> overridden(ConfigDocument document, Iterable<ConfigurationPropertySource> preview) {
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
        Function<String, Optional<String>> later = laterImports();
        document.values()
                .keySet()
                .forEach(key -> later.apply(key).ifPresent(name -> overridden.putIfAbsent(key, name)));
        return overridden;
    }

    /** Returns a function that finds the later import which defines a key. */
    private Function<String, Optional<String>> laterImports() {
        Map<String, ConfigurationPropertySource> adapters = new LinkedHashMap<>();
        for (String name : laterImports) {
            Optional.ofNullable(environment.get(name))
                    .map(ConfigurationPropertySource::from)
                    .ifPresent(adapter -> adapters.put(name, adapter));
        }
        return key -> adapters.entrySet().stream()
                .filter(adapter -> KeyLookup.of(key).isDefinedIn(adapter.getValue()))
                .map(Map.Entry::getKey)
                .findFirst();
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
        DocumentSource.Wrapper wrapper =
                wrappers.getOrDefault(document.profile(), wrappers.get(ConfigDocument.DEFAULT_PROFILE));
        DocumentSource source = recent.get(document.profile());
        if (source == null || !source.isFor(document, wrapper)) {
            source = DocumentSource.of(
                    namePrefix + document.profile(),
                    document,
                    keys,
                    laterImports().andThen(Optional::isPresent)::apply,
                    earlyReads,
                    wrapper);
            recent.replace(document.profile(), source);
        }
        return source;
    }
}
