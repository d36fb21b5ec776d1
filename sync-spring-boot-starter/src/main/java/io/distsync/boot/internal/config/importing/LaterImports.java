package io.distsync.boot.internal.config.importing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
    private static final Pattern FOREIGN = Pattern.compile("(?!file:|classpath\\*?:|env:|https?:)[\\w-]{2,}:");

    private final ConfigurableEnvironment environment;
    private final List<PropertySource<?>> lower;
    private final List<PropertySource<?>> later = new ArrayList<>();

    LaterImports(ConfigurableEnvironment environment, ImportLoader.Marker marker) {
        this.environment = environment;
        lower = environment.getPropertySources().stream()
                .dropWhile(source -> !source.equals(marker))
                .skip(1)
                .toList();
        environment.getPropertySources().stream()
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .forEach(source -> importsOf(source)
                        .dropWhile(location -> !location.equals(marker.location()))
                        .skip(1)
                        .forEach(location -> add(location, source)));
    }

    List<String> names() {
        return later.stream().map(PropertySource::getName).toList();
    }

    private Stream<ConfigDataLocation> importsOf(PropertySource<?> source) {
        Binder binder = new Binder(
                Stream.ofNullable(ConfigurationPropertySource.from(source)).toList(),
                new PropertySourcesPlaceholdersResolver(environment));
        return binder.bind("spring.config.import", Bindable.listOf(String.class)).orElse(List.of()).stream()
                .flatMap(location -> Stream.ofNullable(ConfigDataLocation.of(location)));
    }

    private void add(ConfigDataLocation location, PropertySource<?> importer) {
        sourcesOf(location, importer).filter(source -> !later.contains(source)).forEach(source -> {
            later.add(source);
            importsOf(source).forEach(nested -> add(nested, source));
        });
    }

    /** The sources of a vault or a configuration server do not name their location. They precede the importer, or all files. */
    private Stream<PropertySource<?>> sourcesOf(ConfigDataLocation location, PropertySource<?> importer) {
        if (location.hasPrefix(CONFIG_TREE)) {
            return lower.stream()
                    .filter(source -> source instanceof ConfigTreePropertySource tree
                            && tree.getSource().toAbsolutePath().startsWith(rootOf(location)));
        } else if (!FOREIGN.matcher(location.getValue()).lookingAt()) {
            return lower.stream().filter(source -> source.getName().contains("via location '" + location + "'"));
        }
        boolean isInFile = lower.contains(importer);
        List<PropertySource<?>> foreign = lower.stream()
                .takeWhile(source -> isInFile ? !source.equals(importer) : !isFile(source) || later.contains(source))
                .filter(source -> !isFile(source) && !(source instanceof DefaultPropertiesPropertySource))
                .toList();
        return foreign.stream().anyMatch(source -> namesScheme(source, location))
                ? foreign.stream().filter(source -> namesScheme(source, location))
                : foreign.stream()
                        .takeWhile(source -> importsOf(importer)
                                .takeWhile(earlier -> !earlier.equals(location))
                                .noneMatch(earlier -> namesScheme(source, earlier)));
    }

    private static boolean namesScheme(PropertySource<?> source, ConfigDataLocation location) {
        Matcher scheme = FOREIGN.matcher(location.getValue());
        return scheme.lookingAt() && source.getName().startsWith(scheme.group());
    }

    private static boolean isFile(PropertySource<?> source) {
        return source instanceof ConfigTreePropertySource || source.getName().contains("via location '");
    }

    private static Path rootOf(ConfigDataLocation tree) {
        return Path.of(tree.getNonPrefixedValue(CONFIG_TREE).replace("*/", "")).toAbsolutePath();
    }
}
