package io.distsync.election;

import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.FeedState;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.version.Version;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Counts commits, and can reject them, lose their replies or drop changes. */
final class UnreliableBackend extends ForwardingSyncBackend {

    private final AtomicInteger commits = new AtomicInteger();
    private volatile @Nullable Predicate<Commit> losing;
    private volatile @Nullable RequestId lost;
    private volatile boolean rejecting;
    private volatile boolean silent;

    UnreliableBackend(SyncBackend backend) {
        super(backend);
    }

    /** Loses the replies to the first matching commit and to all its retries. */
    void loseReplyTo(Predicate<Commit> which) {
        losing = which;
    }

    void reject(boolean whether) {
        rejecting = whether;
    }

    void silence() {
        silent = true;
    }

    int commits() {
        return commits.get();
    }

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        commits.incrementAndGet();
        if (rejecting) {
            return CompletableFuture.failedFuture(new RejectedException("rejected"));
        }
        CompletionStage<CommitResult> result = super.commit(commit);
        Predicate<Commit> which = losing;
        if (which != null && which.test(commit)) {
            losing = null;
            lost = commit.request();
        }
        if (!commit.request().equals(lost)) {
            return result;
        }
        return result.thenCompose(
                committed -> CompletableFuture.failedFuture(new OutcomeUnknownException("the reply was lost")));
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        return super.follow(topic, after, scope, unlessSilent(listener));
    }

    private ChangeListener unlessSilent(ChangeListener listener) {
        return new ChangeListener() {
            @Override
            public void onSnapshot(Page page) {
                unlessSilent(() -> listener.onSnapshot(page));
            }

            @Override
            public void onChanges(List<Change> changes) {
                unlessSilent(() -> listener.onChanges(changes));
            }

            @Override
            public void onReset(Version from, Version to) {
                unlessSilent(() -> listener.onReset(from, to));
            }

            @Override
            public void onState(FeedState state) {
                unlessSilent(() -> listener.onState(state));
            }
        };
    }

    private void unlessSilent(Runnable delivery) {
        if (!silent) {
            delivery.run();
        }
    }
}
