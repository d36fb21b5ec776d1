package io.distsync.boot.autoconfigure.config;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.StartupBackend;
import io.distsync.boot.autoconfigure.raft.SyncRaftProperties;
import io.distsync.codec.Codec;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.InvalidConfigException;
import io.distsync.config.SyncConfig;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.SyncException;
import io.distsync.log.LogEvent;
import io.distsync.version.TopicName;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.config.ConfigDataNotFoundAction;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.StringUtils;

/** Chooses the snapshot with which the application starts. Only the starting thread changes it. */
final class ConfigImport {

    private static final Logger log = LoggerFactory.getLogger(ConfigImport.class);
    private static final Duration OPTIONAL_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration MANDATORY_TIMEOUT = Duration.ofSeconds(10);

    /** Part of the stored format of {@link SyncConfig}. */
    private static final String TOPIC_PREFIX = "config:";

    private final ConfigurableEnvironment environment;
    private final SyncConfigProperties properties;
    private final String application;
    private final boolean optional;
    private final @Nullable Codec codec;
    private final DocumentSources sources;
    private @Nullable String skipReason;
    private boolean unreachable;
    private boolean caughtUp;

    /** @param codec the application's own codec, if the bootstrap registry has one */
    ConfigImport(ConfigurableEnvironment environment, ImportLoader.Marker marker, @Nullable Codec codec) {
        Binder binder = Binder.get(environment);
        String name = marker.location().getNonPrefixedValue(ImportResolver.PREFIX);
        String[] active = environment.getActiveProfiles();
        this.environment = environment;
        this.properties = binder.bindOrCreate(SyncConfigProperties.PREFIX, SyncConfigProperties.class);
        this.application = name.isEmpty() ? environment.getProperty("spring.application.name", "application") : name;
        this.optional = marker.location().isOptional()
                || binder.bind("spring.config.on-not-found", ConfigDataNotFoundAction.class)
                                .orElse(null)
                        == ConfigDataNotFoundAction.IGNORE;
        this.codec = codec;
        this.sources = new DocumentSources(
                environment.getPropertySources(),
                marker.getName(),
                application,
                KeyRule.of(properties.prefixes().isEmpty() ? List.of("") : properties.prefixes()),
                ConfigSnapshot.empty(List.of(active.length > 0 ? active : environment.getDefaultProfiles())));
    }

    String application() {
        return application;
    }

    DocumentSources sources() {
        return sources;
    }

    /** Returns whether the import has waited for the store in vain. */
    boolean foundStoreUnreachable() {
        return unreachable;
    }

    Optional<CacheFile> cacheFile() {
        return Optional.ofNullable(properties.cacheFile())
                .filter(StringUtils::hasText)
                .map(file -> new CacheFile(Path.of(file), application));
    }

    /** Adds the newest documents to the environment. The types that could validate them are not known yet. */
    void load() {
        read(defaultTimeout(), config -> Optional.of(config.snapshot(sources.profiles())))
                .ifPresent(sources::install);
    }

    /**
     * Starts a Raft member whose directory has no documents, and reads them from the cluster. A missing majority does not
     * fail even a mandatory import, because the members of a new cluster may start one after another.
     */
    void catchUp(ObjectProvider<SyncBackend> backends, PropertiesBinder binder) {
        if (isStored(sources.installed()) || !StartupBackend.readsOffline(environment)) {
            return;
        }
        backends.ifUnique(member -> {
            try {
                sources.install(read(
                        member,
                        timeoutOr(defaultTimeout()),
                        config -> config.newest(sources.profiles(), binder::accepts)
                                .filter(ConfigImport::isStored)
                                .orElseGet(() -> config.snapshot(sources.profiles()))));
                caughtUp = true;
            } catch (BackendUnavailableException | DeadlineExceededException e) {
                skipReason = String.valueOf(e.getMessage());
            } catch (SyncException e) {
                skipIfOptional(e);
            }
        });
    }

    /** Replaces invalid documents with the newest ones that bind. */
    void validate(PropertiesBinder binder) {
        try {
            binder.bind(sources.installed());
        } catch (InvalidConfigException e) {
            sources.install(findEarlier(binder)
                    .filter(binder::accepts)
                    .filter(snapshot -> optional || isStored(snapshot))
                    .orElseThrow(() -> new ImportException(
                            "The configuration of '" + application + "' is invalid with " + sources.installed()
                                    + ", and no earlier valid version is available",
                            "Correct the properties in the store, or override them on the command line. The members of a new Raft cluster need local values for all required properties.",
                            e)));
        } finally {
            // Logging is not initialized while load() runs.
            if (skipReason != null) {
                LogEvent.CONFIG_IMPORT_SKIPPED
                        .on(log)
                        .log(
                                "Could not import the configuration of '{}'; using {} until the store responds: {}",
                                application,
                                sources.installed(),
                                skipReason);
            }
        }
    }

    /** The history ends with the empty documents, but a mandatory import must not replace stored values with defaults. */
    private static boolean isStored(ConfigSnapshot snapshot) {
        return snapshot.documents().stream().anyMatch(document -> document.version() > 0);
    }

    private Optional<ConfigSnapshot> findEarlier(PropertiesBinder binder) {
        if (caughtUp) {
            // catchUp has searched the history, and the running member now uses the directory.
            return Optional.of(ConfigSnapshot.empty(sources.profiles()));
        }
        return skipReason == null
                ? read(MANDATORY_TIMEOUT, config -> config.newest(sources.profiles(), binder::accepts))
                : Optional.empty();
    }

    private Duration defaultTimeout() {
        return optional ? OPTIONAL_TIMEOUT : MANDATORY_TIMEOUT;
    }

    private Duration timeoutOr(Duration defaultTimeout) {
        return Objects.requireNonNullElse(properties.importTimeout(), defaultTimeout);
    }

    private Path raftDirectory() {
        return Binder.get(environment)
                .bindOrCreate("sync.raft", SyncRaftProperties.class)
                .determineDirectory();
    }

    private <R> R read(SyncBackend backend, Duration timeout, Function<SyncConfig, R> reader) {
        try (SyncService service = SyncService.builder(backend)
                        .name("import")
                        .codec(Objects.requireNonNullElseGet(codec, Codec::json))
                        .timeout(timeout)
                        .shutdownGrace(Duration.ZERO)
                        .build();
                SyncConfig config = SyncConfig.builder(service, application).build()) {
            return reader.apply(config);
        }
    }

    private Optional<ConfigSnapshot> read(
            Duration defaultTimeout, Function<SyncConfig, Optional<ConfigSnapshot>> reader) {
        // The import timeout limits the wait for other processes, not the reading of a copy in memory.
        Duration timeout = StartupBackend.readsOffline(environment) ? MANDATORY_TIMEOUT : timeoutOr(defaultTimeout);
        try {
            return StartupBackend.read(
                    environment,
                    TopicName.of(TOPIC_PREFIX, application),
                    this::raftDirectory,
                    backend -> read(backend, timeout, reader));
        } catch (SyncException | BeansException | UncheckedIOException e) {
            skipIfOptional(e);
            return Optional.of(cacheFile()
                    .flatMap(file -> file.read(sources.profiles()))
                    .orElseGet(() -> ConfigSnapshot.empty(sources.profiles())));
        }
    }

    private void skipIfOptional(RuntimeException failure) {
        if (!optional) {
            throw new ImportException(
                    "Could not import the configuration of '" + application + "'",
                    "Check the store and its connection properties, raise sync.config.import-timeout, or import 'optional:sync:' to start without the store.",
                    failure);
        }
        unreachable = failure instanceof BackendUnavailableException || failure instanceof DeadlineExceededException;
        skipReason = String.valueOf(failure.getMessage());
    }
}
