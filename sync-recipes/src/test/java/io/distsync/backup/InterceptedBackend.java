package io.distsync.backup;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.FenceListing;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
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
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes each request to an interceptor, which may change the store first, fail the request or lose its reply. */
class InterceptedBackend extends ForwardingSyncBackend implements StoreAdmin {

    interface Interceptor {
        CompletionStage<?> intercept(String operation, String topic, Supplier<CompletionStage<?>> request);
    }

    private final StoreAdmin admin;
    private final Interceptor interceptor;

    InterceptedBackend(SyncBackend backend, Interceptor interceptor) {
        super(backend);
        this.admin = backend.admin().orElseThrow();
        this.interceptor = interceptor;
    }

    /** Runs an action before each request with this operation and topic, and passes it the number of earlier ones. */
    static InterceptedBackend before(SyncBackend backend, String operation, String topic, IntConsumer action) {
        AtomicInteger count = new AtomicInteger();
        return new InterceptedBackend(backend, (name, target, request) -> {
            if (name.equals(operation) && target.equals(topic)) {
                action.accept(count.getAndIncrement());
            }
            return request.get();
        });
    }

    @SuppressWarnings("unchecked") // An interceptor returns the reply to its request, or a failure.
    private <R> CompletionStage<R> call(String operation, String topic, Supplier<CompletionStage<R>> request) {
        return (CompletionStage<R>) interceptor.intercept(operation, topic, request::get);
    }

    @Override
    public Optional<StoreAdmin> admin() {
        return Optional.of(this);
    }

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        return call("commit", commit.topic(), () -> super.commit(commit));
    }

    @Override
    public CompletionStage<History> history(String topic, Version after, int limit) {
        return call("history", topic, () -> super.history(topic, after, limit));
    }

    @Override
    public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
        return call("keepAlive", "", () -> super.keepAlive(leases));
    }

    @Override
    public CompletionStage<TopicListing> listTopics(TopicFilter filter, @Nullable String cursor, int limit) {
        return call("listTopics", filter.prefix(), () -> admin.listTopics(filter, cursor, limit));
    }

    @Override
    public CompletionStage<Optional<TopicDetails>> describe(String topic) {
        return call("describe", topic, () -> admin.describe(topic));
    }

    @Override
    public CompletionStage<Page> peek(String topic, Selection selection, int maxBytes) {
        return call("peek", topic, () -> admin.peek(topic, selection, maxBytes));
    }

    @Override
    public CompletionStage<TimedPage> peekTimed(String topic, Selection selection, int maxBytes) {
        return call("peek", topic, () -> admin.peekTimed(topic, selection, maxBytes));
    }

    @Override
    public CompletionStage<FenceListing> listFences(String topic, @Nullable String cursor, int limit) {
        return call("listFences", topic, () -> admin.listFences(topic, cursor, limit));
    }

    @Override
    public CompletionStage<Boolean> load(TopicPart part) {
        return call("load", part.topic(), () -> admin.load(part));
    }

    @Override
    public CompletionStage<Void> raiseEpoch(long minimum) {
        return call("raiseEpoch", "", () -> admin.raiseEpoch(minimum));
    }
}
