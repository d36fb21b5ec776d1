package io.distsync.boot.autoconfigure.config;

import io.distsync.SyncService;
import io.distsync.backend.Subscription;
import io.distsync.boot.LiveProperties;
import io.distsync.boot.autoconfigure.StoreResetListener;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.ConfigStatus;
import io.distsync.config.InvalidConfigException;
import io.distsync.config.LiveConfig;
import io.distsync.config.SyncConfig;
import io.distsync.log.LogEvent;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.beans.factory.config.NamedBeanHolder;

/** Applies each valid snapshot to the environment, and then to all {@link LiveProperties} at once. */
final class LiveEnvironment implements StoreResetListener, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(LiveEnvironment.class);
    private static final int RESET_WAIT_MILLIS = 30_000;

    private final SyncConfig config;
    private final ConfigImport imported;
    private final DocumentSources sources;
    private final PropertiesBinder binder;
    private final ConfigSnapshot initial;
    private final LiveConfig<Bindings> live;

    /** @param objects the objects by bean name. One that is first needed after the binding is added later. */
    private record Bindings(ConfigSnapshot snapshot, ConcurrentMap<String, Object> objects, List<String> ignoredKeys) {}

    LiveEnvironment(SyncService service, ConfigImport imported, PropertiesBinder binder) {
        // The SyncConfig bean is not used, because a test may replace it with a mock.
        this.config = SyncConfig.builder(service, imported.application()).build();
        this.imported = imported;
        this.sources = imported.sources();
        this.binder = binder;
        this.initial = sources.installed();
        this.live = config.watch(initial, this::apply);
        imported.cacheFile().ifPresent(file -> onChange(file::write));
    }

    private Bindings apply(ConfigSnapshot snapshot) {
        imported.checkVersions(snapshot);
        PropertiesBinder.Result result = binder.bind(snapshot);
        imported.install(snapshot);
        binder.installed(result);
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
        return new Bindings(snapshot, new ConcurrentHashMap<>(result.objects()), ignored);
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

    /** Sets the sources and the recently changed log levels again, after other code may have set older ones. */
    void restore() {
        sources.restore();
        imported.logLevels().ifPresent(LogLevels::repeat);
    }

    /** Follows the bean that the container would inject for the type. A bean that cannot be copied keeps its values. */
    <T> LiveProperties<T> properties(Class<T> type, AutowireCapableBeanFactory beans) {
        List<PropertiesType> exact =
                binder.types().stream().filter(it -> it.type() == type).toList();
        if (!exact.isEmpty()
                && exact.stream().allMatch(PropertiesType::plain)
                && live.get().objects().containsKey(exact.get(0).beanName())) {
            return new View<>(type, exact.get(0));
        }
        NamedBeanHolder<T> bean = beans.resolveNamedBean(type);
        try {
            View<T> view = new View<>(type, typeOf(bean));
            view.select(live.get());
            return view;
        } catch (InvalidConfigException e) {
            LogEvent.CONFIG_NOT_LIVE
                    .on(log)
                    .log("LiveProperties<{}> keeps its values until a restart: {}", type.getName(), e.getMessage());
            return LiveProperties.of(bean.getBeanInstance());
        }
    }

    private PropertiesType typeOf(NamedBeanHolder<?> bean) {
        if (BeanCopier.holdsResources(bean.getBeanInstance())) {
            throw new InvalidConfigException(List.of("the bean holds resources"));
        }
        List<String> names = List.of(bean.getBeanName(), ScopedProxyUtils.getTargetBeanName(bean.getBeanName()));
        return binder.allTypes().stream()
                .filter(type -> names.contains(type.beanName()))
                .findFirst()
                .orElseThrow(() -> new InvalidConfigException(
                        List.of("this context does not define it as a @ConfigurationProperties bean")));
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

    private final class View<T> implements LiveProperties<T> {

        private final Class<T> type;
        private final PropertiesType bean;

        View(Class<T> type, PropertiesType bean) {
            this.type = type;
            this.bean = bean;
        }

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
            Object object = bindings.objects().get(bean.beanName());
            if (object == null) {
                Object copy = binder.follow(bean, bindings.snapshot());
                object = Objects.requireNonNullElse(bindings.objects().putIfAbsent(bean.beanName(), copy), copy);
            }
            return type.cast(object);
        }
    }
}
