package io.distsync.soak;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.version.Version;
import java.util.List;

/** A map listener that verifies the order of versions. */
class MapVerifier<V> implements MapListener<V> {

    /*
     * Threads. Calls for one listener never overlap, and each happens before the next.
     */

    private final RunContext context;
    private final String name;
    private Version last = Version.ABSENT;

    MapVerifier(RunContext context, String name) {
        this.context = context;
        this.name = name;
    }

    RunContext context() {
        return context;
    }

    String name() {
        return name;
    }

    @Override
    public void onSnapshot(List<MapEntry<V>> entries, Version head) {
        if (last.isNewerThan(head)) {
            context.violations().report(name + ": received a snapshot at " + head + " after " + last);
        }
        last = head;
    }

    @Override
    public void onChanges(List<MapChange<V>> changes) {
        for (MapChange<V> change : changes) {
            context.observations().add("changes of maps");
            Version now = change.versioned().version();
            if (!now.isNewerThan(last)) {
                context.violations()
                        .report(name + ": " + now + " is not newer than " + last + ", which was delivered earlier");
            }
            last = now;
        }
    }

    @Override
    public void onReset(Version from, Version to) {
        context.observations().add("resets");
    }

    @Override
    public void onError(Throwable error) {
        context.violations().report(name, error);
    }
}
