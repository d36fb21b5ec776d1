package io.distsync.internal.read;

import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Entry;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.version.Version;
import java.util.List;

/** Presents the subscription to one key as that of a single state, so that a handle on an entry behaves like any other. */
record EntryFeed(ChangeListener replica) implements ChangeListener {

    static Change asState(Change change) {
        return new Change(
                change.version(),
                change.previousLink(),
                "",
                change.previous(),
                change.payload(),
                change.cause(),
                change.request(),
                change.index(),
                change.count(),
                change.headers());
    }

    @Override
    public void onSnapshot(Page page) {
        List<Entry> state = page.entries().stream()
                .map(entry -> new Entry("", entry.payload(), entry.version(), entry.leaseId()))
                .toList();
        replica.onSnapshot(new Page(page.head(), state, page.more()));
    }

    @Override
    public void onChanges(List<Change> changes) {
        replica.onChanges(changes.stream().map(EntryFeed::asState).toList());
    }

    @Override
    public void onReset(Version from, Version to) {
        replica.onReset(from, to);
    }

    @Override
    public void onState(FeedState state) {
        replica.onState(state);
    }
}
