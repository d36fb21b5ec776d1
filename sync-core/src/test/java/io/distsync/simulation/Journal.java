package io.distsync.simulation;

import io.distsync.backend.Change;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Every change that the store has made to one topic, also after it has trimmed or lost them. The checks compare with it.
 *
 * <p>The journal numbers the states of the topic, and calls such a number a <em>moment</em>. Each change and each loss of commits
 * begins the next moment. Unlike revisions, moments therefore never repeat.
 */
public final class Journal {

    /** Stands for a moment that does not exist. */
    static final int NEVER = -1;

    /** The version that an entry has from a moment on. It is {@link Version#ABSENT} after a removal. */
    private record EntryState(int moment, Version version) {}

    private record Appended(Change change, int moment) {}

    /** A link identifies a position, whatever epoch a head reports. */
    private final Map<Long, Appended> byLink = new HashMap<>();

    private final List<Version> headsByMoment = new ArrayList<>(List.of(Version.ABSENT));
    private final Map<String, List<EntryState>> statesByKey = new HashMap<>();
    private final List<Change> surviving = new ArrayList<>();
    private final Set<Version> lost = new HashSet<>();
    private final List<Consumer<Change>> observers = new ArrayList<>();
    private int lastLoss = NEVER;

    /** Passes each later change to the observer, which must not call the store. */
    public void observe(Consumer<Change> observer) {
        observers.add(observer);
    }

    void append(Change change) {
        surviving.add(change);
        headsByMoment.add(change.version());
        byLink.put(change.version().link(), new Appended(change, now()));
        setEntry(change.key(), change.isTombstone() ? Version.ABSENT : change.version());
        observers.forEach(observer -> observer.accept(change));
    }

    void loseAfter(Version position) {
        Map<String, Version> restored = new HashMap<>();
        while (surviving.size() > position.revision()) {
            Change change = surviving.remove(surviving.size() - 1);
            lost.add(change.version());
            restored.put(change.key(), change.previous());
        }
        headsByMoment.add(head());
        restored.forEach(this::setEntry);
        lastLoss = now();
    }

    private void setEntry(String key, Version version) {
        statesByKey.computeIfAbsent(key, absent -> new ArrayList<>()).add(new EntryState(now(), version));
    }

    // --- changes ----------------------------------------------------------------------------------------------------

    public Version head() {
        return surviving.isEmpty()
                ? Version.ABSENT
                : surviving.get(surviving.size() - 1).version();
    }

    @Nullable
    Change find(Version version) {
        Appended found = byLink.get(version.link());
        return found != null && found.change().version().equals(version) ? found.change() : null;
    }

    public boolean isLost(Version version) {
        return lost.contains(version);
    }

    /** Returns the surviving changes after a position that is not lost. */
    List<Change> after(Version position) {
        return surviving.subList((int) position.revision(), surviving.size());
    }

    /** Returns the changes of these keys that lead from one position to another, or {@code null} if no history does. */
    @Nullable
    List<Change> between(Version from, Version to, Predicate<String> keys) {
        List<Change> changes = new ArrayList<>();
        for (long link = to.link(); link != from.link(); ) {
            Appended found = byLink.get(link);
            if (found == null || found.change().version().revision() <= from.revision()) {
                return null;
            }
            if (keys.test(found.change().key())) {
                changes.add(found.change());
            }
            link = found.change().previousLink();
        }
        Collections.reverse(changes);
        return changes;
    }

    /** Returns the last version of the commit that contains a change. */
    Version endOfCommit(Change change) {
        return headAt(momentOf(change.version()) + change.count() - 1 - change.index());
    }

    // --- moments ----------------------------------------------------------------------------------------------------

    int now() {
        return headsByMoment.size() - 1;
    }

    Version headAt(int moment) {
        return headsByMoment.get(moment);
    }

    boolean hasLossAfter(int moment) {
        return lastLoss > moment;
    }

    /** Returns the moment at which the topic first had this head, or {@link #NEVER}. */
    int momentOf(Version position) {
        Appended found = byLink.get(position.link());
        return found != null ? found.moment() : position.revision() == 0 ? 0 : NEVER;
    }

    /** Returns the moments from the given one on at which the head has matched. */
    IntStream momentsOfHead(Predicate<Version> matches, int since) {
        return IntStream.rangeClosed(since, now()).filter(moment -> matches.test(headAt(moment)));
    }

    // --- entries ----------------------------------------------------------------------------------------------------

    public boolean hasNoEntries() {
        return entriesAt(now(), key -> true).isEmpty();
    }

    /** Returns the version of an entry, or {@link Version#ABSENT}. */
    Version entryAt(String key, int moment) {
        List<EntryState> states = statesSince(key, moment);
        return states.isEmpty() || states.get(0).moment() > moment
                ? Version.ABSENT
                : states.get(0).version();
    }

    /** Returns the first moment from the given one on at which the entry has had this version, or {@link #NEVER}. */
    int firstMomentOfEntry(String key, Version version, int since) {
        if (entryAt(key, since).equals(version)) {
            return since;
        }
        for (EntryState state : statesSince(key, since)) {
            if (state.version().equals(version)) {
                return state.moment();
            }
        }
        return NEVER;
    }

    /** Returns whether the entry has had this version at the given moment or later. */
    boolean hasHeld(String key, Version version, int since) {
        Change change = find(version);
        boolean isWrittenSince =
                change != null && !change.isTombstone() && change.key().equals(key) && momentOf(version) >= since;
        return isWrittenSince || firstMomentOfEntry(key, version, since) != NEVER;
    }

    /** Returns the state at the moment, if the key was written by then, and all later states. */
    private List<EntryState> statesSince(String key, int moment) {
        List<EntryState> states = statesByKey.getOrDefault(key, List.of());
        int first = 0;
        for (int end = states.size(); end - first > 1; ) {
            int middle = (first + end) >>> 1;
            if (states.get(middle).moment() > moment) {
                end = middle;
            } else {
                first = middle;
            }
        }
        return states.subList(first, states.size());
    }

    /** Returns the keys that the topic has ever had. */
    Set<String> keys() {
        return statesByKey.keySet();
    }

    Map<String, Version> entriesAt(int moment, Predicate<String> keys) {
        Map<String, Version> entries = new HashMap<>();
        for (String key : keys()) {
            Version version = keys.test(key) ? entryAt(key, moment) : Version.ABSENT;
            if (!version.isAbsent()) {
                entries.put(key, version);
            }
        }
        return entries;
    }

    /** Returns one of these keys whose entry differs from the store at that moment, or {@code null} if none does. */
    @Nullable
    String findDifference(Map<String, Version> entries, int moment, Predicate<String> keys) {
        for (String key : keys()) {
            if (keys.test(key) && !entryAt(key, moment).equals(entries.getOrDefault(key, Version.ABSENT))) {
                return key;
            }
        }
        return null;
    }
}
