package io.distsync.boot.internal.config.document;

import io.distsync.config.ConfigDocument;
import io.distsync.config.ConfigSnapshot;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggerConfiguration.ConfigurationScope;
import org.springframework.boot.logging.LoggerConfiguration.LevelConfiguration;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.util.MultiValueMap;

/**
 * Applies {@code logging.level} and {@code logging.group} whenever the environment has changed. It sets only the loggers
 * whose configured level has changed, so a level from the {@code loggers} endpoint survives other changes.
 */
public final class LogLevels {

    /* Threads. The monitor guards all fields. */

    private static final Logger log = LoggerFactory.getLogger(LogLevels.class);
    private static final Bindable<Map<String, LogLevel>> LEVELS = Bindable.mapOf(String.class, LogLevel.class);
    private static final Bindable<Map<String, List<String>>> GROUPS =
            Bindable.of(ResolvableType.forClassWithGenerics(MultiValueMap.class, String.class, String.class)
                    .asMap());

    private final Environment environment;
    private final LoggingSystem system;
    private final LoggerGroups groups;
    private final Map<String, List<String>> localGroups = new HashMap<>();

    /** The levels that the logging system's own configuration sets. */
    private final Map<String, LogLevel> original = new HashMap<>();

    /** The loggers that were set since the last call of {@link #repeat}. */
    private final Set<String> recent = new HashSet<>();

    private Settings applied;
    private Map<String, LogLevel> appliedLevels;

    /** The levels of loggers and groups, and the members of each group. A later level overrides an earlier one. */
    public record Settings(Map<String, LogLevel> levels, Map<String, List<String>> groups) {

        public static Settings bind(
                Iterable<ConfigurationPropertySource> sources, PlaceholdersResolver placeholders, BindHandler handler) {
            Binder binder = new Binder(sources, placeholders);
            return new Settings(
                    isSet(KeyRule.LOG_LEVELS, sources)
                            ? binder.bind(KeyRule.LOG_LEVELS, LEVELS, handler).orElseGet(Map::of)
                            : Map.of(),
                    isSet(KeyRule.LOG_GROUPS, sources)
                            ? binder.bind(KeyRule.LOG_GROUPS, GROUPS, handler).orElseGet(Map::of)
                            : Map.of());
        }

        /** To bind a map, the binder visits every name of every source. */
        private static boolean isSet(ConfigurationPropertyName name, Iterable<ConfigurationPropertySource> sources) {
            return StreamSupport.stream(sources.spliterator(), false)
                    .anyMatch(source -> source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT
                            || source.getConfigurationProperty(name) != null);
        }
    }

    /** Spring Boot must have initialized the logging system from this environment, {@link #without} the stored levels. */
    public LogLevels(Environment environment, LoggingSystem system, LoggerGroups groups) {
        this.environment = environment;
        this.system = system;
        this.groups = groups;
        this.applied = read(ConfigurationPropertySources.get(environment));
        groups.forEach(group -> localGroups.put(group.getName(), group.getMembers()));
        for (LoggerConfiguration logger : loggers(system)) {
            LevelConfiguration level = logger.getLevelConfiguration(ConfigurationScope.DIRECT);
            if (level != null && !level.isCustom()) {
                original.put(logger.getName(), level.getLevel());
            }
        }
        appliedLevels = byLogger(applied.levels(), applied);
        original.keySet().removeAll(appliedLevels.keySet());
        original.putIfAbsent(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.INFO);
    }

    private static List<LoggerConfiguration> loggers(LoggingSystem system) {
        try {
            return system.getLoggerConfigurations();
        } catch (UnsupportedOperationException e) {
            return List.of();
        }
    }

    /** Removes the levels and groups. Spring Boot would overwrite the levels to which the loggers must be able to return. */
    public static ConfigSnapshot without(ConfigSnapshot snapshot) {
        return new ConfigSnapshot(
                snapshot.documents().stream().map(LogLevels::without).toList());
    }

    private static ConfigDocument without(ConfigDocument document) {
        Map<String, String> values = new LinkedHashMap<>(document.values());
        values.keySet().removeIf(key -> KeyRule.LOG_LEVELS.getParent().isAncestorOf(KeyRule.name(key)));
        return new ConfigDocument(
                document.profile(), document.version(), values, document.author(), document.reason(), document.time());
    }

    public synchronized void update() {
        Settings next = read(ConfigurationPropertySources.get(environment));
        Map<String, LogLevel> after = byLogger(next.levels(), next);
        after.putAll(storedLevels(next));
        for (String logger : changed(appliedLevels, after)) {
            set(logger, after);
            recent.add(logger);
        }
        for (String name : changed(applied.groups(), next.groups())) {
            groups.putAll(Map.of(name, members(name, next)));
            describe(name, next);
        }
        changed(applied.levels(), next.levels()).forEach(name -> describe(name, next));
        applied = next;
        appliedLevels = after;
    }

    /**
     * Returns the level of each logger that a document names, from the first source that names it. If a logger meets its group, Spring Boot
     * lets the last source win.
     */
    private Map<String, LogLevel> storedLevels(Settings all) {
        Map<String, LogLevel> first = new HashMap<>();
        Set<String> stored = new HashSet<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            Map<String, LogLevel> own = read(List.of(source)).levels();
            Map<String, LogLevel> levels = byLogger(own, all);
            own.keySet().stream().filter(levels::containsKey).forEach(logger -> levels.put(logger, own.get(logger)));
            levels.forEach(first::putIfAbsent);
            if (source.getUnderlyingSource() instanceof PropertySource<?> named
                    && named.getName().startsWith(DocumentSources.PREFIX)) {
                stored.addAll(levels.keySet());
            }
        }
        first.keySet().retainAll(stored);
        return first;
    }

    /** Sets the recently changed loggers again, after other code may have set them from an older environment. */
    public synchronized void repeat() {
        recent.forEach(logger -> set(logger, appliedLevels));
        recent.clear();
    }

    /** Validation has covered the documents. A local source that was added after logging started may be invalid. */
    private Settings read(Iterable<ConfigurationPropertySource> sources) {
        return Settings.bind(
                sources, new PropertySourcesPlaceholdersResolver(environment), new IgnoreErrorsBindHandler());
    }

    private void set(String logger, Map<String, LogLevel> levels) {
        try {
            system.setLogLevel(
                    logger.equals(LoggingSystem.ROOT_LOGGER_NAME) ? null : logger,
                    levels.getOrDefault(logger, original.get(logger)));
        } catch (UnsupportedOperationException e) {
            log.debug("The logging system cannot set the level of '{}'", logger, e);
        }
    }

    /** Records the level of a group for the {@code loggers} endpoint. */
    private void describe(String name, Settings settings) {
        LoggerGroup group = groups.get(name);
        if (group != null) {
            group.configureLogLevel(settings.levels().get(name), (member, level) -> {});
        }
    }

    private Map<String, LogLevel> byLogger(Map<String, LogLevel> named, Settings settings) {
        Map<String, LogLevel> levels = new HashMap<>();
        named.forEach((name, level) -> {
            List<String> members = members(name, settings);
            for (String logger : members.isEmpty() ? List.of(name) : members) {
                levels.put(
                        logger.equalsIgnoreCase(LoggingSystem.ROOT_LOGGER_NAME)
                                ? LoggingSystem.ROOT_LOGGER_NAME
                                : logger,
                        level);
            }
        });
        return levels;
    }

    private List<String> members(String group, Settings settings) {
        return settings.groups().getOrDefault(group, localGroups.getOrDefault(group, List.of()));
    }

    private static Set<String> changed(Map<String, ?> before, Map<String, ?> after) {
        Set<String> keys = new HashSet<>(before.keySet());
        keys.addAll(after.keySet());
        keys.removeIf(key -> Objects.equals(before.get(key), after.get(key)));
        return keys;
    }
}
