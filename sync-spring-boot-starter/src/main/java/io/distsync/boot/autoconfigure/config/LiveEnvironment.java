package io.distsync.boot.autoconfigure.config;

import io.distsync.SyncService;
import io.distsync.backend.Subscription;
import io.distsync.boot.LiveProperties;
import io.distsync.boot.autoconfigure.StoreResetListener;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.ConfigStatus;
import io.distsync.config.LiveConfig;
import io.distsync.config.SyncConfig;
import io.distsync.log.LogEvent;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies each valid snapshot to the environment, and then to all {@link LiveProperties} at once. */
final class LiveEnvironment implements StoreResetListener, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(LiveEnvironment.class);
    private static final int RESET_WAIT_MILLIS = 30_000;

    private final SyncConfig config;
    private final DocumentSources sources;
    private final PropertiesBinder binder;
    private final ConfigSnapshot initial;
    private final LiveConfig<Bindings> live;

    /** @param objects one object for each type of the binder */
    private record Bindings(ConfigSnapshot snapshot, List<Object> objects, List<String> ignoredKeys) {}

    LiveEnvironment(SyncService service, ConfigImport imported, PropertiesBinder binder) {
        // The SyncConfig bean is not used, because a test may replace it with a mock.
        this.config = SyncConfig.builder(service, imported.application()).build();
        this.sources = imported.sources();
        this.binder = binder;
        this.initial = sources.installed();
        this.live = config.watch(initial, this::apply);
        imported.cacheFile().ifPresent(file -> onChange(file::write));
    }

    private Bindings apply(ConfigSnapshot snapshot) {
        List<Object> objects = binder.bind(snapshot);
        sources.install(snapshot);
        List<String> ignored = sources.ignoredKeys(snapshot);
        if (!ignored.isEmpty()) {
            LogEvent.CONFIG_KEYS_IGNORED
                    .on(log)
                    .log(
                            "Ignored {} keys of {} that are reserved or outside sync.config.prefixes, such as '{}'",
                            ignored.size(),
                            snapshot,
                            ignored.get(0));
        }
        return new Bindings(snapshot, objects, ignored);
    }

    /** Returns the snapshot that the first beans have seen. */
    ConfigSnapshot initial() {
        return initial;
    }

    ConfigStatus status() {
        return live.status();
    }

    List<String> ignoredKeys() {
        return live.get().ignoredKeys();
    }

    Subscription onChange(Consumer<ConfigSnapshot> listener) {
        return live.onChange(bindings -> listener.accept(bindings.snapshot()));
    }

    <T> LiveProperties<T> properties(Class<T> type) {
        int index = binder.types().stream()
                .<Class<?>>map(PropertiesType::type)
                .toList()
                .indexOf(type);
        if (index < 0) {
            throw new IllegalStateException("LiveProperties cannot bind " + type.getName()
                    + ". Give it a @ConfigurationProperties prefix outside " + KeyRule.RESERVED
                    + ", and register it with @EnableConfigurationProperties or @ConfigurationPropertiesScan."
                    + " It must not need injection or an initialization callback.");
        }
        return new View<>(live, type, index);
    }

    /** Prevents a change of one test from arriving during the next test. */
    @Override
    public void beforeReset() {
        awaitStoredSnapshot();
    }

    @Override
    public void afterReset() {
        awaitStoredSnapshot();
    }

    private void awaitStoredSnapshot() {
        for (int waited = 0; !status().latest().equals(config.snapshot(sources.profiles())); waited++) {
            if (waited == RESET_WAIT_MILLIS) {
                throw new IllegalStateException("the configuration did not catch up with the test's store");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    @Override
    public void close() {
        config.close();
    }

    private record View<T>(LiveConfig<Bindings> live, Class<T> type, int index) implements LiveProperties<T> {

        @Override
        public T get() {
            return select(live.get());
        }

        @Override
        public Subscription onChange(Consumer<? super T> listener) {
            Objects.requireNonNull(listener, "listener");
            AtomicReference<T> previous = new AtomicReference<>();
            return live.onChange(bindings -> {
                T value = select(bindings);
                if (!value.equals(previous.getAndSet(value))) {
                    listener.accept(value);
                }
            });
        }

        private T select(Bindings bindings) {
            return type.cast(bindings.objects().get(index));
        }
    }
}
