package io.distsync.internal.call;

import static java.util.Objects.requireNonNull;

import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.version.Version;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lets an iteration over a map follow the writes of its own thread. Thread-safe, because any thread may report their outcome. */
final class Iteration {

    /** The entries of the page that the iteration has not shown. */
    private final Map<String, Entry> unshown = new HashMap<>();

    /** The revisions after {@link #start} that belong to entries which the thread has created. */
    private final BitSet created = new BitSet();

    /** The earlier entries beyond the page that the thread has removed. Writing one again creates no new key. */
    private final Set<String> removed = new HashSet<>();

    private @Nullable Version start;
    private String endOfPage = "";
    private @Nullable String shownKey;

    /** The version that the thread has given the shown entry since. */
    private Version rewritten = Version.ABSENT;

    private long writes;

    synchronized void onPage(Page page) {
        start = start == null ? page.head() : start;
        for (Entry entry : page.entries()) {
            endOfPage = entry.key();
            removed.remove(endOfPage);
            if (!isCreated(entry.version())) {
                unshown.put(endOfPage, entry);
            }
        }
    }

    /** Omits the entries that the thread has created, because a loop that copies each entry would otherwise never end. */
    synchronized boolean includes(Entry entry) {
        return unshown.containsKey(entry.key());
    }

    /** Returns an entry of the page as the thread has left it. */
    synchronized Entry show(Entry entry) {
        shownKey = entry.key();
        rewritten = Version.ABSENT;
        return requireNonNull(unshown.remove(entry.key()));
    }

    synchronized Version expectedVersion(Entry shown) {
        return rewritten.isNewerThan(shown.version()) ? rewritten : shown.version();
    }

    synchronized long writes() {
        return writes;
    }

    /** Returns the receiver of the changes of a write that the thread starts now. */
    synchronized Consumer<Change> onWrite() {
        writes++;
        String keyAtCall = shownKey;
        return change -> onChange(change, keyAtCall);
    }

    private synchronized void onChange(Change change, @Nullable String keyAtCall) {
        String key = change.key();
        Payload payload = change.payload();
        if (change.isTombstone()) {
            if (key.compareTo(endOfPage) > 0 && !isCreated(change.previous())) {
                removed.add(key);
            }
        } else if (key.equals(shownKey)) {
            rewritten = key.equals(keyAtCall) ? change.version() : rewritten;
        } else if (unshown.containsKey(key)) {
            if (payload != null) {
                unshown.put(key, new Entry(key, payload, change.version(), null));
            }
        } else if (change.previous().isAbsent() ? !removed.remove(key) : isCreated(change.previous())) {
            created.set(indexOf(change.version()));
        }
    }

    private boolean isCreated(Version version) {
        int index = indexOf(version);
        return index > 0 && created.get(index);
    }

    /** Returns 0 for a version that has no bit. The bits take at most 16 MiB. */
    private int indexOf(Version version) {
        long distance = start == null || start.epoch() != version.epoch() ? 0 : version.revision() - start.revision();
        return distance > 0 && distance < 1 << 27 ? (int) distance : 0;
    }
}
