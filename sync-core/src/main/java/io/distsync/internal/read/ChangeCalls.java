package io.distsync.internal.read;

import io.distsync.MapChange;
import io.distsync.MapListener;
import io.distsync.backend.Change.Cause;
import io.distsync.internal.context.MethodListener;
import io.distsync.internal.context.MethodListener.Calls;
import io.distsync.internal.context.MethodListener.Demand;
import io.distsync.internal.context.MethodListener.Duty;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.read.KeptEntries.Step;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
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

    private static final Demand OF_LAMBDA = new Demand(Calls.CHANGE, "", true, false);

    private final ListenerTask task;
    private final MapListener.WithPrevious<V> listener;
    private final Demand demand;
    private final @Nullable Duty duty;
    private final @Nullable KeptEntries<V> kept;

    /** The version up to which the changes are old: the listener has received them, or they precede its start. */
    private @Nullable Version passed;

    private boolean hasContents;
    private Version reportedGap = Version.ABSENT;

    /** The change for {@link Calls#LATEST_STATE}, which waits until no newer one is available. */
    private @Nullable Step<V> latest;

    private Map<String, String> latestHeaders = Map.of();

    ChangeCalls(TopicFormat<V> format, ListenerTask task, MapListener.WithPrevious<V> listener) {
        this.task = task;
        this.listener = listener;
        this.demand = listener instanceof MethodListener<V> method ? method.demand() : OF_LAMBDA;
        this.duty = listener instanceof MethodListener<V> method ? method.duty() : null;
        this.kept = demand.takesPrevious() || duty != null
                ? new KeptEntries<>(format, demand.takesPrevious(), duty != null)
                : null;
        if (duty != null) {
            duty.wakeWith(task::wake);
        }
    }

    Demand demand() {
        return demand;
    }

    void onCommit(MapItem.Changes<V> commit) {
        passed = commit.end();
        accept(commit.changes(), commit.headers(), change -> true);
    }

    /** @param changes the changes that lead to the snapshot. After a rewind, they include writes that are old */
    void onSnapshot(List<MapItem.Changed<V>> changes, Version head) {
        Version old = Objects.requireNonNullElse(passed, head);
        passed = head;
        if (kept != null && !hasContents) {
            kept.startAt(head);
        }
        hasContents = true;
        accept(
                changes,
                Map.of(),
                change -> !demand.laterOnly()
                        || change.cause() != Cause.WRITE
                        || change.value().version().isNewerThan(old));
    }

    /** A load that never ends still marks the start of the listener. */
    void onSnapshotAbandoned(Version head) {
        passed = Objects.requireNonNullElse(passed, head);
    }

    private void accept(
            List<MapItem.Changed<V>> changes, Map<String, String> headers, Predicate<MapItem.Changed<V>> isWanted) {
        List<Step<V>> steps = new ArrayList<>();
        for (MapItem.Changed<V> change : changes) {
            if (demand.selects(change.key())) {
                Step<V> step = kept == null ? new Step<>(change, null) : kept.apply(change);
                if (isWanted.test(change)) {
                    steps.add(step);
                }
            }
        }
        if (demand.calls() != Calls.LATEST_STATE) {
            call(steps, headers);
            return;
        }
        for (Step<V> step : steps) {
            latest = latest == null ? step : new Step<>(step.change(), latest.replaced());
            latestHeaders = headers;
        }
    }

    /** Delivers the latest state, if one is waiting. Returns whether it was. */
    boolean flush() {
        Step<V> waiting = latest;
        latest = null;
        if (waiting != null) {
            call(List.of(waiting), latestHeaders);
        }
        return waiting != null;
    }

    /** Delivers the contents for each term or shard that the node has gained. */
    void takeOverIfDue() {
        // A waiting state goes first, to the shards that the node had before.
        if (duty != null && kept != null && hasContents && latest == null) {
            duty.takeOver(() -> callWithContents(kept));
        }
    }

    private void callWithContents(KeptEntries<V> entries) {
        List<Step<V>> contents = entries.contents();
        Version gap = entries.removalsKnownAfter();
        if (!gap.equals(reportedGap) && (!demand.isForState() || contents.isEmpty())) {
            reportedGap = gap;
            task.reportMissedChanges(
                    Version.ABSENT,
                    gap,
                    "it has taken over a leadership or a shard",
                    "It receives the current entries, but no removal up to that version");
        }
        call(contents, Map.of());
    }

    private void call(List<Step<V>> steps, Map<String, String> headers) {
        if (demand.calls() != Calls.COMMIT) {
            for (int i = 0; i < steps.size() && isActive(); i++) {
                Step<V> step = steps.get(i);
                task.deliver(headers, () -> listener.onChange(step.change().read(), step.previous()));
            }
        } else if (!steps.isEmpty() && isActive()) {
            task.deliver(headers, () -> {
                List<MapChange<V>> changes = new ArrayList<>(steps.size());
                steps.forEach(step -> changes.add(step.change().read()));
                listener.onChanges(changes);
            });
        }
    }

    private boolean isActive() {
        return !task.isClosed() && (duty == null || duty.isActive());
    }
}
