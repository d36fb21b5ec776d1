package io.distsync.benchmarks.map;

import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.internal.backend.feed.MergingListener;
import io.distsync.version.Version;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts how often replicas receive the first page of a map. A map listener could tell too, but would add to the time and the heap. */
final class PassCounter extends ForwardingSyncBackend {

    private final AtomicInteger passes = new AtomicInteger();

    PassCounter(SyncBackend backend) {
        super(backend);
    }

    int passes() {
        return passes.get();
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        Checks.require("the wrapper is the same kind of listener as the replica", listener instanceof MergingListener);
        return super.follow(topic, after, scope, new MergingListener() {
            @Override
            public void onSnapshot(Page page) {
                if (!page.entries().isEmpty() && page.entries().get(0).key().equals(Entries.key(0))) {
                    passes.incrementAndGet();
                }
                listener.onSnapshot(page);
            }

            @Override
            public void onChanges(List<Change> changes) {
                listener.onChanges(changes);
            }

            @Override
            public void onReset(Version from, Version to) {
                listener.onReset(from, to);
            }

            @Override
            public void onState(FeedState state) {
                listener.onState(state);
            }
        });
    }
}
