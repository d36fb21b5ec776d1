package io.distsync.benchmarks.state;

import io.distsync.SyncTopic;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * The immutable state that all contenders update. An absent state counts as the initial one.
 *
 * @param counter the number of updates
 * @param note a second field, so that the state is more than a number
 */
@SyncTopic("app_state")
public record AppState(long counter, String note) {

    /** Creates the initial state. */
    public AppState() {
        this(0, "");
    }

    /** Decodes a state. {@code null} and the empty string stand for the initial state. */
    public static AppState parse(@Nullable String json) {
        return json == null || json.isEmpty()
                ? new AppState()
                : JsonMapper.shared().readValue(json, AppState.class);
    }

    /** Returns a copy with the counter increased by one. */
    public AppState incremented() {
        return new AppState(counter + 1, note);
    }

    /** Encodes the state. */
    public String toJson() {
        return JsonMapper.shared().writeValueAsString(this);
    }
}
