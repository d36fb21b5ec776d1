package io.distsync.backup;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.FenceListing;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.StoreSnapshot;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TimedPage;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.backend.TopicPart;
import io.distsync.version.Version;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Shows the topics with one random prefix as a store of their own, so that a shared store appears empty. It is no
 * {@code ForwardingSyncBackend}, because a forwarded call would lack the prefix.
 */
final class Partition implements SyncBackend, StoreAdmin {

    private final String prefix = "backup." + UUID.randomUUID() + "/";
    private final SyncBackend backend;
    private final StoreAdmin admin;

    Partition(SyncBackend backend) {
        this.backend = backend;
        this.admin = backend.admin().orElseThrow();
    }

    @Override
    public CompletionStage<Page> read(String topic, Selection selection) {
        return backend.read(prefix + topic, selection);
    }

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        return backend.commit(new Commit(
                prefix + commit.topic(),
                commit.request(),
                commit.known(),
                commit.checks(),
                commit.mutations(),
                commit.selection(),
                commit.options(),
                commit.headers()));
    }

    @Override
    public CompletionStage<History> history(String topic, Version after, int limit) {
        return backend.history(prefix + topic, after, limit);
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        return backend.follow(prefix + topic, after, scope, listener);
    }

    @Override
    public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
        return backend.keepAlive(leases.stream()
                        .map(lease -> new Lease(prefix + lease.topic(), lease.key(), lease.id()))
                        .toList())
                .thenApply(gone -> gone.stream()
                        .map(lease -> new Lease(shown(lease.topic()), lease.key(), lease.id()))
                        .toList());
    }

    @Override
    public BackendInfo info() {
        return backend.info();
    }

    @Override
    public Optional<StoreAdmin> admin() {
        return Optional.of(this);
    }

    @Override
    public CompletionStage<TopicListing> listTopics(TopicFilter filter, @Nullable String cursor, int limit) {
        return admin.listTopics(new TopicFilter(prefix + filter.prefix(), filter.contains()), cursor, limit)
                .thenApply(page ->
                        new TopicListing(page.topics().stream().map(this::shown).toList(), page.next()));
    }

    @Override
    public CompletionStage<Optional<TopicDetails>> describe(String topic) {
        return admin.describe(prefix + topic);
    }

    @Override
    public CompletionStage<Page> peek(String topic, Selection selection, int maxBytes) {
        return admin.peek(prefix + topic, selection, maxBytes);
    }

    @Override
    public CompletionStage<TimedPage> peekTimed(String topic, Selection selection, int maxBytes) {
        return admin.peekTimed(prefix + topic, selection, maxBytes);
    }

    @Override
    public CompletionStage<FenceListing> listFences(String topic, @Nullable String cursor, int limit) {
        return admin.listFences(prefix + topic, cursor, limit);
    }

    @Override
    public CompletionStage<Boolean> load(TopicPart part) {
        return admin.load(new TopicPart(
                prefix + part.topic(),
                part.index(),
                part.last(),
                part.options(),
                part.position(),
                part.log(),
                part.entries(),
                part.removedKeys(),
                part.fences(),
                part.leaseMillis()));
    }

    @Override
    public CompletionStage<Void> raiseEpoch(long minimum) {
        return admin.raiseEpoch(minimum);
    }

    @Override
    public CompletionStage<Long> readEpochFloor() {
        return admin.readEpochFloor();
    }

    @Override
    public CompletionStage<Boolean> purge(String topic, Version head, long idleMillis) {
        return admin.purge(prefix + topic, head, idleMillis);
    }

    @Override
    public Optional<StoreSnapshot> openSnapshot() {
        return admin.openSnapshot().map(whole -> new StoreSnapshot() {
            @Override
            public TopicListing listTopics(TopicFilter filter, @Nullable String cursor, int limit) {
                TopicListing page =
                        whole.listTopics(new TopicFilter(prefix + filter.prefix(), filter.contains()), cursor, limit);
                return new TopicListing(
                        page.topics().stream().map(Partition.this::shown).toList(), page.next());
            }

            @Override
            public Optional<TopicDetails> describe(String topic) {
                return whole.describe(prefix + topic);
            }

            @Override
            public TimedPage entries(String topic, @Nullable String after, int maxBytes) {
                return whole.entries(prefix + topic, after, maxBytes);
            }

            @Override
            public FenceListing listFences(String topic, @Nullable String cursor, int limit) {
                return whole.listFences(prefix + topic, cursor, limit);
            }

            @Override
            public History history(String topic, Version after, int limit) {
                return whole.history(prefix + topic, after, limit);
            }

            @Override
            public void close() {
                whole.close();
            }
        });
    }

    private String shown(String topic) {
        return topic.substring(prefix.length());
    }

    /** Leaves the shared backend open, because its fixture closes it. */
    @Override
    public void close() {}
}
