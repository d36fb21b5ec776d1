package io.distsync.boot.autoconfigure;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.internal.service.ModeProviders;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * A mode that an application selects with {@code sync.mode}. A module lists its provider in {@code
 * META-INF/spring.factories} under the name of this interface.
 *
 * <p>The starter creates all providers in every mode, possibly several times. A provider therefore keeps no state, and
 * its class must load without the {@linkplain #requiredLibraries optional libraries}.
 */
public interface SyncModeProvider {

    /**
     * Returns the provider that {@code sync.mode} names, or that of local mode if the property is not set. The comparison
     * ignores case and all characters except letters and digits.
     *
     * @param classLoader the class loader of the application, or {@code null} for the default
     * @throws SyncConfigurationException if no provider has the name, or if any two providers have the same name
     */
    static SyncModeProvider of(Environment environment, @Nullable ClassLoader classLoader) {
        return new ModeProviders(classLoader).named(ModeProviders.configuredName(environment));
    }

    /** Returns the value of {@code sync.mode} that selects this mode, in lower case with dashes. It must not be {@code other}. */
    String name();

    /**
     * Returns the configuration class that defines the {@link SyncBackend} bean. The class may also enable properties and
     * define other beans, such as a {@link StatusSection}. The starter imports it only if this mode is selected and the
     * application defines neither a backend nor a service. To fail the start with an analysis, throw a {@link
     * SyncConfigurationException}.
     *
     * <p>The class must not be annotated with {@code @Configuration}, because a component scan would apply it in every mode.
     */
    Class<?> configuration();

    /**
     * Describes the store for the log, after all beans were created. The text continues "Using mode NAME with the store",
     * and must not contain secrets.
     */
    String describeStore(ApplicationContext context);

    /**
     * Opens a backend for {@code spring.config.import=sync:}, passes it to the reader, and closes it afterwards. The
     * application has no beans yet, so the settings must come from the environment. The reader only reads the topic.
     *
     * <p>An optional import tolerates a {@link io.distsync.error.SyncException}, a {@link
     * org.springframework.beans.BeansException} and a {@link java.io.UncheckedIOException}. Any other exception fails the
     * start.
     */
    <R> R read(ConfigurableEnvironment environment, String topic, Function<SyncBackend, R> reader);

    /**
     * Returns whether {@link #read} certainly sees the store of the backend bean. If not, which is the default, the import
     * creates that bean early and reads again through it. This method must not create beans.
     */
    default boolean readsStoreOf(ConfigurableListableBeanFactory beans) {
        return false;
    }

    /**
     * Returns whether {@link #read} sees only this node's copy of a store that the application's nodes form themselves.
     * The import then reads through the backend bean if the copy is empty, and an outage never fails the start. The
     * default is {@code false}.
     */
    default boolean readsOffline() {
        return false;
    }

    /**
     * Returns the names below {@code sync} that have an effect in this mode. The starter warns about a setting of {@code
     * prefix}, {@code heartbeat}, {@code circuit-breaker} or another mode that is not listed. The default is the name of
     * this mode and {@code circuit-breaker}.
     */
    default Set<String> usedSettings() {
        return Set.of(name(), "circuit-breaker");
    }

    /**
     * Returns the libraries that the application must add for this mode, by default none. A key has the form {@code
     * group:artifact}, and its value names the classes that indicate the presence of the library. If a class is missing,
     * the start fails with a {@link SyncConfigurationException}.
     */
    default Map<String, List<String>> requiredLibraries() {
        return Map.of();
    }
}
