package io.distsync.internal.read;

import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.SyncTracing;
import io.distsync.TopicOwner;
import io.distsync.error.SkippedChangesException;
import io.distsync.internal.context.MethodListener;
import io.distsync.internal.value.DeferredList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Delivers the steps of a map to one {@link MapListener}. */
final class MapListenerTask<V> extends ListenerTask<V> {

    private final MapListener<V> listener;
    private final @Nullable ChangeCalls<V> calls; // only for a method, or a listener with previous values
    private final boolean takesSnapshots;
    private boolean takesResets;

    /** The gap before the next contents, if the node does not know all entries that the listener had before it. */
    private Step.@Nullable Gap<V> gapWithUnknownEntries;

    private @Nullable CatchUp catchUp; // from the first contents until the listener counts as loaded

    MapListenerTask(View<V> view, MapListener<V> listener) {
        super(
                listener instanceof MethodListener<V> method
                        ? method.name()
                        : listener.getClass().getName(),
                view,
                listener instanceof MethodListener<V> method ? ChangeCalls.rangeOf(method.demand()) : view.range,
                ChangeCalls.stepModeOf(ChangeCalls.demandOf(listener)),
                !view.hasSnapshots()
                        ? RetainedPart.NOTHING
                        : ChangeCalls.needsValues(listener) ? RetainedPart.VALUES : RetainedPart.VERSIONS);
        MapListenerForm form = MapListenerForm.of(listener);
        this.listener = listener;
        this.calls = listener instanceof MapListener.WithPrevious<V> single ? new ChangeCalls<>(this, single) : null;
        this.takesSnapshots = form.takesSnapshots();
        this.takesResets = form.takesResets();
    }

    /** A listener that appears to take snapshots holds no keys of a whole map. If it is a wrapper, it learns of a gap as an error. */
    void resume() {
        cursor.resume();
        if (takesSnapshots && cursor.range.isPrefix()) {
            cursor.keepNothing();
        }
    }

    @Override
    void start() {
        if (listener instanceof MethodListener<V> method && method.duty() != null) {
            method.duty().wakeWith(this::wake);
        }
        super.start();
    }

    @Override
    boolean step() {
        if (calls != null) {
            calls.takeOverIfDue();
        }
        Step<V> step = cursor.poll();
        if (step instanceof Step.Commit<V> commit) {
            reportFailures(commit);
            if (calls == null) {
                deliverTogether(commit.changes(), commit.headers());
            } else {
                calls.onCommit(commit);
            }
        } else if (step instanceof Step.Jump<V> jump) {
            deliverContents(jump);
            catchUp = isDone() || catchUp != null ? catchUp : new CatchUp();
        } else if (step instanceof Step.Gap<V> gap) {
            deliverReset(gap);
        } else if (step instanceof Step.State<V> next) {
            deliverSignal(() -> listener.onState(next.state()));
        } else if (step instanceof Step.Refused<V> refused) {
            report(refused.reason());
        }
        boolean counts = step instanceof Step.Commit || step instanceof Step.Jump;
        if (catchUp != null && (counts || cursor.lag() == 0) && catchUp.isOverAt(cursor.lag())) {
            catchUp = null;
            markLoaded();
        }
        return step != null;
    }

    private void deliverReset(Step.Gap<V> gap) {
        recordReset(gap.from(), gap.to(), gap.cause());
        boolean isLate = gap.cause() == ResetCause.LATE_START;
        if (calls != null && calls.skipsContents()) {
            String advice = isLate
                    ? "It asks for later changes only, and receives none of these"
                    : "It receives those whose entries are still stored" + inferredRemovals();
            reportMissedChanges(gap.from(), gap.to(), gap.cause().description(), advice);
        } else if (isLate) {
            reportMissedChanges(gap.from(), gap.to(), gap.cause().description(), "It receives the current entries");
        } else if (!isRecoveringRecipe()) {
            String consequence = cursor.view.hasSnapshots()
                    ? "It receives the last value of each changed entry" + inferredRemovals()
                    : "It continues with the later changes";
            reportGap(gap.from(), gap.to(), gap.cause(), consequence);
        }
        SyncTracing.Call call = () -> listener.onReset(gap.from(), gap.to());
        takesResets &= !MapListenerForm.ON_RESET.isReachedBy(() -> deliverSignal(call));
        if (cursor.view.hasSnapshots() && !takesResets && !cursor.knowsAllEntries() && gapWithUnknownEntries == null) {
            gapWithUnknownEntries = gap;
        }
    }

    private String inferredRemovals() {
        return takesSnapshots
                ? ""
                : ", and a DELETE with MapChange.removalInferred() for each entry that was deleted or has expired";
    }

    /** Returns whether the listener belongs to a recipe and handles a gap itself, so that the application misses nothing. */
    private boolean isRecoveringRecipe() {
        return (takesResets || takesSnapshots)
                && TopicOwner.of(cursor.view.format.topic().name()).isPresent();
    }

    private void deliverSignal(SyncTracing.Call call) {
        if (!(listener instanceof MethodListener)) {
            deliver(Map.of(), call);
        }
    }

    private void deliverContents(Step.Jump<V> jump) {
        jump.to().errors(cursor.range).forEach(this::report);
        if (!takesSnapshots || !deliverSnapshot(jump)) {
            reportUnknownRemovals();
            deliverDifference(jump);
        }
        gapWithUnknownEntries = null;
    }

    /** Returns false if the listener turns out to be a wrapper around one that takes only changes. */
    private boolean deliverSnapshot(Step.Jump<V> jump) {
        AtomicBoolean returned = new AtomicBoolean();
        SyncTracing.Call call = () -> {
            listener.onSnapshot(inKeyOrder(jump), jump.position());
            returned.set(true);
        };
        boolean isIgnored = MapListenerForm.ON_SNAPSHOT.isReachedBy(() -> deliver(Map.of(), call));
        if (returned.get() && !isIgnored) {
            cursor.keepNothing();
        } else {
            cursor.keepVersionsOf(jump.to());
        }
        return !isIgnored;
    }

    private List<MapEntry<V>> inKeyOrder(Step.Jump<V> jump) {
        List<Step.Paged<V>> entries = new ArrayList<>(jump.pages() == null ? Load.asPages(jump.to()) : jump.pages());
        entries.sort(Comparator.comparing(entry -> entry.cell().key()));
        return DeferredList.of(
                entries, Step.Paged::readIsolated, entry -> entry.cell().bytesOfCopy());
    }

    private void reportUnknownRemovals() {
        Step.Gap<V> gap = gapWithUnknownEntries;
        if (gap != null && cursor.view instanceof PrivateView<V> own) {
            own.onMissedRemovals();
            reportMissedChanges(
                    gap.from(), gap.to(), gap.cause().description(), "Implement onReset to handle such a gap");
            report(new SkippedChangesException(gap.from(), gap.to()));
        }
    }

    private void deliverDifference(Step.Jump<V> jump) {
        List<Delta<V>> changes = jump.to().since(jump.from(), cursor.range, jump.position(), cursor.view.format);
        if (calls == null) {
            deliverTogether(changes, Map.of());
        } else {
            calls.onContents(changes, jump.position());
        }
    }

    private void deliverTogether(List<Delta<V>> changes, Map<String, String> headers) {
        if (!changes.isEmpty()) {
            deliver(headers, () -> listener.onChanges(Delta.readAll(changes)));
        }
    }

    @Override
    void onError(Throwable error) {
        listener.onError(error);
    }
}
