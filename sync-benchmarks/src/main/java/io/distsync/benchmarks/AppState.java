package io.distsync.benchmarks;

import io.distsync.SyncTopic;

/** The immutable state that every benchmark updates. */
@SyncTopic("app_state")
public record AppState(long counter, String note) {

    public AppState() {
        this(0, "");
    }

    /** Returns a copy with the counter increased by one. */
    public AppState incremented() {
        return new AppState(counter + 1, note);
    }

    /** Returns a copy with the counter increased by one and the given note. */
    AppState incremented(String newNote) {
        return new AppState(counter + 1, newNote);
    }
}
