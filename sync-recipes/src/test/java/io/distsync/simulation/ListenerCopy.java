package io.distsync.simulation;

import io.distsync.MapChange;
import io.distsync.backend.Change;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The copy of a map that an application builds from the calls of its listener. Each change is checked before it is applied. */
final class ListenerCopy {

    /*
     * Contents and commits. A listener receives contents at its start and after each reset, and commits in between. A lambda and a
     * method receive both as changes, and cannot tell where the contents end. The contents were loaded before their first call,
     * however, so each change that the store has made after that call belongs to a commit. At the first such change, the copy must
     * equal the store. From then on, each change must be the next one in scope.
     *
     * Resets. A method receives no signal of a reset. If a change does not continue the copy, `wasReset` therefore decides whether
     * new contents begin or a guarantee is violated.
     */

    /** A change takes at least this much of a node's budget. */
    private static final int MIN_CHANGE_BYTES = 64;

    private final Observer observer;
    private final Journal journal;
    private final Predicate<String> scope;
    private final BooleanSupplier wasReset;
    private final Map<String, Version> entries = new HashMap<>();
    private final Map<String, MapChange<Value>> lastReceived = new HashMap<>();

    /** The last position that the listener is known to have reached. */
    private Version position = Version.ABSENT;

    private boolean inContents = true;
    private boolean knowsHeadOfContents;
    private boolean skipsContents;
    private boolean takesSnapshots;

    private boolean reloads;
    private boolean skipsRunningLoad;
    private boolean lacksEntries;
    private int callsSinceContents;
    private @Nullable EarlierResults earlier;

    /** The moment of the first call of the present contents. */
    private int contentsEnd = Journal.NEVER;

    /** @param wasReset returns whether the listener has had a reset without a signal since the last invocation */
    ListenerCopy(Observer observer, Predicate<String> scope, BooleanSupplier wasReset) {
        this.observer = observer;
        this.journal = observer.journal;
        this.scope = scope;
        this.wasReset = wasReset;
    }

    // --- contents ---------------------------------------------------------------------------------------------------

    /** Begins with the entries at a position. */
    void resumeAt(Version after) {
        entries.putAll(journal.entriesAt(journal.momentOf(after), scope));
        position = after;
        inContents = false;
    }

    /** Discards the entries from before {@link #resumeAt}, as an application must if nothing names their removals. */
    void discardResumedEntries() {
        lacksEntries |= entries.keySet().retainAll(lastReceived.keySet());
    }

    void discardAllEntries() {
        lastReceived.clear();
        discardResumedEntries();
    }

    /** Signals that the listener is about to register. */
    void expectEarlierResults() {
        earlier = new EarlierResults(observer, scope);
    }

    /** Makes the copy take the present entries of the store whenever contents begin, because the listener skips them. */
    void skipContents() {
        skipsContents = true;
    }

    void expectContents() {
        inContents = true;
        knowsHeadOfContents = false;
        callsSinceContents = 0;
        contentsEnd = Journal.NEVER;
    }

    void beginContents() {
        expectContents();
        contentsEnd = journal.now();
        reloads = !lastReceived.isEmpty();
        lacksEntries = false;
        if (skipsContents) {
            skipsRunningLoad = !observer.peers.isCurrent();
            entries.clear();
            entries.putAll(journal.entriesAt(contentsEnd, scope));
        }
    }

    /** Takes the entries of a snapshot, which may be newer than its head. */
    void replace(Map<String, Version> snapshot, Version head) {
        observer.check(
                contentsEnd == Journal.NEVER || journal.momentOf(head) <= contentsEnd,
                "F31",
                "begins at %s, after its registration",
                head);
        observer.checkIsNotBehind(snapshot, journal.momentOf(head), scope, "S32");
        observer.checkViewsShow(journal.find(head));
        if (earlier != null) {
            earlier.checkContents(snapshot);
        }
        beginContents();
        takesSnapshots = true;
        knowsHeadOfContents = true;
        position = head;
        entries.clear();
        entries.putAll(snapshot);
        lastReceived.clear();
    }

    /** Returns a position that the listener has reached. */
    Version position() {
        return position;
    }

    /** Returns the keys of all changes so far. */
    Set<String> receivedKeys() {
        return lastReceived.keySet();
    }

    // --- changes ----------------------------------------------------------------------------------------------------

    /** Accepts a call with a whole commit, or with contents. */
    void acceptTogether(List<MapChange<Value>> changes) {
        changes.forEach(this::accept);
        if (earlier != null && !skipsContents) {
            earlier.checkContents(entries);
        }
        knowsHeadOfContents |= ++callsSinceContents > 1; // The contents take one call.
        Change first = stored(changes.get(0));
        if (first != null && (!inContents || knowsHeadOfContents)) {
            List<Change> rest = journal.between(first.version(), journal.endOfCommit(first), scope);
            if (rest == null || rest.size() != changes.size() - 1) {
                requireReset("F21", "receives a call that is not the commit of %s", first.version());
            }
        }
    }

    /** Accepts a change with the value that it replaces. */
    void accept(MapChange<Value> change, @Nullable Value previous) {
        MapChange<Value> last = lastReceived.get(change.key());
        Version had = last == null ? Version.ABSENT : Observer.versionOf(last.versioned());
        boolean isKnown = !had.isAbsent() && !(skipsContents && observer.world.store.hasLostCommitsSince(had));

        accept(change);
        boolean isNamed = Objects.equals(previous, observer.ledger.valueAt(change.previous()));
        boolean mayBeUnknown =
                !skipsContents || inContents || skipsRunningLoad || observer.peers.feed.hasGapSince(contentsEnd);
        boolean fitsUnreceivedEntry = previous == null ? isNamed || mayBeUnknown : isNamed && skipsContents;
        observer.check(
                isKnown ? isNamed && change.previous().equals(had) : fitsUnreceivedEntry,
                "F58",
                "receives %s at %s as the previous value of '%s', and has %s",
                previous,
                change.previous(),
                change.key(),
                had);
        if (inContents && reloads && isKnown) {
            observer.world.reach(Situation.PREVIOUS_VALUE_IN_RESET);
        }
    }

    void accept(MapChange<Value> change) {
        checkIsTrue(change);
        if (inContents && contentsEnd == Journal.NEVER) {
            beginContents();
        }
        Change stored = stored(change);
        if (stored != null) {
            checkContinues(change, stored);
            checkIsNew(change, stored);
            observer.checkViewsShow(stored);
            noteIfBeyondBuffer(stored);
            position = stored.version();
        } else if (!inContents) {
            requireReset("F35", "receives an inferred removal of '%s' without a reset", change.key());
        }
        if (!change.versioned().present()) {
            checkCanBeRemoved(change);
        }
        put(change);
    }

    /** Accepts one of the earlier removals that a take-over repeats. */
    void acceptEarlierRemoval(MapChange<Value> change) {
        checkIsTrue(change);
        put(change);
    }

    private void put(MapChange<Value> change) {
        lastReceived.put(change.key(), change);
        if (change.versioned().present()) {
            entries.put(change.key(), change.versioned().version());
        } else {
            entries.remove(change.key());
        }
    }

    private void checkIsTrue(MapChange<Value> change) {
        String key = change.key();
        observer.check(scope.test(key), "F24", "receives the foreign key '%s'", key);
        observer.ledger.checkIsStored(observer.node, key, change.versioned());
        if (change.removalInferred()) {
            boolean isAbsent = momentsOf(change)
                    .anyMatch(moment -> journal.entryAt(key, moment).isAbsent());
            observer.check(change.cause() == Change.Cause.DELETE, "F35", "receives an inferred expiry of '%s'", key);
            observer.check(
                    isAbsent,
                    "F35",
                    "receives an inferred removal of '%s', which exists at %s",
                    key,
                    change.versioned().version());
        } else {
            Change stored = stored(change);
            observer.check(stored != null, "F35", "receives a change of '%s' that the store has not made", key);
            observer.check(
                    stored == null || stored.cause() == change.cause(), "S11", "receives a wrong cause for '%s'", key);
        }
    }

    /** The version of an inferred removal has no link, so it names one position in each history. */
    private IntStream momentsOf(MapChange<Value> inferred) {
        Version version = inferred.versioned().version();
        return journal.momentsOfHead(
                head -> head.revision() == version.revision() && !head.isNewerThan(version), (int) version.revision());
    }

    /** Contents after a reset are only the difference. Their previous versions are those that the listener has. */
    private void checkIsNew(MapChange<Value> change, Change stored) {
        String key = change.key();
        if (earlier != null) {
            earlier.check(key, Observer.versionOf(change.versioned()));
            observer.check(
                    !skipsContents || !earlier.include(stored), "F55", "receives the earlier %s", stored.version());
        }
        Version had = entries.getOrDefault(key, Version.ABSENT);
        if (!takesSnapshots && !skipsContents) {
            observer.check(!had.equals(stored.version()), "F57", "receives '%s' at %s again", key, had);
            observer.check(
                    change.previous().equals(had) || change.previous().equals(stored.previous()),
                    "F58",
                    "receives %s as the previous version of '%s', and has %s",
                    change.previous(),
                    key,
                    had);
        }
    }

    private void checkContinues(MapChange<Value> change, Change stored) {
        int moment = journal.momentOf(stored.version());
        if ((!inContents || knowsHeadOfContents) && !isNext(stored)) {
            requireReset("F1", "has missed or repeated a change between %s and %s", position, stored.version());
        }
        if (inContents && moment > contentsEnd) {
            endContents(stored, moment);
        }
        if (!inContents && !change.previous().equals(stored.previous())) {
            requireReset("F24", "receives %s as the version before %s", change.previous(), stored.version());
        }
    }

    private void noteIfBeyondBuffer(Change change) {
        Sizes sizes = observer.world.sizes;
        int lag = journal.now() - journal.momentOf(change.version());
        if (!inContents && sizes.listenerBuffer() == 0 && lag * MIN_CHANGE_BYTES > sizes.budgetBytes()) {
            observer.world.reach(Situation.LISTENER_BEHIND_BUFFER);
        }
    }

    /** A subscription of keys needs no reset if the store has lost only changes of other keys. */
    private boolean isNext(Change change) {
        if (journal.isLost(position)
                && journal.findDifference(entries, journal.momentOf(change.version()) - 1, scope) == null) {
            return true;
        }
        List<Change> unread = journal.between(position, change.version(), scope);
        return unread != null && unread.size() == 1;
    }

    private void endContents(Change first, int moment) {
        inContents = false;
        List<Change> unread = journal.between(journal.headAt(contentsEnd), first.version(), scope);
        if (mayHoldLostEntries()) {
            entries.clear();
            entries.putAll(journal.entriesAt(moment - 1, scope));
        }
        String key = journal.findDifference(entries, moment - 1, scope);
        if (unread != null && unread.size() > 1) {
            requireReset(
                    "F33", "has missed %s after its contents", unread.get(0).version());
        } else if (key != null) {
            requireReset(
                    "S32",
                    "has '%s' at %s instead of %s when it receives %s",
                    key,
                    entries.getOrDefault(key, Version.ABSENT),
                    journal.entryAt(key, moment - 1),
                    first.version());
        }
    }

    /** The entries that stand for skipped contents can be lost before the node receives them, which causes no reset. */
    private boolean mayHoldLostEntries() {
        return skipsContents && journal.hasLossAfter(contentsEnd);
    }

    /** During a load, the store may remove an entry before the listener has received it. */
    private void checkCanBeRemoved(MapChange<Value> removal) {
        String key = removal.key();
        MapChange<Value> last = lastReceived.get(key);
        observer.check(
                last == null
                        || last.versioned().present()
                        || !last.previous().equals(removal.previous())
                        || observer.world.store.hasLostCommitsSince(removal.previous()),
                "F35",
                "receives the removal of '%s' at %s twice",
                key,
                removal.previous());
        if (removal.removalInferred()) {
            observer.world.reach(Situation.INFERRED_REMOVAL);
            observer.check(
                    removal.previous().equals(entries.get(key)) || skipsContents,
                    "F58",
                    "receives an inferred removal of '%s' at %s, which it does not have",
                    key,
                    removal.previous());
        } else if (inContents && reloads && entries.containsKey(key) && !observer.isSlow()) {
            observer.world.reach(Situation.REMOVAL_DURING_RELOAD);
        }
    }

    private void requireReset(String guarantee, String problem, Object... arguments) {
        observer.check(wasReset.getAsBoolean(), guarantee, problem, arguments);
        beginContents();
    }

    private @Nullable Change stored(MapChange<Value> change) {
        return observer.stored(change.key(), change.versioned().version());
    }

    // --- the whole copy ---------------------------------------------------------------------------------------------

    /** Checks that the store has had exactly these entries. The last contents may end with removals that the listener did not need. */
    void checkIsConsistent() {
        int reached = journal.momentOf(position);
        int first = inContents ? newestWrite() : reached;
        for (int moment = first; moment <= journal.now(); moment++) {
            if (journal.findDifference(entries, moment, scope) == null) {
                return;
            }
        }
        observer.checkEqualsStore(entries, reached, scope, "F5");
    }

    private int newestWrite() {
        return entries.values().stream().mapToInt(journal::momentOf).max().orElse(0);
    }

    void checkHasReached(int moment) {
        if (!skipsContents && !lacksEntries) {
            observer.checkIsNotBehind(entries, moment, scope, "F33");
        }
    }

    void checkAtRest() {
        if (!skipsContents) {
            observer.checkEqualsStore(entries, journal.now(), scope, "F5");
        } else if (!(inContents && mayHoldLostEntries()) && !wasReset.getAsBoolean()) {
            observer.checkEqualsStore(entries, journal.now(), scope, "F42");
        }
    }
}
