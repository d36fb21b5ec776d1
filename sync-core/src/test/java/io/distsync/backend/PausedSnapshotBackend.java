package io.distsync.backend;

import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backend.support.Follower;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Pauses each snapshot after its first page, so that a test can write between two pages. */
public final class PausedSnapshotBackend extends ForwardingSyncBackend {

    /** A number of entries that needs more than one page. */
    public static final int ENTRIES = 300;

    private static final int PAGE_SIZE = 256;

    private final CompletableFuture<Void> resumed = new CompletableFuture<>();

    /** The local store reads the first page before {@code follow} returns. */
    public PausedSnapshotBackend(LocalSyncBackend store) {
        super(store);
    }

    /** Reads the remaining pages. */
    public void resume() {
        if (resumed.getNumberOfDependents() == 0) {
            throw new AssertionError("no snapshot waits for its second page");
        }
        resumed.complete(null);
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        Follower follower = new Follower(
                topic,
                after,
                scope,
                listener,
                selection -> readPage(topic, selection),
                (position, limit) -> history(topic, position, limit),
                new VirtualTime());
        Subscription feed = super.follow(topic, Version.ABSENT, Scope.entries(), new LiveFeed(follower));
        follower.connected();
        follower.start();
        return () -> {
            feed.close();
            follower.close();
        };
    }

    private CompletionStage<Page> readPage(String topic, Selection selection) {
        if (!(selection instanceof Selection.Range range)) {
            return read(topic, selection);
        }
        Selection page = new Selection.Range(range.prefix(), range.after(), PAGE_SIZE, range.order());
        return range.after() == null ? read(topic, page) : resumed.thenCompose(unused -> read(topic, page));
    }

    private record LiveFeed(Follower follower) implements ChangeListener {

        @Override
        public void onChanges(List<Change> changes) {
            follower.live(changes);
        }

        @Override
        public void onSnapshot(Page page) {}

        @Override
        public void onReset(Version from, Version to) {}

        @Override
        public void onState(FeedState state) {}
    }
}
