package io.distsync.internal.read;

import io.distsync.MapListener;
import io.distsync.internal.context.MethodListener;
import io.distsync.internal.context.MethodListener.Calls;
import io.distsync.internal.context.MethodListener.Demand;
import io.distsync.internal.context.MethodListener.Duty;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Turns the changes of a map into the calls of a listener method, or of a listener with previous values. Only the listener's task uses
 * an instance.
 */
final class ChangeCalls<V> {

    /*
     * Taking over. A method with a duty follows the map on every node, and is called only while the node has a term or a shard. Nothing
     * tells a node how far its predecessor has come. Each new term or shard therefore begins with the entries at the listener's position
     * and with the latest removals, and then continues with the changes after that position.
     */

    /** The number of removals that a listener receives again when it takes over. */
    private static final int MAX_REMOVALS = 1_000;

    private static final Demand OF_LAMBDA = new Demand(Calls.CHANGE, "", true, false);

    private final ListenerTask<V> task;
    private final MapListener.WithPrevious<V> listener;
    private final Demand demand;
    private final @Nullable Duty duty;

    /** The latest removals of keys that are still absent, oldest first. Only for a listener with a duty. */
    private final Map<String, Delta<V>> removals = new LinkedHashMap<>();

    private Version removalsKnownAfter = Version.ABSENT;
    private Version reportedGap = Version.ABSENT;

    /** The version up to which the listener has received the changes, or {@code null} before its first contents. */
    private @Nullable Version passed;

    ChangeCalls(ListenerTask<V> task, MapListener.WithPrevious<V> listener) {
        this.task = task;
        this.listener = listener;
        this.demand = demandOf(listener);
        this.duty = listener instanceof MethodListener<V> method ? method.duty() : null;
    }

    static Demand demandOf(MapListener<?> listener) {
        return listener instanceof MethodListener<?> method ? method.demand() : OF_LAMBDA;
    }

    static Range rangeOf(Demand demand) {
        return demand.isForState() ? Range.STATE : Range.ofPrefix(demand.prefix());
    }

    static StepMode stepModeOf(Demand demand) {
        return demand.calls() == Calls.LATEST_STATE
                ? StepMode.LATEST_STATE
                : demand.isForState() ? StepMode.STATES : StepMode.COMMITS;
    }

    static boolean needsValues(MapListener<?> listener) {
        return listener instanceof MethodListener<?> method
                ? method.demand().takesPrevious() || method.duty() != null
                : listener instanceof MapListener.WithPrevious;
    }

    boolean skipsContents() {
        return demand.laterOnly();
    }

    void onCommit(Step.Commit<V> commit) {
        passed = commit.end();
        commit.changes().forEach(this::remember);
        call(commit.changes(), commit.headers());
    }

    /** @param changes the changes that lead to the contents. After a rewind, they include writes that are old */
    void onContents(List<Delta<V>> changes, Version position) {
        Version old = passed == null ? task.cursor.firstPosition() : passed;
        boolean isStart = passed == null && position.equals(old);
        if (passed == null && position.revision() > 0) {
            removalsKnownAfter = position;
        }
        passed = position;
        changes.forEach(this::remember);
        if (demand.laterOnly()) {
            changes.removeIf(change ->
                    isStart || (change.cell().present() && !change.version().isNewerThan(old)));
        }
        call(changes, Map.of());
    }

    private void remember(Delta<V> change) {
        if (duty != null) {
            removals.remove(change.key());
            if (!change.cell().present()) {
                removals.put(change.key(), asDemanded(change));
            }
            if (removals.size() > MAX_REMOVALS) {
                Delta<V> oldest = removals.values().iterator().next();
                removals.remove(oldest.key());
                removalsKnownAfter = oldest.version();
            }
        }
    }

    /** Delivers the contents for each term or shard that the node has gained. */
    void takeOverIfDue() {
        if (duty != null && passed != null) {
            duty.takeOver(this::callWithContents);
        }
    }

    private void callWithContents() {
        List<Delta<V>> contents = new ArrayList<>(removals.values());
        task.cursor.contents().cells(task.cursor.range).forEach(cell -> contents.add(Delta.adding(cell)));
        contents.sort(Comparator.comparing(Delta::version));
        if (!removalsKnownAfter.equals(reportedGap) && (!demand.isForState() || contents.isEmpty())) {
            reportedGap = removalsKnownAfter;
            task.reportMissedChanges(
                    Version.ABSENT,
                    reportedGap,
                    "it has taken over a leadership or a shard",
                    "It receives the current entries, but not the removals among those changes, if there were any");
        }
        call(contents, Map.of());
    }

    private void call(List<Delta<V>> changes, Map<String, String> headers) {
        if (demand.calls() != Calls.COMMIT) {
            for (int i = 0; i < changes.size() && isActive(); i++) {
                Delta<V> change = asDemanded(changes.get(i));
                task.deliver(headers, () -> change.passTo(listener));
            }
        } else if (!changes.isEmpty() && isActive()) {
            task.deliver(headers, () -> listener.onChanges(Delta.readAll(changes)));
        }
    }

    private Delta<V> asDemanded(Delta<V> change) {
        return demand.takesPrevious() ? change : change.after(null);
    }

    private boolean isActive() {
        return !task.isClosed() && (duty == null || duty.isActive());
    }
}
