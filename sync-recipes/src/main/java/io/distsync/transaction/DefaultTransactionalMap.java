package io.distsync.transaction;

import io.distsync.CasResult;
import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.LeaseOptions;
import io.distsync.MapPage;
import io.distsync.Versioned;
import io.distsync.backend.Selection;
import io.distsync.internal.service.RecipeMap;
import io.distsync.transaction.JoinedCalls.Access;
import io.distsync.version.Version;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Runs the ordinary calls of a map through {@link JoinedCalls}. */
record DefaultTransactionalMap<V>(RecipeMap<V> map, JoinedCalls calls) implements TransactionalMap<V> {

    @Override
    public Optional<Versioned<V>> get(String key) {
        return calls.call(map, Access.READ, joined -> joined.get(key));
    }

    @Override
    public MapPage<V> read(Selection selection) {
        return calls.call(map, Access.READ, joined -> joined.read(selection));
    }

    @Override
    public Versioned<V> update(String key, UnaryOperator<V> update, LeaseOptions lease) {
        return calls.call(map, Access.WRITE, joined -> joined.update(key, update, lease));
    }

    @Override
    public Map<String, V> updateAll(Collection<String> keys, Consumer<Map<String, V>> function, LeaseOptions lease) {
        return calls.call(map, Access.WRITE, joined -> joined.updateAll(keys, function, lease));
    }

    @Override
    public Versioned<V> put(String key, V value, LeaseOptions lease) {
        return calls.call(map, Access.WRITE, joined -> joined.put(key, value, lease));
    }

    @Override
    public CasResult<V> compareAndSet(String key, Version expected, V value) {
        return calls.call(map, Access.WRITE, joined -> joined.compareAndSet(key, expected, value));
    }

    @Override
    public CasResult<V> putIfAbsent(String key, V value, LeaseOptions lease) {
        return calls.call(map, Access.WRITE, joined -> joined.putIfAbsent(key, value, lease));
    }

    @Override
    public boolean remove(String key) {
        return calls.call(map, Access.WRITE, joined -> joined.remove(key));
    }

    @Override
    public CommitOutcome<V> commit(Consumer<CommitBuilder<V>> commit) {
        return calls.call(map, Access.WRITE, joined -> joined.commit(commit));
    }
}
