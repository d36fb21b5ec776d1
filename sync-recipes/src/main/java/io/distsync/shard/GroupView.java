package io.distsync.shard;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.recipe.Callbacks;
import io.distsync.internal.service.RecipeMap;
import io.distsync.version.Version;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Keeps a {@link GroupState} current from the replica of the group's topic. It never writes. */
final class GroupView implements ShardView {

    /* Threads. The mailbox applies all changes. A snapshot replaces the state, so readers never see it half loaded. */

    private final Consumer<ShardView> onClosed;
    private final String name;
    private final SyncMap<StoredGroupEntry> map;
    private final MapReplica<StoredGroupEntry> replica;
    private final FirstLoad firstLoad;
    private final Mailbox mailbox = Mailbox.direct(Callbacks::logFailure);
    private volatile GroupState state = new GroupState();

    GroupView(String name, SyncMap<StoredGroupEntry> map, Consumer<ShardView> onClosed) {
        this.onClosed = onClosed;
        this.name = name;
        this.map = map;
        this.firstLoad = RecipeMap.of(map).newFirstLoad("shard group", name).delayingReadiness();
        this.replica = map.replica();
    }

    /** Subscribes until the view closes. The callback runs in the mailbox after each snapshot and each commit. */
    void start(Runnable onChange) {
        class Feed implements MapListener<StoredGroupEntry>, FirstLoad.NonBlockingListener {
            @Override
            public void onSnapshot(List<MapEntry<StoredGroupEntry>> entries, Version head) {
                mailbox.post(() -> {
                    state = GroupState.of(entries, head);
                    firstLoad.loaded();
                    onChange.run();
                });
            }

            @Override
            public void onChanges(List<MapChange<StoredGroupEntry>> changes) {
                mailbox.post(() -> {
                    changes.forEach(GroupView.this::apply);
                    onChange.run();
                });
            }
        }
        var unused = replica.onChange(new Feed());
    }

    private void apply(MapChange<StoredGroupEntry> change) {
        Versioned<StoredGroupEntry> entry = change.versioned();
        state.apply(change.key(), entry.present() ? entry.value() : null, entry.version());
    }

    String name() {
        return name;
    }

    SyncMap<StoredGroupEntry> map() {
        return map;
    }

    Mailbox mailbox() {
        return mailbox;
    }

    GroupState state() {
        return state;
    }

    @Override
    public Optional<ShardOwner> owner(String key) {
        Objects.requireNonNull(key, "key");
        firstLoad.await();
        return state.owner(key);
    }

    @Override
    public List<ShardOwner> owners() {
        firstLoad.await();
        GroupState known = state;
        return known.owners(known.assignment().count());
    }

    @Override
    public CompletableFuture<ShardView> whenLoaded() {
        return firstLoad.whenLoaded(this);
    }

    @Override
    public ShardStatus status() {
        return status(ShardStatus.Role.OBSERVER, 0);
    }

    ShardStatus status(ShardStatus.Role role, int owned) {
        GroupState known = state;
        int count = known.assignment().count();
        int unowned = count - known.owners(count).size();
        return new ShardStatus(name, role, count, known.members().size(), owned, unowned, replica.status());
    }

    /** Waits for a running delivery, so the mailbox must not call this method. */
    @Override
    public void close() {
        firstLoad.close();
        map.close();
        onClosed.accept(this);
    }
}
