package io.distsync.boot.internal.config.importing;

import io.distsync.SyncService;
import io.distsync.backend.Subscription;
import io.distsync.boot.LiveProperties;
import io.distsync.boot.internal.StoreResetListener;
import io.distsync.boot.internal.config.binding.BeanCopier;
import io.distsync.boot.internal.config.binding.PropertiesType;
import io.distsync.boot.internal.config.binding.SharedStateGuard.SharedStateException;
import io.distsync.boot.internal.config.document.DocumentSources;
import io.distsync.boot.internal.config.document.LogLevels;
import io.distsync.boot.internal.config.validation.PropertiesBinder;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.ConfigStatus;
import io.distsync.config.InvalidConfigException;
import io.distsync.config.LiveConfig;
import io.distsync.config.SyncConfig;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.log.LogEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.beans.factory.config.NamedBeanHolder;

/** Applies each valid snapshot to the environment, and then to all {@link LiveProperties} at once. */
public final class LiveEnvironment implements StoreResetListener, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(LiveEnvironment.class);
    private static final int RESET_WAIT_MILLIS = 30_000;

    private final SyncConfig config;
    private final ConfigImport imported;
    private final DocumentSources sources;
    private final PropertiesBinder binder;
    private final ConfigSnapshot initial;
    private final ConcurrentMap<String, FollowedBean> followed = new ConcurrentHashMap<>();
    private final LiveConfig<Bindings> live;

    /** The import has already waited for the store, so no read waits again in {@link LiveConfig#get()}. */
    private volatile @Nullable Bindings current;

    /** The first result. It cannot be bound again later, because a refresh may change the local sources. */
    private final AtomicReference<PropertiesBinder.Result> first = new AtomicReference<>();

    /** @param objects the objects by bean name. One that is first needed after the binding is added later. */
    private record Bindings(
            PropertiesBinder.Result result,
            ConcurrentMap<String, Object> objects,
            List<String> ignoredKeys,
            List<String> restartRequired) {

        ConfigSnapshot snapshot() {
            return result.snapshot();
        }
    }

    public LiveEnvironment(SyncService service, ConfigImport imported, PropertiesBinder binder) {
        // The SyncConfig bean is not used, because a test may replace it with a mock.
        this.config = SyncConfig.builder(service, imported.application()).build();
        this.imported = imported;
        this.sources = imported.sources();
        this.binder = binder;
        this.initial = sources.installed();
        this.live = config.watch(initial, this::apply);
        ((FirstLoad.Owner) live).firstLoad().delayReadinessWhile(() -> false); // The local values apply meanwhile.
        imported.cacheFile().ifPresent(file -> onChange(file::write));
    }

    private Bindings apply(ConfigSnapshot snapshot) {
        imported.checkVersions(snapshot);
        PropertiesBinder.Result result = binder.bind(snapshot);
        ConcurrentMap<String, Object> objects = new ConcurrentHashMap<>();
        followed.forEach((name, bean) -> objects.put(name, bean.objectFor(result)));
        ConfigSnapshot previous = sources.installed();
        imported.install(snapshot);
        binder.installed(result);
        first.compareAndSet(null, result);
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
        List<String> restartRequired = binder.changes().apply(previous, snapshot);
        Bindings next = new Bindings(result, objects, ignored, restartRequired);
        current = next;
        return next;
    }

    private Bindings current() {
        return Objects.requireNonNull(current);
    }

    /** Returns the snapshot that the first beans have seen. */
    public ConfigSnapshot initial() {
        return initial;
    }

    public ConfigStatus status() {
        return live.status();
    }

    public List<String> ignoredKeys() {
        return current().ignoredKeys();
    }

    /** Describes the annotations that keep other values than the environment has. */
    public List<String> restartRequired() {
        return current().restartRequired();
    }

    Subscription onChange(Consumer<ConfigSnapshot> listener) {
        return live.onChange(bindings -> listener.accept(bindings.snapshot()));
    }

    public Subscription onBinding(Consumer<PropertiesBinder.Result> listener) {
        return live.onChange(bindings -> listener.accept(bindings.result()));
    }

    /** Returns the types whose keys the store may set. */
    public List<PropertiesType> types() {
        return binder.types();
    }

    /** Returns whether a {@code LiveProperties} follows the bean. */
    public boolean follows(PropertiesType type) {
        return followed.containsKey(type.beanName());
    }

    /** Describes the {@code LiveProperties} that would keep their values for a result. */
    public List<String> keptProperties(PropertiesBinder.Result result) {
        List<String> kept = new ArrayList<>();
        followed.values().forEach(bean -> bean.check(result, kept::add));
        return kept;
    }

    /** Returns what the container has read for a bean, if that is known. */
    public Optional<List<String>> originalInputs(PropertiesType type) {
        return Optional.ofNullable(first.get())
                .filter(result ->
                        result.snapshot().equals(binder.originalSnapshot(type).orElse(initial)))
                .map(result -> result.inputs().get(type.beanName()));
    }

    /** Sets the sources and the recently changed log levels again, after other code may have set older ones. */
    public void restore() {
        sources.restore();
        imported.logLevels().ifPresent(LogLevels::repeat);
    }

    /** Follows the bean that the container would inject for the type. A bean that cannot be copied keeps its values. */
    public <T> LiveProperties<T> properties(Class<T> type, AutowireCapableBeanFactory beans) {
        List<PropertiesType> exact =
                binder.types().stream().filter(it -> it.type() == type).toList();
        NamedBeanHolder<T> bean = !exact.isEmpty() && exact.stream().allMatch(PropertiesType::plain)
                ? new NamedBeanHolder<>(
                        exact.get(0).beanName(), beans.getBean(exact.get(0).beanName(), type))
                : beans.resolveNamedBean(type);
        try {
            PropertiesType definition = typeOf(bean);
            View<T> view = new View<>(type, definition.beanName(), follow(definition, bean.getBeanInstance()));
            view.select(current());
            return view;
        } catch (InvalidConfigException | SharedStateException e) {
            FollowedBean.warn(type, e.getMessage());
            return LiveProperties.of(bean.getBeanInstance());
        }
    }

    private FollowedBean follow(PropertiesType type, Object bean) {
        FollowedBean known = followed.get(type.beanName());
        if (known != null) {
            return known;
        }
        ConfigSnapshot seen = binder.originalSnapshot(type).orElse(initial);
        PropertiesBinder.Result origin = Stream.of(first.get(), current().result())
                .filter(result -> result != null && result.snapshot().equals(seen))
                .findFirst()
                .orElseGet(() -> binder.tryBind(seen));
        FollowedBean created = new FollowedBean(binder, type, bean, origin);
        return Objects.requireNonNullElse(followed.putIfAbsent(type.beanName(), created), created);
    }

    private PropertiesType typeOf(NamedBeanHolder<?> bean) {
        List<String> names = List.of(bean.getBeanName(), ScopedProxyUtils.getTargetBeanName(bean.getBeanName()));
        PropertiesType found = binder.allTypes().stream()
                .filter(type -> names.contains(type.beanName()))
                .findFirst()
                .orElseThrow(() -> new InvalidConfigException(
                        List.of("this context does not define it as a @ConfigurationProperties bean")));
        if (!found.plain() && BeanCopier.holdsResources(bean.getBeanInstance())) {
            throw new InvalidConfigException(List.of("the bean holds resources"));
        }
        return found;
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
        private final String name;
        private final FollowedBean bean;

        View(Class<T> type, String name, FollowedBean bean) {
            this.name = name;
            this.type = type;
            this.bean = bean;
        }

        @Override
        public T get() {
            return select(current());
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
            Object object = bindings.objects().get(name);
            if (object == null) {
                Object copy = bean.objectFor(bindings.result());
                object = Objects.requireNonNullElse(bindings.objects().putIfAbsent(name, copy), copy);
            }
            return type.cast(object);
        }
    }
}
