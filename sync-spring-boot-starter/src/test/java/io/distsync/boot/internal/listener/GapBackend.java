package io.distsync.boot.internal.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.ChangeListener;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;

/** Replaces changes with a reset, as a store does after it has trimmed its log. */
final class GapBackend extends ForwardingSyncBackend {

    private record Feed(String topic, Scope scope, ChangeListener listener, Subscription subscription) {}

    private final List<Feed> feeds = new ArrayList<>();

    GapBackend() {
        super(LocalSyncBackend.create());
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        Subscription subscription = super.follow(topic, after, scope, listener);
        feeds.add(new Feed(topic, scope, listener, subscription));
        return subscription;
    }

    void hide(Runnable change) {
        assertThat(feeds).as("the methods of a topic share one subscription").hasSize(1);
        Feed feed = feeds.get(0);
        Version from = head(feed.topic());
        feed.subscription().close();
        change.run();
        feed.listener().onReset(from, head(feed.topic()));
        var unused = super.follow(feed.topic(), Version.ABSENT, feed.scope(), feed.listener());
    }

    private Version head(String topic) {
        return read(topic, Selection.none()).toCompletableFuture().join().head();
    }

    /** Returns an action that takes the subscription back to the present entries, as a store does that loses writes. */
    Runnable rewindToNow() {
        Feed feed = feeds.get(0);
        Page page = read(feed.topic(), Selection.first("", 100))
                .toCompletableFuture()
                .join();
        return () -> {
            feed.listener().onReset(head(feed.topic()), page.head());
            feed.listener().onSnapshot(page);
        };
    }
}
