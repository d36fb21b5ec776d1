package io.distsync.simulation;

import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.SyncListenerCallbacks;
import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.error.SkippedChangesException;
import io.distsync.version.Version;
import java.util.Objects;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/** A listener or a subscriber of the state or of one entry. */
final class StateObserver extends Observer implements SyncListenerCallbacks<Value>, Flow.Subscriber<Versioned<Value>> {

    private enum Form {
        EVERY,
        LATEST,
        PUBLISHER
    }

    private final String key;
    private final Form form;
    private @Nullable DistributedSync<Value> handle;
    private @Nullable EarlierResults earlier;
    private Flow.@Nullable Subscription subscription;
    private boolean hasDemand;
    private Version headAtRegistration = Version.ABSENT;
    private @Nullable Versioned<Value> delivered;

    StateObserver(TopicWorkload workload, SimulatedNode node, String key) {
        super(workload, node, "listener of '" + key + "'");
        this.key = key;
        form = Form.values()[world.random.nextInt(Form.values().length)];
        var unused = workload.openHandle(node, key).thenAccept(this::listen);
    }

    private void listen(DistributedSync<Value> opened) {
        note("registers as %s", form);
        handle = opened;
        delivered = null;
        headAtRegistration = journal.head();
        earlier = new EarlierResults(this, key::equals);
        switch (form) {
            case EVERY -> opened.onChange(Delivery.EVERY, this);
            case LATEST -> opened.onChange(Delivery.LATEST, this);
            case PUBLISHER -> opened.publisher().subscribe(this);
        }
        onOpened(opened);
    }

    @Override
    public void onChange(Versioned<Value> state) {
        onCall(() -> {
            note("receives %s", state.version());
            if (form == Form.LATEST) {
                checkIsNewer(state.version());
            } else {
                checkIsNext(state);
            }
            accept(state);
        });
    }

    /** An entry that has vanished in a reset has no version. */
    private void checkIsNewer(Version version) {
        Version last = delivered == null ? Version.ABSENT : delivered.version();
        check(
                version.isNewerThan(last)
                        || (!version.equals(last) && (version.isAbsent() || world.store.hasLostCommitsSince(version))),
                "F27",
                "receives %s after %s",
                version,
                last);
        if (version.isAbsent()) {
            checkIsNotBehind(key, version, journal.momentOf(last), "F27");
        }
    }

    private void checkIsNext(Versioned<Value> state) {
        Change change = stored(key, state.version());
        check(change != null && change.isTombstone() != state.present(), "F24", "receives a foreign change");
        boolean isInitial = delivered == null
                && state.present()
                && (!state.version().isNewerThan(headAtRegistration) || journal.isLost(state.version()));
        if (change != null && !isInitial) {
            check(
                    change.previous().equals(versionOf(delivered)),
                    "F1",
                    "has missed or repeated a change: %s follows %s, not %s",
                    state.version(),
                    change.previous(),
                    versionOf(delivered));
        }
    }

    private void accept(Versioned<Value> state) {
        ledger.checkIsStored(node, key, state);
        Objects.requireNonNull(earlier).check(key, versionOf(state));
        checkViewsShow(stored(key, state.version()));
        delivered = state;
    }

    @Override
    public void onReset(Version from, Version to, Versioned<Value> current) {
        onCall(() -> {
            check(form == Form.EVERY, "F9", "is reset although it asks for the latest state");
            check(
                    delivered == null || from.equals(delivered.version()),
                    "F9",
                    "is reset from %s, which it has not received last",
                    from);
            checkReset(from, to);
            accept(current);
        });
    }

    @Override
    boolean mayOverflow(int lag, int buffer) {
        return lag >= buffer;
    }

    @Override
    public void onSubscribe(Flow.Subscription started) {
        subscription = started;
        request();
    }

    private void request() {
        if (subscription != null && !hasDemand) {
            hasDemand = true;
            subscription.request(1);
        }
    }

    /** A publisher still delivers the requested states after its handle has closed. */
    @Override
    public void onNext(Versioned<Value> state) {
        check(hasDemand, "F19", "receives a state that it has not requested");
        hasDemand = false;
        if (isOpen()) {
            onChange(state);
            node.process.after(nextDelayMillis(), this::request);
        }
    }

    @Override
    public void onComplete() {
        check(!isOpen(), "F1", "completes although its handle is open");
    }

    @Override
    public void onError(Throwable error) {
        if (form != Form.PUBLISHER || !(error instanceof SkippedChangesException gap)) {
            check(node.process.isDead(), "F12", "receives %s", error);
        } else if (isOpen()) {
            world.reach(Situation.GAP_OF_PUBLISHER);
            checkResetIsNeeded(gap.from());
            subscription = null;
            hasDemand = false;
            listen(Objects.requireNonNull(handle));
        }
    }

    @Override
    void checkHasReached(int moment) {
        if (!isSlow()) {
            checkIsNotBehind(key, versionOf(delivered), moment, "F5");
        }
    }

    @Override
    void checkAtRest() {
        checkIsNotBehind(key, versionOf(delivered), journal.now(), "F5");
    }
}
