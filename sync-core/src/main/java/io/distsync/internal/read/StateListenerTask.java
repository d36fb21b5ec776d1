package io.distsync.internal.read;

import io.distsync.Delivery;
import io.distsync.SyncListenerCallbacks;
import io.distsync.version.Version;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Delivers a state or an entry to the listener of a handle. A reset is the only way in which it receives the same version twice. */
final class StateListenerTask<T> extends ListenerTask<T> {

    private final SharedView<T> view;
    private final SyncListenerCallbacks<T> callbacks;
    private Version lastDelivered = Version.ABSENT;
    private Step.@Nullable Gap<T> gap;

    StateListenerTask(SharedView<T> view, Delivery delivery, SyncListenerCallbacks<T> callbacks) {
        super(
                callbacks.name(),
                view,
                view.stateRange,
                delivery == Delivery.EVERY ? StepMode.STATES : StepMode.LATEST_STATE,
                RetainedPart.NOTHING);
        this.view = view;
        this.callbacks = callbacks;
    }

    @Override
    boolean step() {
        Step<T> step = cursor.poll();
        if (step instanceof Step.Commit<T> commit) {
            reportFailures(commit);
            if (!commit.changes().isEmpty()) {
                deliverState(commit.changes().get(0).cell(), commit.headers());
            }
        } else if (step instanceof Step.Gap<T> next) {
            gap = gap != null && gap.cause() == ResetCause.LATE_START ? gap : next;
        } else if (step instanceof Step.Jump<T> jump) {
            deliverContents(jump);
        } else if (step instanceof Step.Refused<T> refused) {
            report(refused.reason());
        }
        return step != null;
    }

    private void deliverContents(Step.Jump<T> jump) {
        Cell<T> state = jump.to().state();
        Step.Gap<T> missed = gap;
        gap = null;
        if (jump.pages() != null || missed != null) {
            jump.to().errors(cursor.range).forEach(this::report);
        }
        if (missed != null && cursor.stepMode == StepMode.STATES) {
            reset(state, missed.cause() == ResetCause.OVERFLOW ? state.version() : jump.position(), missed.cause());
        } else if (isDone() ? !state.version().equals(lastDelivered) : state.present()) {
            deliverState(state, cursor.stepMode == StepMode.STATES ? Map.of() : view.headersOf(state.version()));
        }
        markLoaded();
    }

    private void deliverState(Cell<T> state, Map<String, String> headers) {
        lastDelivered = state.version();
        deliver(headers, () -> callbacks.onChange(state.readIsolated()));
    }

    private void reset(Cell<T> state, Version to, ResetCause cause) {
        Version from = lastDelivered;
        lastDelivered = state.version();
        recordReset(from, to, cause);
        if (cause == ResetCause.LATE_START) {
            reportMissedChanges(from, to, cause.description(), "It receives the current state");
        } else if (cause == ResetCause.OVERFLOW || !state.version().equals(from)) {
            reportGap(from, to, cause, "It receives the current state. Use Delivery.LATEST if it needs no other");
        }
        deliver(Map.of(), () -> callbacks.onReset(from, to, state.readIsolated()));
    }

    @Override
    void onError(Throwable error) {
        callbacks.onError(error);
    }
}
