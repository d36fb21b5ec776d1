package io.distsync.registry;

import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import io.distsync.admin.ResourceKind;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.TopicPriority;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.internal.recipe.RecipeBuilder;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.inventory.NamedTopics;
import io.distsync.internal.service.RecipeMap;
import io.distsync.internal.text.TopicName;
import io.distsync.version.Limits;
import java.net.URI;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster-wide service registry. An instance stays listed for as long as it renews its lease. Each node keeps an
 * in-memory view of every service that it has looked up. Thread-safe.
 *
 * <pre>{@code
 * Registration registration = registry.register(ServiceInstance.of("orders", "10.0.0.7", 8080));
 * List<ServiceInstance> orders = registry.instances("orders").available();
 * }</pre>
 *
 * <p><b>Guarantees.</b> Views show a change as soon as the feed delivers it. A closed instance is removed immediately,
 * and a crashed instance is removed when the store expires its lease. Heartbeats cause no notifications. While the
 * store is unavailable, views keep their lists and report that they are stale.
 *
 * <p>A service name is any non-empty string. A view stays open until the registry is closed, so the number of service
 * names must be bounded.
 */
public final class SyncRegistry implements AutoCloseable {

    /*
     * Threads. The scheduler runs timers. Callback threads run health checks and listeners, and complete futures. All
     * other work runs on the threads of callers and of the service.
     */

    private static final TopicOwner OWNER =
            TopicPriority.COORDINATION.declareOwner("registry:", Trait.UNTRACED, Trait.KEPT_ON_RESET);

    /** The maximum total length of the keys and values of an instance's metadata, in characters. */
    public static final int MAX_METADATA = 65_536;

    private final RecipeRuntime runtime;
    private final RegistrationOptions defaults;
    private final ConcurrentHashMap<String, ServiceView> views = new ConcurrentHashMap<>();
    private final Set<Registration> registrations = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    private SyncRegistry(RecipeRuntime runtime, Builder builder) {
        this.runtime = runtime;
        defaults = builder.defaults;
    }

    /** Creates a registry with default settings. The caller closes the registry first and then the service. */
    public static SyncRegistry using(SyncService service) {
        return builder(service).build();
    }

    /** Returns a builder for a registry that uses the service. */
    public static Builder builder(SyncService service) {
        return new Builder(service);
    }

    // --- registering ------------------------------------------------------------------------------------------------

    /** Calls {@link #register(ServiceInstance, RegistrationOptions)} with the default options. */
    public Registration register(ServiceInstance instance) {
        return register(instance, defaults);
    }

    /**
     * Lists an instance until the registration is closed. If any process has already registered the id, the newer
     * registration wins and the older becomes {@link RegistrationStatus#REPLACED}.
     *
     * <p>Waits for the result of the first write. If the store does not reply, the returned registration has the status
     * {@link RegistrationStatus#RETRYING} and retries in the background.
     *
     * @throws IllegalArgumentException if the service name is empty, the id exceeds the maximum key length, the
     *     metadata is too large, or the host is invalid for the health check
     * @throws io.distsync.error.RejectedException if the store rejects the instance permanently
     * @throws OutcomeUnknownException if the thread is interrupted; the interrupt flag stays set and the instance is
     *     deregistered
     * @throws ServiceClosedException if the registry or the service is closed
     */
    public Registration register(ServiceInstance instance, RegistrationOptions options) {
        Registration registration = open(instance, options);
        RegistrationStatus unused = await(
                registration.start(),
                registration::withdraw,
                "the registration of instance '" + instance.id() + "', which is withdrawn");
        return registration;
    }

    /** Calls {@link #registerAsync(ServiceInstance, RegistrationOptions)} with the default options. */
    public CompletableFuture<Registration> registerAsync(ServiceInstance instance) {
        return registerAsync(instance, defaults);
    }

    /**
     * Performs {@link #register(ServiceInstance, RegistrationOptions)} asynchronously. The future completes on a
     * callback thread. If the caller cancels or completes the future first, for example with a timeout, the instance is
     * deregistered.
     */
    public CompletableFuture<Registration> registerAsync(ServiceInstance instance, RegistrationOptions options) {
        Registration registration = open(instance, options);
        CompletableFuture<Registration> result = new CompletableFuture<>();
        var unused = result.whenComplete((given, failure) -> {
            if (given != registration) {
                registration.withdraw();
            }
        });
        var unusedToo = registration.start().whenComplete((status, failure) -> {
            if (failure == null) {
                result.complete(registration);
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    private Registration open(ServiceInstance instance, RegistrationOptions options) {
        Objects.requireNonNull(options, "options");
        Limits.checkKey(validate(instance, options).id());
        Topic<StoredInstance> topic = topic(instance.service());
        requireOpen("instance '" + instance.id() + "' was not registered");
        Registration registration = new Registration(runtime, runtime.service().map(topic), instance, options);
        registrations.add(registration);
        var unused = registration.whenEnded().thenRun(() -> registrations.remove(registration));
        if (closed) { // A concurrent close() may have missed the registration.
            registrations.remove(registration);
            throw closedException("instance '" + instance.id() + "' was not registered");
        }
        return registration;
    }

    static ServiceInstance validate(ServiceInstance instance, RegistrationOptions options) {
        if (OutOfServiceMark.isKey(instance.id())) {
            throw new IllegalArgumentException("the id of an instance must not start with '"
                    + OutOfServiceMark.KEY_PREFIX + "', but is '" + Text.quote(instance.id()) + "'");
        }
        int size = instance.metadata().entrySet().stream()
                .mapToInt(entry -> entry.getKey().length() + entry.getValue().length())
                .sum();
        if (size > MAX_METADATA) {
            throw new IllegalArgumentException("the metadata of instance '" + Text.quote(instance.id())
                    + "' must have at most " + MAX_METADATA + " characters, but has " + size);
        }
        if (options.healthCheck() instanceof HttpHealthCheck check) {
            URI unused = check.target(instance);
        }
        return instance;
    }

    // --- looking up -------------------------------------------------------------------------------------------------

    /**
     * Returns the live view of a service. The first call for a name subscribes and returns immediately. The view's first
     * lookup waits for it to load, and {@link ServiceView#whenCurrent()} is the asynchronous form of that wait. Later calls return the same view.
     *
     * @throws IllegalArgumentException if the name is empty
     * @throws ServiceClosedException if the registry or the service is closed
     */
    public ServiceView instances(String service) {
        ServiceView known = views.get(service);
        return known == null ? openView(service) : known;
    }

    /** Returns the current snapshot of each service by name; see {@link #instances(String)}. */
    public Map<String, ServiceSnapshot> instances(Collection<String> services) {
        FirstLoad.awaitAll(
                services.stream().map(each -> instances(each).firstLoad()).toList());
        Map<String, ServiceSnapshot> all = new LinkedHashMap<>();
        services.forEach(each -> all.put(each, instances(each).snapshot()));
        return all;
    }

    private ServiceView openView(String name) {
        Topic<StoredInstance> topic = topic(name);
        synchronized (views) {
            requireOpen("service '" + name + "' has no live view");
            return views.computeIfAbsent(
                    name,
                    same -> new ServiceView(runtime, name, runtime.service().map(topic)));
        }
    }

    /** Returns the open views by service name. */
    public Map<String, ServiceView> views() {
        return new TreeMap<>(views);
    }

    /** Returns the registrations of this registry that have not ended. */
    public Set<Registration> registrations() {
        return Set.copyOf(registrations);
    }

    /**
     * Reads the instances from the store without opening a view. Each page of 1,000 instances is linearizable. As in
     * views, an instance that cannot be decoded is skipped, logged and reported to {@link
     * io.distsync.SyncMetrics#undecodable}.
     *
     * @throws io.distsync.error.SyncException if the store does not reply
     */
    public ServiceSnapshot fetch(String service) {
        return await(fetchAsync(service), () -> {}, "the lookup of service '" + service + "'");
    }

    /** Performs {@link #fetch} asynchronously. The future completes on a callback thread. */
    public CompletableFuture<ServiceSnapshot> fetchAsync(String name) {
        Topic<StoredInstance> topic = topic(name);
        requireOpen("service '" + name + "' was not read");
        SyncMap<StoredInstance> map = runtime.service().map(topic);
        CompletableFuture<ServiceSnapshot> fetched = new CompletableFuture<>();
        var unused = RecipeMap.of(map).readDecodable().whenComplete((stored, failure) -> {
            map.close();
            runtime.callbacks().execute(() -> {
                if (failure == null) {
                    fetched.complete(snapshot(name, stored));
                } else {
                    fetched.completeExceptionally(failure);
                }
            });
        });
        return fetched;
    }

    private static ServiceSnapshot snapshot(String service, MapPage<StoredInstance> stored) {
        Map<String, StoredInstance> marks = stored.entries().stream()
                .filter(entry -> OutOfServiceMark.isKey(entry.key()))
                .collect(Collectors.toMap(MapEntry::key, MapEntry::value));
        List<ServiceInstance> instances = stored.entries().stream()
                .filter(entry -> !marks.containsKey(entry.key()))
                .map(entry -> OutOfServiceMark.apply(marks, entry.value()))
                .toList();
        return ServiceSnapshot.of(service, stored.head(), instances);
    }

    /**
     * Reads the names of the services that have instances, in ascending order. On Redis, the call scans the keys of the database.
     *
     * @throws io.distsync.error.RejectedException if the backend cannot list its topics
     */
    public List<String> fetchServices() {
        requireOpen("the services were not read");
        NamedTopics<StoredInstance> topics = topics();
        Set<String> services = new TreeSet<>();
        String cursor = null;
        do {
            TopicListing page = topics.store().listTopics(TopicFilter.prefix(runtime.prefix()), cursor, 100);
            topics
                    .read(page.topics().stream()
                            .map(topic -> topic.substring(runtime.prefix().length()))
                            .toList())
                    .stream()
                    .flatMap(topic -> topic.items().stream())
                    .filter(item -> !OutOfServiceMark.isKey(item.key()))
                    .flatMap(item -> Stream.ofNullable(item.value()))
                    .forEach(stored -> services.add(stored.instance().service()));
            cursor = page.next();
        } while (cursor != null);
        return List.copyOf(services);
    }

    /** Returns the options for registrations that pass none. */
    public RegistrationOptions defaults() {
        return defaults;
    }

    private NamedTopics<StoredInstance> topics() {
        return new NamedTopics<>(runtime.service(), runtime.prefix(), StoredInstance.class, SyncRegistry::topicNamed);
    }

    private Topic<StoredInstance> topic(String name) {
        return topicNamed(TopicName.of(runtime.prefix(), name));
    }

    private static Topic<StoredInstance> topicNamed(String topicName) {
        return Topic.of(topicName, StoredInstance.class);
    }

    /**
     * Returns the kind {@code instances} for a {@link io.distsync.admin.SyncAdmin}. It lists the services of the whole cluster that
     * have this prefix, and offers to take an instance out of service. Views then show it as {@link InstanceStatus#DRAINING} instead
     * of {@link InstanceStatus#UP}, until an operator puts it back or a new registration replaces it. Performs no I/O.
     */
    public ResourceKind inventory() {
        return new InstanceInventory(topics());
    }

    // --- closing ----------------------------------------------------------------------------------------------------

    /**
     * Deregisters all instances of this registry. Waits at most five seconds for the store, and then at most the
     * {@linkplain SyncService#shutdownGrace() shutdown grace} for the running listeners of the views. Views keep their
     * last list and become stale. This method is idempotent.
     */
    @Override
    public void close() {
        synchronized (views) {
            if (closed) {
                return;
            }
            closed = true;
        }
        CloseAwaiter.await(CloseAwaiter.all(registrations.stream().map(Registration::closeAsync)));
        runtime.keeper().close(); // An instance that could not be deleted must expire, even while a listener blocks.
        runtime.awaitCallbacks(CloseAwaiter.all(views.values().stream().map(ServiceView::close)));
        runtime.close();
    }

    private void requireOpen(String description) {
        if (closed) {
            throw closedException(description);
        }
    }

    // --- for registrations and views --------------------------------------------------------------------------------

    static ServiceClosedException closedException(String description) {
        return new ServiceClosedException("the registry is closed; " + Text.printable(description));
    }

    /** Waits for the result. The timeout of the service bounds the wait. */
    static <T> T await(CompletableFuture<T> future, Runnable onInterrupt, String description) {
        try {
            return future.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            onInterrupt.run();
            throw new OutcomeUnknownException("interrupted while waiting for " + Text.printable(description), e);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            throw cause instanceof RuntimeException failure
                    ? failure
                    : new NotAppliedException("failed to complete " + Text.printable(description), cause);
        }
    }

    /** A builder for {@link SyncRegistry}. */
    public static final class Builder extends RecipeBuilder<Builder> {

        private RegistrationOptions defaults = RegistrationOptions.defaults();

        private Builder(SyncService service) {
            super(RecipeRuntime.builder(service, "registry")
                    .prefix(OWNER.prefix())
                    .onSlowCallback(ListenerLog::outlastedClose));
        }

        /** Sets the prefix of the topic names. The default is {@code registry:}. */
        public Builder prefix(String value) {
            runtime.prefix(value);
            return this;
        }

        /** Sets the options for instances that register without options. */
        public Builder defaults(RegistrationOptions value) {
            defaults = Objects.requireNonNull(value, "defaults");
            return this;
        }

        /** Creates the registry, which the caller closes before the service. Does not access the store. */
        public SyncRegistry build() {
            return new SyncRegistry(runtime.build(), this);
        }
    }
}
