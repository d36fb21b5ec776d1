package io.distsync.cache;

import io.distsync.SyncService;
import io.distsync.admin.ResourceKind;
import io.distsync.backend.CacheStore;
import io.distsync.backend.PayloadFormat;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.Callbacks;
import io.distsync.internal.recipe.RecipeBuilder;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.cache.TopicCacheStore;
import io.distsync.internal.text.TopicName;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Provides the {@linkplain SyncCache near caches} of a node. Caches with the same name on different nodes form one
 * cache. A name is any non-empty string.
 *
 * <p>The first cache starts the threads and the feed. Its caller waits for the first connection attempt, at most for
 * the timeout of the service. If the store is unreachable, caches start in mode {@link CacheMode#LOCAL_ONLY}.
 */
public final class SyncCaches implements AutoCloseable {

    /* Threads. The monitor orders opening and closing. Finding an open cache takes no lock. */

    private final RecipeRuntime runtime;
    private final @Nullable CacheStore givenStore;
    private final @Nullable UnaryOperator<Runnable> loaderDecorator;
    private final Map<String, Definition> definitions = new ConcurrentSkipListMap<>();
    private final Map<Class<?>, PayloadFormat<?>> formats = new ConcurrentHashMap<>();
    private final List<Consumer<? super SyncCache<?, ?>>> observers = new CopyOnWriteArrayList<>();
    private volatile @Nullable OpenCaches started;
    private volatile boolean closed;

    /** An open cache, with the type or format of its values. */
    private record Definition(SyncCache<?, ?> cache, Object values) {}

    private SyncCaches(RecipeRuntime runtime, Builder builder) {
        this.runtime = runtime;
        givenStore = builder.store;
        loaderDecorator = builder.loaderDecorator;
    }

    /** Creates caches on the backend of the service. The caller closes the caches first and then the service. */
    public static SyncCaches using(SyncService service) {
        return builder(service).build();
    }

    /** Returns a builder for caches that use the service. */
    public static Builder builder(SyncService service) {
        return new Builder(service);
    }

    /** Returns the cache with the given name and default options. */
    public <K, V> SyncCache<K, V> cache(String name, Class<V> type) {
        return cache(name, type, CacheOptions.defaults());
    }

    /**
     * Returns the cache with the given name. The codec of the service encodes its values.
     *
     * @throws IllegalArgumentException if the name is empty, or is already open with another type or other options
     * @throws io.distsync.error.ServiceClosedException if the caches are closed
     */
    public <K, V> SyncCache<K, V> cache(String name, Class<V> type, CacheOptions options) {
        return findOrOpen(name, Objects.requireNonNull(type, "type"), () -> formatOf(type), options);
    }

    /** Caches of one type share its format, which may be larger than an idle cache. */
    @SuppressWarnings("unchecked") // each format is stored under its type
    private <V> PayloadFormat<V> formatOf(Class<V> type) {
        return (PayloadFormat<V>) formats.computeIfAbsent(
                type, absent -> runtime.service().codec().format(type));
    }

    /**
     * Returns a cache whose values have a custom format, such as {@code codec.format(genericType)}. The format never
     * receives null. Only a store with a shared level, or a cache that returns copies, uses it.
     */
    public <K, V> SyncCache<K, V> cache(String name, PayloadFormat<V> format, CacheOptions options) {
        return findOrOpen(name, Objects.requireNonNull(format, "format"), () -> format, options);
    }

    @SuppressWarnings("unchecked") // the type of the values is compared, and a cache accepts any key
    private <K, V> SyncCache<K, V> findOrOpen(
            String name, Object values, Supplier<PayloadFormat<V>> format, CacheOptions options) {
        Objects.requireNonNull(options, "options");
        Definition definition = definitions.get(TopicName.require(name));
        if (definition == null || closed) {
            definition = open(name, values, format.get(), options);
        }
        SyncCache<?, ?> cache = definition.cache();
        if (!definition.values().equals(values) || !cache.options().equals(options)) {
            throw new IllegalArgumentException("cache " + Text.quote(name) + " is already open with "
                    + definition.values() + " and " + cache.options());
        }
        return (SyncCache<K, V>) cache;
    }

    private Definition open(String name, Object values, PayloadFormat<?> format, CacheOptions options) {
        var unused = connected();
        synchronized (this) {
            OpenCaches caches = start();
            Definition existing = definitions.get(name);
            if (existing != null) {
                return existing;
            }
            Definition opened = new Definition(caches.open(name, format, options), values);
            definitions.put(name, opened);
            observers.forEach(observer -> observer.accept(opened.cache()));
            return opened;
        }
    }

    /** Starts the feed if necessary, and waits for its first connection attempt. */
    OpenCaches connected() {
        OpenCaches caches = start();
        caches.awaitFirstAttempt(runtime.service().timeout());
        return caches;
    }

    private synchronized OpenCaches start() {
        if (closed) {
            throw CacheContext.closedException();
        }
        OpenCaches caches = started;
        if (caches == null) {
            CacheStore store = givenStore == null ? TopicCacheStore.unlessBackendHasOne(runtime.service()) : givenStore;
            caches = new OpenCaches(new CacheContext(store, runtime, loaderDecorator));
            caches.start();
            started = caches;
        }
        return caches;
    }

    /** Returns the open caches, sorted by name. */
    public List<SyncCache<?, ?>> caches() {
        return definitions.values().stream()
                .<SyncCache<?, ?>>map(Definition::cache)
                .toList();
    }

    /** Passes each open cache and each later one to the observer, for example to register meters. It must not block. */
    public synchronized void onOpen(Consumer<? super SyncCache<?, ?>> observer) {
        observers.add(Objects.requireNonNull(observer, "observer"));
        caches().forEach(observer);
    }

    /** Returns the worst mode of any cache, or {@link CacheMode#NORMAL} if none is open. */
    public CacheMode mode() {
        OpenCaches caches = started;
        return caches == null ? CacheMode.NORMAL : caches.mode();
    }

    /**
     * Returns the kind {@code caches}, which lists and clears the caches that this node or a listed node has opened.
     *
     * @param declared returns the options of further caches that the application has not opened yet, by name
     */
    public ResourceKind inventory(Supplier<Map<String, CacheOptions>> declared) {
        return new CacheInventory(
                this, runtime.service(), givenStore != null, Objects.requireNonNull(declared, "declared"));
    }

    /** Closes all caches and their store. Waits at most five seconds for pending invalidations, and logs their loss. */
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        OpenCaches caches = started;
        if (caches != null) {
            caches.close();
        } else if (givenStore != null) {
            givenStore.close();
        }
    }

    /** A builder for {@link SyncCaches}. */
    public static final class Builder extends RecipeBuilder<Builder> {

        private @Nullable CacheStore store;
        private @Nullable UnaryOperator<Runnable> loaderDecorator;

        private Builder(SyncService service) {
            super(RecipeRuntime.builder(service, "caches")
                    .callbackPool(() -> Callbacks.growingPool("distsync-caches-loader")));
        }

        /** Sets a store other than that of the backend, such as a separate Redis. The caches close it. */
        public Builder store(CacheStore value) {
            store = Objects.requireNonNull(value, "store");
            return this;
        }

        /**
         * Sets the function that carries thread-local variables to a loader on another thread, as in a refresh, an
         * asynchronous load or a load with a timeout. The caller's thread applies the function before each load. The
         * returned task runs only if the load changes its thread, and must run the given task before it returns.
         *
         * <p>Without a function, or if it throws, the loader runs without the variables, and its cache warns once.
         */
        public Builder loaderDecorator(UnaryOperator<Runnable> value) {
            loaderDecorator = Objects.requireNonNull(value, "loaderDecorator");
            return this;
        }

        /** Creates the caches, which the caller closes before the service. Does not access the store. */
        public SyncCaches build() {
            return new SyncCaches(runtime.build(), this);
        }
    }
}
