package io.distsync.backend;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A listener that records the events of one subscription and builds a replica from them. It also records every contract
 * violation: overlapping callbacks, gaps, duplicates, partial commits, changes out of scope and callbacks after close.
 */
final class RecordingSubscriber implements ChangeListener, AutoCloseable {

    /** One recorded callback. */
    sealed interface Event {}

    record Snapshot(Page page) implements Event {}

    record Changes(List<Change> changes) implements Event {}

    record Reset(Version from, Version to) implements Event {}

    record State(FeedState state) implements Event {}

    /** An action that runs inside each callback. */
    @FunctionalInterface
    interface Reaction {
        void run(Event event);
    }

    private final String topic;
    private final Scope scope;
    private final Reaction reaction;

    // Guarded by this.
    private final List<Event> events = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final Map<String, KeyState> replica = new TreeMap<>();
    private @Nullable Version position;
    private Version snapshotEnd = Version.ABSENT;
    private boolean replicaComplete;
    private boolean snapshotExpected;
    private boolean inSnapshot;
    private @Nullable Thread callbackThread;
    private boolean closed;
    private @Nullable Subscription subscription;

    RecordingSubscriber(String topic, Version after, Scope scope, Reaction reaction) {
        this.topic = topic;
        this.scope = scope;
        this.reaction = reaction;
        this.snapshotExpected = after.isAbsent() && hasSnapshots();
        this.position = snapshotExpected ? null : after;
    }

    synchronized void subscribed(Subscription opened) {
        subscription = opened;
    }

    /** Closes the subscription. Any callback after this method returns is a violation. */
    @Override
    public void close() {
        Subscription opened;
        synchronized (this) {
            opened = subscription;
        }
        if (opened != null) {
            opened.close();
        }
        synchronized (this) {
            if (callbackThread != null && callbackThread != Thread.currentThread()) {
                addViolation(
                        "a return from close() while " + events.get(events.size() - 1) + " was still being delivered");
            }
            closed = true;
        }
    }

    // --- callbacks --------------------------------------------------------------------------------------------------

    @Override
    public void onSnapshot(Page page) {
        onEvent(new Snapshot(page), () -> {
            if (!hasSnapshots()) {
                addViolation("a snapshot in scope " + scope);
            }
            if (!inSnapshot) {
                if (!snapshotExpected) {
                    addViolation("an unexpected snapshot with head " + page.head());
                }
                replica.clear();
                position = page.head();
                replicaComplete = true;
            }
            for (Entry entry : page.entries()) {
                if (!inScope(entry.key())) {
                    addViolation("an entry out of scope: " + entry.key());
                }
                replica.put(entry.key(), new KeyState(entry.version(), entry.payload(), true));
            }
            snapshotEnd = page.head();
            inSnapshot = page.more();
            snapshotExpected = false;
        });
    }

    @Override
    public void onChanges(List<Change> changes) {
        onEvent(new Changes(List.copyOf(changes)), () -> {
            if (snapshotExpected || inSnapshot) {
                addViolation("changes before the end of the snapshot: " + changes);
            }
            if (changes.isEmpty()) {
                addViolation("a call without changes");
            } else if (scope instanceof Scope.Keys) {
                changes.forEach(this::checkKeyed);
            } else {
                checkCompleteCommit(changes);
                changes.forEach(this::checkLinked);
            }
            changes.forEach(this::apply);
        });
    }

    @Override
    public void onReset(Version from, Version to) {
        onEvent(new Reset(from, to), () -> {
            if (inSnapshot) {
                addViolation("a reset between the pages of a snapshot");
            }
            snapshotExpected = hasSnapshots();
            position = to;
            replica.clear();
            replicaComplete = false;
        });
    }

    @Override
    public void onState(FeedState state) {
        onEvent(new State(state), () -> {
            if (state == FeedState.CURRENT && (snapshotExpected || inSnapshot)) {
                addViolation("CURRENT before the snapshot was complete");
            }
        });
    }

    private void onEvent(Event event, Runnable check) {
        synchronized (this) {
            if (callbackThread != null) {
                addViolation("a call while another was running: " + event);
            }
            if (closed) {
                addViolation("a call after close() returned: " + event);
            }
            callbackThread = Thread.currentThread();
            check.run();
            events.add(event);
            notifyAll();
        }
        try {
            reaction.run(event);
        } finally {
            synchronized (this) {
                callbackThread = null;
            }
        }
    }

    private void checkCompleteCommit(List<Change> changes) {
        for (int i = 0; i < changes.size(); i++) {
            Change change = changes.get(i);
            if (change.index() != i || change.count() != changes.size()) {
                addViolation("a partial commit: " + changes);
            }
        }
    }

    private void checkLinked(Change change) {
        Version before = position;
        if (before != null) {
            boolean next = change.version().epoch() == before.epoch()
                    ? change.version().revision() == before.revision() + 1
                    : change.version().isNewerThan(before);
            if (!next || change.previousLink() != before.link()) {
                addViolation("a gap, a duplicate or another history: " + change + " after " + before);
            }
        }
        position = change.version();
    }

    private void checkKeyed(Change change) {
        if (!inScope(change.key())) {
            addViolation("a change out of scope: " + change);
        }
        if (position == null || change.version().isNewerThan(position)) {
            position = change.version();
        }
    }

    private void apply(Change change) {
        KeyState current = replica.get(change.key());
        // A snapshot page may already include this change, so only changes newer than every page are verified.
        boolean afterSnapshot = change.version().isNewerThan(snapshotEnd);
        if (current != null && !change.version().isNewerThan(current.version())) {
            if (afterSnapshot) {
                addViolation("a duplicate: " + change + " although " + current.version() + " was already delivered");
            }
            return;
        }
        Version previous = current == null || !current.present() ? Version.ABSENT : current.version();
        if (afterSnapshot
                && (current != null || replicaComplete)
                && !change.previous().equals(previous)) {
            addViolation("a gap: " + change + " although the key was at " + previous);
        }
        replica.put(change.key(), new KeyState(change.version(), change.payload(), !change.isTombstone()));
    }

    private boolean hasSnapshots() {
        return !(scope instanceof Scope.Log);
    }

    private boolean inScope(String key) {
        return !(scope instanceof Scope.Keys keys) || keys.keys().contains(key);
    }

    private void addViolation(String description) {
        violations.add("subscriber of '" + topic + "' observed " + description);
    }

    // --- recorded events --------------------------------------------------------------------------------------------

    synchronized List<Event> events() {
        return List.copyOf(events);
    }

    synchronized List<Event> eventsWithoutStates() {
        return events.stream().filter(event -> !(event instanceof State)).toList();
    }

    synchronized List<Change> changes() {
        return events.stream()
                .flatMap(event -> event instanceof Changes commit ? commit.changes().stream() : Stream.of())
                .toList();
    }

    synchronized List<Reset> resets() {
        return eventsOfType(Reset.class);
    }

    synchronized List<Snapshot> snapshots() {
        return eventsOfType(Snapshot.class);
    }

    synchronized List<FeedState> states() {
        return eventsOfType(State.class).stream().map(State::state).toList();
    }

    private <E extends Event> List<E> eventsOfType(Class<E> type) {
        return events.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Returns the entries of the replica as text. A change without a payload yields the empty string. */
    synchronized Map<String, String> texts() {
        Map<String, String> texts = new TreeMap<>();
        replica.forEach((key, current) -> {
            if (current.present()) {
                texts.put(key, current.payload() == null ? "" : TopicUnderTest.text(current.payload()));
            }
        });
        return texts;
    }

    synchronized boolean isAt(Version version) {
        return position != null && !version.isNewerThan(position);
    }

    synchronized @Nullable FeedState state() {
        List<FeedState> states = states();
        return states.isEmpty() ? null : states.get(states.size() - 1);
    }

    // --- waiting ----------------------------------------------------------------------------------------------------

    /** Waits until this version or a newer version has been delivered. */
    RecordingSubscriber awaitAt(Version version) {
        return await("delivery of " + version, () -> isAt(version) && !inSnapshot && !snapshotExpected);
    }

    RecordingSubscriber awaitState(FeedState wanted) {
        return await("state " + wanted, () -> state() == wanted);
    }

    /** Waits until the condition holds. Evaluates the condition after each event, under the lock of this subscriber. */
    synchronized RecordingSubscriber await(String description, BooleanSupplier condition) {
        long deadline = System.nanoTime() + BOUND.toNanos();
        while (!condition.getAsBoolean()) {
            long left = deadline - System.nanoTime();
            assertThat(left)
                    .as(
                            "subscriber of '%s' timed out waiting for %s; last events: %s",
                            topic, description, lastEvents())
                    .isPositive();
            try {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted", e);
            }
        }
        return this;
    }

    private List<Event> lastEvents() {
        return events.subList(Math.max(0, events.size() - 5), events.size());
    }

    /** Fails if the backend violated the contract. */
    synchronized void verify() {
        assertThat(violations).isEmpty();
    }

    /** Fails if the replica differs from the store. */
    void assertMatches(TopicUnderTest source) {
        Map<String, String> stored = new TreeMap<>();
        source.entries().forEach((key, entry) -> stored.put(key, TopicUnderTest.text(entry.payload())));
        assertThat(texts()).as("replica of '%s'", topic).isEqualTo(stored);
    }

    /**
     * The last delivered state of a key.
     *
     * @param version the version of the write or the removal
     */
    private record KeyState(Version version, @Nullable Payload payload, boolean present) {}
}
