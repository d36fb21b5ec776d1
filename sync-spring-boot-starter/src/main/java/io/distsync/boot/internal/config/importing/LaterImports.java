package io.distsync.boot.internal.config.importing;

import io.distsync.boot.autoconfigure.SyncConfigurationException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.boot.env.DefaultPropertiesPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Finds the sources that are imported after the store, and therefore beat it. They lie below the store in the environment, because it must also
 * beat the profile-specific files, which Spring Boot ranks above all imports.
 */
final class LaterImports {

    private static final String CONFIG_TREE = "configtree:";
    private static final String VARIABLE = "env:";
    private static final Pattern FOREIGN =
            Pattern.compile("(?!file:|classpath\\*?:|configtree:|env:|sync:|https?:)[\\w-]{2,}:");

    /** These imports name their sources, so without such a source they have loaded nothing. */
    private static final Pattern NAMING = Pattern.compile("configserver:|aws-secretsmanager:");

    private final ConfigurableEnvironment environment;
    private final List<PropertySource<?>> lower;
    private final List<PropertySource<?>> later = new ArrayList<>();

    /** The later imports whose sources name neither their location nor its scheme, as those of a vault do, with their importers. */
    private final Map<ConfigDataLocation, PropertySource<?>> anonymous = new LinkedHashMap<>();

    LaterImports(ConfigurableEnvironment environment, ImportLoader.Marker marker) {
        this.environment = environment;
        lower = environment.getPropertySources().stream()
                .dropWhile(source -> !source.equals(marker))
                .skip(1)
                .toList();
        addAfter(marker.location()::equals, new HashSet<>());
        anonymous.forEach(this::addAnonymous);
    }

    /** Adds the imports that follow one that leads to the store, in its importer and in the importers of that. */
    private void addAfter(Predicate<ConfigDataLocation> leadsToStore, Set<PropertySource<?>> importers) {
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (!ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)
                    && importsOf(source).anyMatch(leadsToStore)
                    && importers.add(source)) {
                importsOf(source).dropWhile(leadsToStore.negate()).skip(1).forEach(location -> add(location, source));
                addAfter(location -> names(source, location), importers);
            }
        }
    }

    List<String> names() {
        return later.stream().map(PropertySource::getName).toList();
    }

    private Stream<ConfigDataLocation> importsOf(PropertySource<?> source) {
        Binder binder = new Binder(
                Stream.ofNullable(ConfigurationPropertySource.from(source)).toList(),
                new PropertySourcesPlaceholdersResolver(environment));
        return binder.bind("spring.config.import", Bindable.listOf(String.class)).orElse(List.of()).stream()
                .flatMap(location -> Stream.ofNullable(ConfigDataLocation.of(location)))
                .filter(location -> !location.getValue().isEmpty());
    }

    private void add(ConfigDataLocation location, PropertySource<?> importer) {
        if (isAnonymous(location)) {
            anonymous.put(location, importer);
        }
        lower.stream()
                .filter(source -> names(source, location) && !later.contains(source))
                .forEach(source -> {
                    later.add(source);
                    importsOf(source).forEach(nested -> add(nested, source));
                });
    }

    /** The sources of such an import precede the importer, or all files. */
    private void addAnonymous(ConfigDataLocation location, PropertySource<?> importer) {
        boolean isInFile = lower.contains(importer);
        List<PropertySource<?>> candidates = lower.stream()
                .takeWhile(source -> isInFile ? !source.equals(importer) : !isFile(source) || later.contains(source))
                .filter(source -> !later.contains(source) && !(source instanceof DefaultPropertiesPropertySource))
                .toList();
        List<ConfigDataLocation> others = Stream.concat(Stream.of(importer), candidates.stream())
                .flatMap(this::importsOf)
                .filter(other -> !anonymous.containsKey(other))
                .toList();
        List<PropertySource<?>> found = candidates.stream()
                .filter(source -> !isFile(source) && others.stream().noneMatch(other -> names(source, other)))
                .toList();
        Optional<ConfigDataLocation> rival =
                others.stream().filter(this::isAnonymous).findFirst();
        if (rival.isPresent() && !found.isEmpty()) {
            throw new SyncConfigurationException(
                    "The import '" + location
                            + "' must beat the stored configuration, but its property sources cannot be told from those of '"
                            + rival.get() + "', which must not.",
                    "List both imports in one spring.config.import, both before sync: or both after it.");
        }
        later.addAll(found);
    }

    private boolean isAnonymous(ConfigDataLocation location) {
        return FOREIGN.matcher(location.getValue()).lookingAt()
                && !NAMING.matcher(location.getValue()).lookingAt()
                && environment.getPropertySources().stream().noneMatch(source -> names(source, location));
    }

    private static boolean names(PropertySource<?> source, ConfigDataLocation location) {
        if (location.hasPrefix(CONFIG_TREE)) {
            return source instanceof ConfigTreePropertySource tree
                    && tree.getSource().toAbsolutePath().startsWith(rootOf(location));
        } else if (location.hasPrefix(VARIABLE)) {
            String name = location.getNonPrefixedValue(VARIABLE).replaceFirst("\\[.*", "");
            return source.getName().startsWith("System environment variable [" + name + "]");
        }
        Matcher scheme = FOREIGN.matcher(location.getValue());
        return (scheme.lookingAt() && source.getName().startsWith(scheme.group()))
                || Stream.of(location.split())
                        .anyMatch(each -> source.getName().contains("via location '" + each + "'"));
    }

    private static boolean isFile(PropertySource<?> source) {
        return source instanceof ConfigTreePropertySource || source.getName().contains("via location '");
    }

    private static Path rootOf(ConfigDataLocation tree) {
        return Path.of(tree.getNonPrefixedValue(CONFIG_TREE).replace("*/", "")).toAbsolutePath();
    }
}
