package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.BOUND;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Versioned;
import io.distsync.counter.LeasedCounter;
import io.distsync.counter.SyncCounters;
import io.distsync.election.Candidacy;
import io.distsync.election.CandidateOptions;
import io.distsync.election.ElectionView;
import io.distsync.election.Leader;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import io.distsync.lease.FencingToken;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.Registration;
import io.distsync.registry.RegistrationOptions;
import io.distsync.registry.RegistrationStatus;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.semaphore.Permit;
import io.distsync.semaphore.SyncSemaphores;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Executes the commands for locks, semaphores, counters, elections and the registry. */
final class RecipeNode implements RecipeCommands {

    private static final int PERMITS = 3;

    private final SyncService service;
    private final String owner;
    private final SyncLocks locks;
    private final SyncCounters counters;
    private final SyncElections elections;
    private final SyncRegistry registry;
    private final Map<String, CompletableFuture<Optional<LockGrant>>> grants = new HashMap<>();
    private final Map<String, CompletableFuture<Optional<Permit>>> permits = new HashMap<>();
    private final Map<String, Candidacy> candidacies = new HashMap<>();
    private final Map<String, ElectionView> observed = new HashMap<>();
    private final Map<String, Registration> registrations = new HashMap<>();

    RecipeNode(String owner, SyncService service) {
        this.owner = owner;
        this.service = service;
        locks = SyncLocks.builder(service).owner(owner).build();
        counters = SyncCounters.using(service);
        elections = SyncElections.builder(service).owner(owner).build();
        registry = SyncRegistry.using(service);
    }

    // --- locks ------------------------------------------------------------------------------------------------------

    @Override
    public void lock(String name, Duration lease) {
        grants.put(name, locks.tryLockAsync(name, BOUND, LockOptions.defaults().withLease(lease)));
    }

    @Override
    public void lockShared(String name, Duration lease) {
        grants.put(
                name,
                locks.tryLockAsync(
                        name, BOUND, LockOptions.defaults().withLease(lease).shared()));
    }

    @Override
    public @Nullable FencingToken lockToken(String name) {
        return grants.get(name)
                .getNow(Optional.empty())
                .filter(LockGrant::isValid)
                .map(LockGrant::token)
                .orElse(null);
    }

    @Override
    public void unlock(String name) {
        grants.remove(name).join().orElseThrow().close();
    }

    @Override
    public boolean writeFenced(String map, String lock, FencingToken token) {
        return service.map(TopicNode.numbers(map))
                .commit(commit -> commit.fence(lock, token.version()).add("total", 1))
                .isCommitted();
    }

    @Override
    public void incrementLocked(String map, String lock, int times) {
        SyncMap<Long> guarded = service.map(TopicNode.numbers(map));
        for (int i = 0; i < times; i++) {
            try (LockGrant grant = locks.tryLock(lock, BOUND).orElseThrow()) {
                long value = guarded.get("").map(Versioned::value).orElse(0L);
                boolean accepted = guarded.commit(commit ->
                                commit.fence(lock, grant.token().version()).put("", value + 1))
                        .isCommitted();
                if (!accepted) {
                    throw new IllegalStateException("the fence rejected the current holder's token " + grant.token());
                }
            }
        }
    }

    // --- semaphores -------------------------------------------------------------------------------------------------

    @Override
    public void acquire(String semaphore, int wanted, Duration lease) {
        permits.put(
                semaphore,
                SyncSemaphores.builder(service)
                        .owner(owner)
                        .lease(lease)
                        .build()
                        .semaphore(semaphore, PERMITS)
                        .tryAcquireAsync(wanted, BOUND));
    }

    @Override
    public boolean hasPermits(String semaphore) {
        return permits.get(semaphore)
                .getNow(Optional.empty())
                .filter(Permit::isValid)
                .isPresent();
    }

    @Override
    public void release(String semaphore) {
        permits.remove(semaphore).join().orElseThrow().close();
    }

    @Override
    public void resize(String semaphore, int count) {
        SyncSemaphores.using(service).semaphore(semaphore, PERMITS).resize(count);
    }

    @Override
    public int availablePermits(String semaphore) {
        return SyncSemaphores.using(service).semaphore(semaphore, PERMITS).availablePermits();
    }

    // --- counters ---------------------------------------------------------------------------------------------------

    @Override
    public long add(String counter, long delta) {
        return counters.counter(counter).add(delta);
    }

    @Override
    public void addLeased(String counter, String key, long delta, Duration lease) {
        LeasedCounter own = SyncCounters.builder(service).lease(lease).build().leased(counter);
        own.add(key, delta);
    }

    @Override
    public long leasedTotal(String counter, String key) {
        return counters.leased(counter).total(key);
    }

    // --- elections --------------------------------------------------------------------------------------------------

    @Override
    public void join(String election, int priority, Duration lease) {
        CandidateOptions options = CandidateOptions.defaults()
                .withLease(lease)
                .withPriority(priority)
                .withFailBack(Duration.ZERO);
        candidacies.put(election, elections.join(election, options, new LeadershipListener() {
            @Override
            public void elected(LeaderTerm term) {}

            @Override
            public void revoked(LeaderTerm term, RevocationReason reason) {}
        }));
    }

    @Override
    public @Nullable FencingToken term(String election) {
        return candidacies.get(election).term().map(LeaderTerm::token).orElse(null);
    }

    @Override
    public void resign(String election) {
        candidacies.get(election).resign();
    }

    @Override
    public @Nullable Leader leader(String election) {
        return observed.computeIfAbsent(election, elections::observe).leader().orElse(null);
    }

    // --- registry ---------------------------------------------------------------------------------------------------

    @Override
    public void register(ServiceInstance instance, Duration lease) {
        registrations.put(
                instance.id(),
                registry.register(instance, RegistrationOptions.defaults().withLease(lease)));
    }

    @Override
    public RegistrationStatus registration(String id) {
        return registrations.get(id).status();
    }

    @Override
    public void deregister(String id) {
        registrations.remove(id).close();
    }

    @Override
    public List<ServiceInstance> instances(String name) {
        return registry.instances(name).all();
    }
}
