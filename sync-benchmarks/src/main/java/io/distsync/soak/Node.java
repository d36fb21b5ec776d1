package io.distsync.soak;

import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.counter.LeasedCounter;
import io.distsync.counter.SyncCounters;
import io.distsync.election.Candidacy;
import io.distsync.election.CandidateOptions;
import io.distsync.election.ElectionView;
import io.distsync.election.SyncElections;
import io.distsync.error.SyncException;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.Registration;
import io.distsync.registry.RegistrationOptions;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.ServiceView;
import io.distsync.registry.SyncRegistry;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.soak.Names.Count;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** A service with all recipes, its connection to the store, and its workers. */
final class Node implements AutoCloseable {

    /*
     * Threads. Each worker has its own thread. One thread at a time opens or closes the node and starts or stops its
     * workers. Other threads read its views.
     */

    static final Duration LEASE = Duration.ofSeconds(4);

    private static final Duration GRACE = Duration.ofSeconds(3);
    private static final long JOIN_MILLIS = 90_000;

    private final RunContext context;
    private final String name;
    private final Random random;
    private final boolean first;
    private final SyncBackend backend;
    private final SyncService service;
    private final SyncLocks locks;
    private final SyncSemaphores semaphores;
    private final SyncCounters counters;
    private final LeasedCounter leasedCounter;
    private final SyncElections elections;
    private final SyncRegistry registry;
    private final SyncMap<Long> balances;
    private final SyncMap<Long> entries;
    private final SyncMap<String> sessions;
    private final SyncMap<String> line;
    private final SyncMap<String> texts;
    private final MapReplica<Long> replica;
    private final Map<String, DistributedSync<?>> handles = new LinkedHashMap<>();
    private final List<Candidacy> candidacies = new ArrayList<>();
    private final List<ElectionView> observed = new ArrayList<>();
    private final Registration registration;
    private final ServiceView instances;
    private final ShardRecipe shards;
    private final JobRecipe jobs;
    private final EventRecipe events;
    private final BasketRecipe basket;
    private final LargeMapRecipe largeMap;
    private final List<Recipe> recipes;
    private final List<Worker> workers = new CopyOnWriteArrayList<>();
    private volatile boolean leaving;

    Node(
            RunContext context,
            String name,
            boolean first,
            SyncBackend backend,
            @Nullable DataSource database,
            long seed) {
        this.context = context;
        this.name = name;
        random = new Random(seed);
        this.first = first;
        this.backend = backend;
        service = SyncService.builder(new CountedTurns(backend, context.observations()))
                .name(name)
                .timeout(Duration.ofSeconds(3))
                .shutdownGrace(GRACE)
                .defaultRetention(Names.RETENTION)
                .build();
        locks = SyncLocks.builder(service)
                .owner(name)
                .defaults(LockOptions.defaults().withLease(LEASE))
                .build();
        semaphores = SyncSemaphores.builder(service).owner(name).lease(LEASE).build();
        counters = SyncCounters.builder(service).lease(LEASE).build();
        leasedCounter = counters.leased(Names.LEASED_COUNTER);
        elections = SyncElections.builder(service)
                .owner(name)
                .defaults(CandidateOptions.defaults().withLease(LEASE))
                .build();
        registry = SyncRegistry.builder(service)
                .defaults(RegistrationOptions.defaults().withLease(LEASE))
                .build();
        balances = service.map(Names.BALANCES);
        entries = service.map(Names.ENTRIES);
        sessions = service.map(Names.SESSIONS);
        line = service.map(Names.LINE);
        texts = service.map(Names.TEXTS);
        replica = balances.replica();
        replica.onChange(new BalanceVerifier(context, name + ", replica"));
        follow();
        for (int i = 0; i < Names.ELECTIONS; i++) {
            String election = Names.election(i);
            candidacies.add(elections.join(election, new TermRecorder(context, election)));
            observed.add(elections.observe(election));
        }
        instances = registry.instances(Names.SERVICE);
        instances.onChange((before, after) -> context.observations().add("changes of instances"));
        registration = registry.register(
                ServiceInstance.of(Names.SERVICE, "127.0.0.1", 0).withId(name));
        shards = new ShardRecipe(context, this);
        jobs = new JobRecipe(context, this, shards.group());
        events = new EventRecipe(context, this, elections, database);
        basket = new BasketRecipe(context, this);
        largeMap = new LargeMapRecipe(context, this);
        recipes = List.of(
                jobs,
                shards,
                events,
                basket,
                largeMap,
                new ExpiryRecipe(context, this),
                new CacheRecipe(context, this),
                new ConfigRecipe(context, this));
    }

    /** Subscribes to the hot state, the conflated state and a random subset of the other states. */
    private void follow() {
        follow(Names.HOT, Count::value);
        follow(Names.CONFLATED, null);
        for (int i = 0; i < Names.MANY; i++) {
            if (random.nextInt(3) == 0) {
                follow(Names.many(i), Count::value);
            }
        }
        for (int i = 0; i < Names.REGISTERS; i++) {
            if (random.nextInt(3) == 0) {
                follow(Names.register(i), null);
            }
        }
    }

    private <T> void follow(Topic<T> topic, @Nullable ToLongFunction<T> count) {
        DistributedSync<T> handle = service.sync(topic);
        for (Delivery delivery : Delivery.values()) {
            handle.onChange(delivery, new StateVerifier<>(context, name + ", " + topic.name(), delivery, count));
        }
        handles.put(topic.name(), handle);
    }

    // --- work -------------------------------------------------------------------------------------------------------

    void startWork() {
        for (int i = 0; i < context.plan().workers(); i++) {
            Worker worker = new Worker(context, this, name + "-" + i, new Random(random.nextLong()));
            workers.add(worker);
            worker.start();
        }
    }

    /** Waits until the workers have finished their current action and closed their resources. */
    void stopWork() throws InterruptedException {
        workers.forEach(Worker::stop);
        for (Worker worker : workers) {
            if (!worker.join(JOIN_MILLIS)) {
                context.violations().report("worker " + worker + " did not stop:" + worker.stack());
            }
        }
        workers.clear();
    }

    /** Describes the workers whose current action has exceeded the given time. */
    List<String> stuck(Duration longest) {
        return workers.stream()
                .filter(worker -> worker.busyFor().compareTo(longest) > 0)
                .map(worker -> worker + " has been busy for " + worker.busyFor() + worker.stack())
                .toList();
    }

    // --- checks -----------------------------------------------------------------------------------------------------

    /** Waits until a condition holds for this node, or until the node stops. */
    void eventually(String what, BooleanSupplier condition) {
        context.eventually(name + " " + what, () -> leaving || condition.getAsBoolean());
    }

    /** Verifies that a counter, as this node reads it from the store, agrees with the results of its increments. */
    void checkCount(String counter, LongSupplier stored) {
        eventually("reads " + counter, () -> {
            String violation = context.sum(counter).check(stored);
            if (violation != null) {
                context.violations().report(violation);
            }
            return true;
        });
    }

    /** Reads the inventory of the store. */
    Map<String, TopicDetails> storedTopics() {
        StoreAdmin admin = backend().admin().orElseThrow();
        Map<String, TopicDetails> topics = new TreeMap<>();
        String cursor = null;
        do {
            TopicListing page = await(admin.listTopics(TopicFilter.ALL, cursor, 100));
            page.topics().forEach(topic -> await(admin.describe(topic)).ifPresent(found -> topics.put(topic, found)));
            cursor = page.next();
        } while (cursor != null);
        return topics;
    }

    private static <T> T await(CompletionStage<T> reply) {
        try {
            return reply.toCompletableFuture().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof SyncException failure ? failure : e;
        }
    }

    // --- shutdown ---------------------------------------------------------------------------------------------------

    /** Closes the backend in the middle of the work. The node can release nothing, so its leases have to expire. */
    void crash() throws InterruptedException {
        leaving = true;
        workers.forEach(Worker::stop);
        backend.close();
        stopWork();
        close();
    }

    /** Closes each recipe before its dependencies. */
    void closeRecipes() {
        leaving = true;
        recipes.forEach(Recipe::close);
        registry.close();
        elections.close();
        counters.close();
        semaphores.close();
        locks.close();
    }

    @Override
    public void close() {
        closeRecipes();
        service.close();
        backend.close();
    }

    // --- accessors --------------------------------------------------------------------------------------------------

    boolean isFirst() {
        return first;
    }

    SyncBackend backend() {
        return backend;
    }

    List<Recipe> recipes() {
        return recipes;
    }

    ShardRecipe shards() {
        return shards;
    }

    JobRecipe jobs() {
        return jobs;
    }

    EventRecipe events() {
        return events;
    }

    BasketRecipe basket() {
        return basket;
    }

    LargeMapRecipe largeMap() {
        return largeMap;
    }

    SyncService service() {
        return service;
    }

    SyncLocks locks() {
        return locks;
    }

    SyncSemaphores semaphores() {
        return semaphores;
    }

    SyncCounters counters() {
        return counters;
    }

    LeasedCounter leasedCounter() {
        return leasedCounter;
    }

    SyncRegistry registry() {
        return registry;
    }

    SyncMap<Long> balances() {
        return balances;
    }

    SyncMap<Long> entries() {
        return entries;
    }

    SyncMap<String> sessions() {
        return sessions;
    }

    SyncMap<String> line() {
        return line;
    }

    SyncMap<String> texts() {
        return texts;
    }

    MapReplica<Long> replica() {
        return replica;
    }

    /** Returns the open handles by topic name. */
    Map<String, DistributedSync<?>> handles() {
        return handles;
    }

    List<Candidacy> candidacies() {
        return candidacies;
    }

    List<ElectionView> observed() {
        return observed;
    }

    Registration registration() {
        return registration;
    }

    ServiceView instances() {
        return instances;
    }

    @Override
    public String toString() {
        return name;
    }
}
