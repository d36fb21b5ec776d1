package io.distsync.boot.internal.config.document;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * The sources that Spring Boot's binder would read if the environment had other documents. A preview keeps the parsed
 * names of unchanged sources, such as the environment variables, from one binding to the next. It is not thread-safe.
 */
public final class Preview {

    private final ConfigurableEnvironment environment = new AbstractEnvironment() {};
    private final List<PropertySource<?>> roots = new ArrayList<>();
    private final Iterable<ConfigurationPropertySource> adapters = ConfigurationPropertySources.from(roots);

    /** The result of {@link #adapters}. A binder iterates over it several times for each property. */
    private final List<ConfigurationPropertySource> adapted = new ArrayList<>();

    /**
     * Creates a preview of the environment.
     *
     * @param configured the sources of the application's placeholder configurer, one of which is its environment
     */
    public Preview(ConfigurableEnvironment original, List<PropertySource<?>> configured) {
        environment.setConversionService(original.getConversionService());
        environment.setActiveProfiles(original.getActiveProfiles());
        environment.setDefaultProfiles(original.getDefaultProfiles());
        ConfigurationPropertySources.attach(environment);
        PropertySource<?> previewed = new EnvironmentSource(environment);
        if (configured.stream().anyMatch(EnvironmentSource::isOne)) {
            configured.forEach(source -> roots.add(EnvironmentSource.isOne(source) ? previewed : source));
        } else {
            roots.add(previewed);
        }
    }

    /** Runs the task while the previewed environment has these sources. */
    public <R> R with(List<PropertySource<?>> sources, Supplier<R> task) {
        MutablePropertySources shown = environment.getPropertySources();
        shown.stream().skip(1).forEach(source -> shown.remove(source.getName())); // The first one is attached.
        sources.forEach(shown::addLast);
        adapted.clear();
        adapters.forEach(adapted::add);
        // The override checks each mutable source for new names once, instead of for each lookup.
        ConfigurationPropertyCaching.CacheOverride caching =
                ConfigurationPropertyCaching.get(adapted).override();
        try (caching) {
            return task.get();
        }
    }

    public ConfigurableEnvironment environment() {
        return environment;
    }

    public List<ConfigurationPropertySource> adapters() {
        return adapted;
    }

    public boolean defines(ConfigurationPropertyName name) {
        try {
            return adapted.stream().anyMatch(source -> source.getConfigurationProperty(name) != null);
        } catch (RuntimeException e) {
            return true; // A wrapper cannot decrypt the value.
        }
    }

    /** Returns the value of a placeholder, which may contain further placeholders. */
    public @Nullable String lookUp(String name) {
        for (PropertySource<?> source : roots) {
            Object value = source.getProperty(name);
            if (value != null) {
                return value.toString();
            }
        }
        return null;
    }

    /** Returns the values of all sources that contain a placeholder, except for those of the documents. */
    public List<String> localPlaceholders() {
        List<String> values = new ArrayList<>();
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof EnumerablePropertySource<?> local
                    && !source.getName().startsWith(DocumentSources.PREFIX)) {
                Stream.of(local.getPropertyNames())
                        .map(key -> textOf(local, key))
                        .filter(Placeholders::occurIn)
                        .forEach(values::add);
            }
        }
        return values;
    }

    private static String textOf(PropertySource<?> source, String key) {
        try {
            return String.valueOf(source.getProperty(key));
        } catch (RuntimeException e) {
            return ""; // A wrapper cannot decrypt the value.
        }
    }

    /**
     * Presents an environment as Spring's placeholder configurer does. The binder reads the environment's sources, and
     * placeholders read this source. Its attached source finds the name {@code max-size} in every spelling.
     */
    private static final class EnvironmentSource extends PropertySource<ConfigurableEnvironment> {

        EnvironmentSource(ConfigurableEnvironment environment) {
            super("preview", environment);
        }

        static boolean isOne(PropertySource<?> source) {
            return source.getSource() instanceof ConfigurableEnvironment;
        }

        @Override
        public @Nullable String getProperty(String key) {
            for (PropertySource<?> candidate : source.getPropertySources()) {
                Object value = candidate.getProperty(key);
                if (value != null) {
                    ConversionService conversions = source.getConversionService();
                    return conversions.canConvert(value.getClass(), String.class)
                            ? conversions.convert(value, String.class)
                            : value.toString();
                }
            }
            return null;
        }
    }
}
