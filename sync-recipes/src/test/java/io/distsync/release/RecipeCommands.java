package io.distsync.release;

import io.distsync.election.Leader;
import io.distsync.lease.FencingToken;
import io.distsync.registry.RegistrationStatus;
import io.distsync.registry.ServiceInstance;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commands for locks, semaphores, counters, elections and the registry. For each name, a node has at most one lock,
 * one set of permits, one candidacy and one registration.
 */
interface RecipeCommands {

    // --- locks ------------------------------------------------------------------------------------------------------

    /** Requests an exclusive lock and returns without waiting. */
    void lock(String name, Duration lease);

    /** Requests a shared lock and returns without waiting. */
    void lockShared(String name, Duration lease);

    /** Returns the fencing token, or null if this node does not hold the lock. */
    @Nullable
    FencingToken lockToken(String name);

    void unlock(String name);

    /** Makes a fenced write and returns whether the store accepted the token. */
    boolean writeFenced(String map, String lock, FencingToken token);

    /** Increments a state repeatedly without version checks. Only the lock and its fence protect each increment. */
    void incrementLocked(String map, String lock, int times);

    // --- semaphores -------------------------------------------------------------------------------------------------

    /** Requests permits and returns without waiting. A semaphore has three permits unless it was resized. */
    void acquire(String semaphore, int permits, Duration lease);

    boolean hasPermits(String semaphore);

    void release(String semaphore);

    void resize(String semaphore, int permits);

    int availablePermits(String semaphore);

    // --- counters ---------------------------------------------------------------------------------------------------

    /** Adds to a counter and returns the sum. */
    long add(String counter, long delta);

    /** Adds to the share of this node. */
    void addLeased(String counter, String key, long delta, Duration lease);

    /** Returns the sum of the shares of all nodes. */
    long leasedTotal(String counter, String key);

    // --- elections --------------------------------------------------------------------------------------------------

    /** Joins an election, and takes over from leaders of a lower priority. */
    void join(String election, int priority, Duration lease);

    /** Returns the fencing token of the term, or null if this node does not lead. */
    @Nullable
    FencingToken term(String election);

    void resign(String election);

    /** Returns the leader that an observer on this node sees, or null. */
    @Nullable
    Leader leader(String election);

    // --- registry ---------------------------------------------------------------------------------------------------

    void register(ServiceInstance instance, Duration lease);

    RegistrationStatus registration(String id);

    void deregister(String id);

    List<ServiceInstance> instances(String service);
}
