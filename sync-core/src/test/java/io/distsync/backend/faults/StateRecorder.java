package io.distsync.backend.faults;

import io.distsync.SyncListenerCallbacks;
import io.distsync.Versioned;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;

/** A listener that records all events of one topic on one node. */
final class StateRecorder implements SyncListenerCallbacks<Ledger> {

    /** One recorded callback. */
    sealed interface Event {

        record Change(Versioned<Ledger> state) implements Event {}

        record Reset(Version from, Version to, Versioned<Ledger> current) implements Event {}
    }

    private final String name;
    private final boolean fromStart;
    private final Runnable delay;
    private final List<Event> events = new ArrayList<>();
    private final List<Throwable> errors = new ArrayList<>();

    /**
     * Creates a recorder.
     *
     * @param fromStart whether the listener is registered before the first change; otherwise it starts at the current
     *     state
     * @param delay runs before each event is recorded, to slow the listener down
     */
    StateRecorder(String name, boolean fromStart, Runnable delay) {
        this.name = name;
        this.fromStart = fromStart;
        this.delay = delay;
    }

    @Override
    public void onChange(Versioned<Ledger> state) {
        delay.run();
        synchronized (this) {
            events.add(new Event.Change(state));
        }
    }

    @Override
    public void onReset(Version from, Version to, Versioned<Ledger> current) {
        delay.run();
        synchronized (this) {
            events.add(new Event.Reset(from, to, current));
        }
    }

    @Override
    public synchronized void onError(Throwable error) {
        errors.add(error);
    }

    @Override
    public String name() {
        return name;
    }

    boolean isFromStart() {
        return fromStart;
    }

    synchronized List<Event> events() {
        return List.copyOf(events);
    }

    synchronized List<Throwable> errors() {
        return List.copyOf(errors);
    }

    synchronized int resets() {
        return (int) events.stream().filter(Event.Reset.class::isInstance).count();
    }

    /** Returns the last delivered state. */
    synchronized Versioned<Ledger> last() {
        if (events.isEmpty()) {
            return new Versioned<>(Ledger.EMPTY, Version.ABSENT, false);
        }
        Event last = events.get(events.size() - 1);
        return last instanceof Event.Change change ? change.state() : ((Event.Reset) last).current();
    }
}
