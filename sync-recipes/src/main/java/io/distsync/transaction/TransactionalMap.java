package io.distsync.transaction;

import io.distsync.CasResult;
import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.LeaseOptions;
import io.distsync.MapPage;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.backend.Selection;
import io.distsync.version.Version;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The entries of a topic inside a {@link SyncTransaction}. Each method behaves like the method of {@link SyncMap} with the same
 * name. A write locks the whole topic until the transaction ends.
 *
 * <p>An entry may have a {@linkplain LeaseOptions#ttl time to live}, which starts with the write and not with the commit. A
 * write that grants a {@linkplain LeaseOptions#lease renewable lease}, or changes an entry that has one, throws {@link
 * io.distsync.error.RejectedException}. Applications do not implement this interface, so it may gain methods.
 *
 * @param <V> the type of the values
 */
public interface TransactionalMap<V> {

    /** Reads the entry. */
    Optional<Versioned<V>> get(String key);

    /** Reads entries at a single point in time. */
    MapPage<V> read(Selection selection);

    /** Replaces the value with the result of a function. The entry keeps its time to live. */
    default Versioned<V> update(String key, UnaryOperator<V> update) {
        return update(key, update, LeaseOptions.keep());
    }

    /** Replaces the value with the result of a function, and applies the lease options. */
    Versioned<V> update(String key, UnaryOperator<V> update, LeaseOptions lease);

    /** Lets a function change, add and remove the named entries together. An entry that stays keeps its time to live. */
    default Map<String, V> updateAll(Collection<String> keys, Consumer<Map<String, V>> function) {
        return updateAll(keys, function, LeaseOptions.keep());
    }

    /** Updates the named entries together, and applies the lease options to each entry that the function puts or changes. */
    Map<String, V> updateAll(Collection<String> keys, Consumer<Map<String, V>> function, LeaseOptions lease);

    /** Writes the entry unconditionally, without a time to live. */
    default Versioned<V> put(String key, V value) {
        return put(key, value, LeaseOptions.none());
    }

    /** Writes the entry unconditionally, and applies the lease options. */
    Versioned<V> put(String key, V value, LeaseOptions lease);

    /** Writes the entry if it has exactly this version. {@link Version#ABSENT} requires an absent entry. */
    CasResult<V> compareAndSet(String key, Version expected, V value);

    /** Creates the entry unless it exists. */
    default CasResult<V> putIfAbsent(String key, V value) {
        return compareAndSet(key, Version.ABSENT, value);
    }

    /** Creates the entry with the lease options, unless it exists. */
    CasResult<V> putIfAbsent(String key, V value, LeaseOptions lease);

    /** Removes the entry and returns whether it existed. */
    boolean remove(String key);

    /** Applies checks and mutations to several entries atomically. A conflict leaves the transaction usable. */
    CommitOutcome<V> commit(Consumer<CommitBuilder<V>> commit);
}
