package io.distsync.internal.read;

import io.distsync.backend.Change;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.context.UndecodableValues;
import io.distsync.version.Version;

/** Passes the events of a {@link ReplicaState} to the listeners of the single state and to those of the map. */
record ReplicaListeners<T>(
        StateHub<T> ofState, MapHub<T> ofMap, TopicFormat<T> format, FirstLoad firstLoad, ServiceContext context)
        implements ReplicaState.Events<T> {

    /* Threads. The monitor of the replica guards all methods. */

    @Override
    public void onStateChange(ViewValue<T> next, Change change) {
        ofState.append(next, change);
    }

    @Override
    public Throwable onUndecodable(String key, Version version, UndecodableStateException reason) {
        Throwable error = UndecodableValues.report(context, format, key, version, reason);
        if (key.isEmpty()) {
            ofState.appendFailure(error, version);
        }
        ofMap.rememberError(key, error);
        return error;
    }

    @Override
    public void onLoadStarted(Load<T> load, boolean afterReset) {
        ResetCause reset = afterReset ? ResetCause.HISTORY_GONE : null;
        if (firstLoad.started() && !load.position().isAbsent()) {
            reset = ResetCause.LATE_START;
            ofMap.publishReset(Version.ABSENT, load.position(), reset);
        }
        ofState.publishLoaded(reset);
        ofMap.publishSnapshot(load);
    }

    @Override
    public void onLoadCompleted(int entries) {
        ofMap.publishLoaded(entries);
    }

    void onRefused(Throwable reason) {
        ofState.appendFailure(reason, Version.ABSENT);
        ofState.publish();
        ofMap.publishRefusal(reason);
    }
}
