package io.distsync.boot.internal.config.importing;

import static io.distsync.boot.internal.config.importing.SnapshotChoice.isStored;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.internal.StoreOrigin;
import io.distsync.boot.internal.config.document.DocumentSources;
import io.distsync.boot.internal.config.document.EarlyReads;
import io.distsync.boot.internal.config.document.KeyRule;
import io.distsync.boot.internal.config.document.LogLevels;
import io.distsync.boot.internal.config.document.Preview;
import io.distsync.boot.internal.config.validation.EarlyChecks;
import io.distsync.boot.internal.config.validation.PropertiesBinder;
import io.distsync.boot.internal.load.StartupPatience;
import io.distsync.boot.internal.restore.StartupRestore;
import io.distsync.codec.Codec;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.InvalidConfigException;
import io.distsync.config.SyncConfig;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.SyncException;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.time.TimeSource;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.config.ConfigDataNotFoundAction;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.StringUtils;

/**
 * Leads the import through the phases of the start, each of which may revise the snapshot of the previous one. Only the
 * starting thread changes its fields.
 */
public final class ConfigImport {

    private static final Logger log = LoggerFactory.getLogger(ConfigImport.class);

    private final StartupBackend startup;
    private final SyncConfigProperties properties;
    private final String application;
    private final boolean optional;
    private final DocumentSources sources;
    private final EarlyReads earlyReads;
    private final Optional<StartupRestore> restore;
    private final SnapshotChoice choice;
    private final StoreReader reader;
    private ConfigSnapshot loaded;
    private @Nullable LogLevels logLevels;
    private @Nullable String skipReason;
    private @Nullable ImportException loadFailure;
    private boolean unreachable;
    private boolean caughtUp;

    /** @param codec the application's own codec, if the bootstrap registry has one */
    ConfigImport(
            ConfigurableEnvironment environment,
            StartupBackend startup,
            ImportLoader.Marker marker,
            @Nullable Codec codec) {
        Binder binder = Binder.get(environment);
        String name = marker.location().getNonPrefixedValue(DocumentSources.PREFIX);
        String[] active = environment.getActiveProfiles();
        this.startup = startup;
        this.properties = binder.bindOrCreate("sync.config", SyncConfigProperties.class);
        this.application = name.isEmpty() ? environment.getProperty("spring.application.name", "application") : name;
        this.optional = marker.location().isOptional()
                || binder.bind("spring.config.on-not-found", ConfigDataNotFoundAction.class)
                                .orElse(null)
                        == ConfigDataNotFoundAction.IGNORE;
        this.earlyReads = marker.earlyReads();
        this.restore = StartupRestore.of(environment);
        this.sources = new DocumentSources(
                environment.getPropertySources(),
                marker.getName(),
                new LaterImports(environment, marker).names(),
                earlyReads,
                application,
                KeyRule.of(properties.prefixes().isEmpty() ? List.of("") : properties.prefixes()),
                ConfigSnapshot.empty(List.of(active.length > 0 ? active : environment.getDefaultProfiles())));
        this.loaded = sources.installed();
        this.choice = new SnapshotChoice(application, sources.profiles(), properties.maxVersions(), optional);
        this.reader =
                new StoreReader(startup, application, sources.profiles(), codec, properties.importTimeout(), optional);
    }

    public String application() {
        return application;
    }

    public DocumentSources sources() {
        return sources;
    }

    /** Returns whether the import has waited for the store in vain. */
    boolean foundStoreUnreachable() {
        return unreachable;
    }

    public Optional<CacheFile> cacheFile() {
        return Optional.ofNullable(properties.cacheFile())
                .filter(StringUtils::hasText)
                .map(file -> new CacheFile(Path.of(file), application));
    }

    Optional<LogLevels> logLevels() {
        return Optional.ofNullable(logLevels);
    }

    /** Puts a valid snapshot into the environment, and applies its log levels. */
    void install(ConfigSnapshot snapshot) {
        sources.install(snapshot);
        logLevels().ifPresent(LogLevels::update);
    }

    /** Rejects the versions that the operator has excluded on this node. */
    void checkVersions(ConfigSnapshot snapshot) {
        List<String> problems = choice.versionProblems(snapshot);
        if (!problems.isEmpty()) {
            throw new InvalidConfigException(problems);
        }
    }

    /**
     * Adds the newest documents that pass the early checks. The types that could validate them are not known yet. Before a
     * restore, the documents come from its file. A failure waits for {@link #failUnlessReadAgain}, because a bean such as a
     * service connection may lead to another store than the properties.
     */
    void load(ConfigurableEnvironment environment) {
        EarlyChecks checks = new EarlyChecks(sources, new Preview(environment, List.of()));
        Function<SyncConfig, ConfigSnapshot> query = config -> choice.newest(config, checks::problems);
        try {
            loaded = restore.filter(requested -> !startup.hasCompleteRestore())
                    .flatMap(pending -> reader.fromBackup(pending, query))
                    .orElseGet(() -> read(query));
        } catch (ImportException e) {
            if (startup.readsOffline()) {
                throw e;
            }
            loadFailure = e;
        }
        sources.install(LogLevels.without(loaded));
        earlyReads.start();
    }

    /**
     * Continues with the environment of the context. Spring Boot copies the sources into a new environment after
     * {@link #load} if a property has changed the type of the application.
     */
    void moveTo(ConfigurableEnvironment environment) {
        sources.moveTo(environment.getPropertySources());
        startup.moveTo(environment);
    }

    /** Throws the failure of {@link #load}, unless {@link #catchUp} will read through a bean. Creates no bean. */
    void failUnlessReadAgain(ConfigurableListableBeanFactory beans) {
        ImportException failure = loadFailure;
        if (failure != null
                && (beans.getBeanNamesForType(StartupValidator.class, true, false).length == 0
                        || startup.readsStoreOf(beans))) {
            loadFailure = null;
            throw failure;
        }
    }

    /** Adds the failure of {@link #load} to a failed start, which may have lacked a stored value. */
    void explain(Throwable startFailure) {
        if (loadFailure != null && !caughtUp) {
            startFailure.addSuppressed(loadFailure);
        }
    }

    /** Adds the stored log levels, which {@link #load} has withheld while Spring Boot initialized logging. */
    void startLogging(@Nullable LogLevels levels) {
        logLevels = levels;
        install(loaded);
        if (isStored(loaded)) {
            logStart(loaded, "");
        }
    }

    private void startWith(ConfigSnapshot snapshot) {
        ConfigSnapshot first = sources.installed();
        install(snapshot);
        if (!snapshot.equals(first)) {
            logStart(snapshot, isStored(first) ? ", which replaces the configuration that was read first" : "");
        }
    }

    /** Logs the versions before they are used, because the operator needs them if the start fails. */
    private static void logStart(ConfigSnapshot snapshot, String remark) {
        LogEvent.CONFIG_IMPORTED.on(log).log("Starting with configuration {}{}", snapshot, remark);
    }

    /**
     * Creates the bean through which {@link #catchUp} must read: the application's own service or backend, a backend whose
     * connection comes from a bean, a node whose offline copy may be outdated, or a store that may first be restored.
     *
     * @return the bean, or {@code null} if {@link #load} has read the application's store
     */
    @Nullable
    Object storeBean(ConfigurableListableBeanFactory beans) {
        if (StoreOrigin.of(beans) == StoreOrigin.SERVICE_BEAN) {
            return beans.getBean(SyncService.class);
        }
        return startup.readsOffline() || loadFailure != null || restore.isPresent() || !startup.readsStoreOf(beans)
                ? beans.getBean(SyncBackend.class)
                : null;
    }

    /** Replaces the loaded documents with those of the {@link #storeBean}. */
    void catchUp(ConfigurableListableBeanFactory beans, PropertiesBinder binder) {
        Object store = storeBean(beans);
        Set<String> lookups = earlyReads.stop();
        if (store == null) {
            return;
        }
        ConfigSnapshot early = sources.installed();
        List<String> ignored = new ArrayList<>(sources.ignoredKeys(early));
        Function<SyncConfig, ConfigSnapshot> query = config -> choice.newest(config, problemsOf(binder));
        try {
            startWith(readPatiently(beans, store, query));
            caughtUp = true;
            unreachable = false;
            skipReason = null;
        } catch (SyncException e) {
            skipIfOptional(e);
            if (!startup.readsOffline()) {
                startWith(cached());
            }
        }
        ignored.addAll(sources.ignoredKeys(sources.installed()));
        reportMissed(
                EarlyReads.missed(lookups, early.values(), sources.installed().values(), ignored));
    }

    /** If the application's nodes form the store, a mandatory import waits for a majority as a constructor does. */
    private ConfigSnapshot readPatiently(
            ConfigurableListableBeanFactory beans, Object store, Function<SyncConfig, ConfigSnapshot> query) {
        StartupPatience patience = startup.readsOffline() && !optional
                ? beans.getBeanProvider(StartupPatience.class).getIfAvailable()
                : null;
        SyncBackend backend = store instanceof SyncService service ? service.backend() : (SyncBackend) store;
        long startNanos = TimeSource.system().nanos();
        while (true) {
            try {
                return reader.fromBean(store, query);
            } catch (SyncException e) {
                Duration waited = Duration.ofNanos(TimeSource.system().nanos() - startNanos);
                if (patience == null || !isOutage(e) || !patience.lasts(backend.info(), true, waited)) {
                    throw e;
                }
            }
        }
    }

    private void reportMissed(List<String> keys) {
        if (keys.isEmpty()) {
            return;
        }
        String problem = "A condition or a dependency of the store's bean has read " + Text.quote(keys.toString())
                + " before the import could read the store through that bean";
        if (!optional && !startup.readsOffline()) {
            throw new ImportException(
                    "Could not import the configuration of '" + application + "'",
                    "Declare the store's bean in a static @Bean method that needs none of these keys, and set the keys of conditions in local files. If the bean connects to Redis, spring.data.redis.* must name the same server and database. To start without the stored values, set "
                            + SnapshotChoice.MAX_VERSIONS + ".PROFILE=0.",
                    new IllegalStateException(problem));
        }
        LogEvent.CONFIG_READ_EARLY
                .on(log)
                .log("{}. Only that reader keeps the earlier values; all other beans use the imported ones", problem);
    }

    /** Replaces invalid documents with the newest ones that bind. */
    void validate(PropertiesBinder binder) {
        try {
            Function<ConfigSnapshot, List<String>> check = problemsOf(binder);
            if (!check.apply(sources.installed()).isEmpty()) {
                if (isStored(sources.installed()) && !caughtUp) {
                    fallBack(check);
                }
                // Spring Boot fails the start if it creates a bean with one of these problems.
                binder.tolerate(check.apply(sources.installed()));
            }
            if (skipReason == null) {
                choice.requireDocumentsIfMisspelt(sources.installed());
            }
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

    private void fallBack(Function<ConfigSnapshot, List<String>> check) {
        ConfigSnapshot valid = skipReason == null ? read(config -> choice.newest(config, check)) : sources.installed();
        if (skipReason != null && !choice.causesNoProblem(check).test(valid)) {
            valid = choice.empty(); // The cache file has no history.
        }
        if (!valid.equals(sources.installed())) {
            startWith(valid);
        }
    }

    private static Function<ConfigSnapshot, List<String>> problemsOf(PropertiesBinder binder) {
        return snapshot -> binder.tryBind(snapshot).problems();
    }

    private ConfigSnapshot read(Function<SyncConfig, ConfigSnapshot> query) {
        try {
            return reader.fromProperties(query);
        } catch (SyncException | BeansException | UncheckedIOException e) {
            skipIfOptional(e);
            return cached();
        }
    }

    private ConfigSnapshot cached() {
        return cacheFile()
                .flatMap(file -> file.read(sources.profiles()))
                .filter(snapshot -> choice.versionProblems(snapshot).isEmpty())
                .orElseGet(choice::empty);
    }

    private static boolean isOutage(RuntimeException failure) {
        return failure instanceof BackendUnavailableException || failure instanceof DeadlineExceededException;
    }

    private void skipIfOptional(RuntimeException failure) {
        if (!optional) {
            throw new ImportException(
                    "Could not import the configuration of '" + application + "'",
                    (startup.readsOffline()
                                    ? "Start a majority of the members together"
                                    : "Check the store and its connection properties, raise sync.config.import-timeout")
                            + ", or import 'optional:sync:' to start without the store.",
                    failure);
        }
        unreachable = isOutage(failure) && !startup.readsOffline();
        skipReason = String.valueOf(failure.getMessage());
    }
}
