package io.distsync.backend.local;

import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.History;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.support.Follower;
import io.distsync.backend.support.SubscriberIndex;
import io.distsync.backend.support.TopicStore;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One topic of the local backend: its store, its followers and its lock. */
final class LocalTopic implements Consumer<List<Change>> {

    /*
     * Threads. The backend holds the monitor of this object around each call. Followers receive changes under that
     * monitor, so they see commits in order and before the commit is acknowledged. Followers never block and never
     * acquire the monitor of another topic.
     *
     * The clock is read only if the topic depends on time, because reading it costs up to a third of a commit.
     */

    private final TimeSource time;
    private final TopicStore store;
    private @Nullable SubscriberIndex subscribers;
    private boolean dropped;
    private boolean registeredForSweeps;

    LocalTopic(String name, long epoch, Version horizon, TimeSource time) {
        this.time = time;
        this.store = new TopicStore(name, epoch, horizon, this);
    }

    /** Returns whether the topic was dropped. The caller must then look it up again. */
    boolean isDropped() {
        return dropped;
    }

    CommitResult commit(Commit commit) {
        return store.commit(commit, isTimed(commit) ? time.epochMillis() : 0);
    }

    Page read(Selection selection) {
        return store.read(selection, now());
    }

    History history(Version after, int limit) {
        return store.history(after, limit);
    }

    boolean keepAlive(String key, String leaseId) {
        return store.keepAlive(key, leaseId, time.epochMillis());
    }

    Version head() {
        return store.head();
    }

    void add(Follower follower, Scope scope) {
        SubscriberIndex present = subscribers == null ? new SubscriberIndex() : subscribers;
        present.add(follower, scope);
        subscribers = present;
    }

    void remove(Follower follower, Scope scope) {
        if (subscribers != null) {
            subscribers.remove(follower, scope);
        }
    }

    private boolean hasSubscribers() {
        return subscribers != null && !subscribers.isEmpty();
    }

    /** Marks the topic as dropped if it has no commits and no subscribers. Returns whether it is dropped. */
    boolean dropIfUnused() {
        dropped |= !hasSubscribers() && store.isUnused();
        return dropped;
    }

    /** Expires a bounded number of entries. Returns whether more entries are due. */
    boolean sweep() {
        long now = time.epochMillis();
        store.sweep(now, TopicStore.MAX_SWEEP);
        return store.nextDueMillis() <= now;
    }

    void clear() {
        store.clear(now());
    }

    /** Marks the topic as dropped if it is idle and has no subscribers. Returns whether it is dropped. */
    boolean dropIfIdle() {
        dropped |= !hasSubscribers() && store.isIdle(time.epochMillis());
        return dropped;
    }

    /** Returns whether the topic needs sweeps. */
    boolean dependsOnTime() {
        return store.nextDueMillis() != Long.MAX_VALUE || store.isTimed();
    }

    /** Records whether the topic is registered for sweeps. Returns true if it was not registered before. */
    boolean setRegisteredForSweeps(boolean now) {
        boolean before = registeredForSweeps;
        registeredForSweeps = now;
        return !before;
    }

    /** Receives each commit from the store. */
    @Override
    public void accept(List<Change> changes) {
        if (subscribers != null) {
            subscribers.deliver(changes);
        }
    }

    private long now() {
        return dependsOnTime() ? time.epochMillis() : 0;
    }

    private boolean isTimed(Commit commit) {
        if (commit.options().isTimed() || dependsOnTime()) {
            return true;
        }
        List<Mutation> mutations = commit.mutations();
        for (int i = 0; i < mutations.size(); i++) {
            if (mutations.get(i).lease() instanceof LeaseRule.Set) {
                return true;
            }
        }
        return false;
    }
}
