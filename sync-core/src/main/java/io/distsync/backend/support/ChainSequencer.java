package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.backend.Page;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The sequencer for a whole topic, in which each change links to its predecessor. */
final class ChainSequencer implements Sequencer {

    /*
     * Invariants.
     * - Each delivered commit continues the position, and its last change becomes the new position.
     * - `delivered` contains only versions of the current history. A snapshot or a resume clears it.
     * - In CAUGHT_UP, the buffer holds at most the start of the next commit, and `needsVerification` is false.
     * - In READING_LOG, exactly one read is pending. Live commits are still delivered, so the page may start before the
     *   position. `delivered` identifies the overlap. If the overlap is too long, the read is repeated from the new
     *   position.
     * - The pages of a snapshot are read at different times, so the chain must pass through the head of each later page
     *   (`pageHeads`). Otherwise a page shows entries of a rewound history, which no change would ever correct.
     *
     * Memory is bounded by the recent versions, the buffer's budget, and one version per snapshot page.
     */

    private static final int RECENT_VERSIONS = 64;
    private static final long BUFFER_BYTES = 4 << 20;

    private final Output output;
    private final ReorderBuffer buffer;
    private final RecentVersions delivered = new RecentVersions(RECENT_VERSIONS);
    private final Deque<Version> pageHeads = new ArrayDeque<>(0);
    private Phase phase = Phase.NO_POSITION;
    private Version position = Version.ABSENT;
    private Version requestedAfter = Version.ABSENT;
    private long logReads;
    private boolean needsVerification;
    private boolean snapshotStarted;

    ChainSequencer(Output output) {
        this(output, BUFFER_BYTES);
    }

    ChainSequencer(Output output, long bufferBytes) {
        this.output = output;
        this.buffer = new ReorderBuffer(bufferBytes);
    }

    @Override
    public void live(List<Change> changes) {
        if (phase != Phase.NO_POSITION && isNextCommit(changes, 0)) {
            deliver(changes);
        } else {
            changes.forEach(this::bufferOrDrop);
        }
        if (phase != Phase.NO_POSITION && !buffer.isEmpty()) {
            deliverBuffered();
            requestLogIfNeeded();
        }
    }

    @Override
    public void head(Version head) {
        if (phase == Phase.NO_POSITION || !HashChain.samePosition(head, position)) {
            verify();
        }
    }

    @Override
    public void verify() {
        needsVerification = true;
        requestLogIfNeeded();
    }

    @Override
    public boolean page(History page) {
        if (phase != Phase.READING_LOG) {
            return true;
        }
        if (page instanceof History.Gone gone) {
            if (requestedAfter.equals(position)) {
                reset(gone);
            } else {
                requestLog(); // live commits have advanced beyond the requested position
            }
            return true;
        }
        History.Changes response = (History.Changes) page;
        boolean chained = deliverFromLog(response.changes());
        if (phase == Phase.NO_POSITION) {
            return true;
        }
        if (chained && (!response.head().isNewerThan(position) || HashChain.samePosition(response.head(), position))) {
            finishLogRead(response.head());
            return true;
        }
        if (requestedAfter.equals(position)) {
            return false;
        }
        requestLog();
        return true;
    }

    @Override
    public void awaitSnapshot(boolean attached) {
        phase = Phase.NO_POSITION;
        snapshotStarted = false;
        buffer.clear();
        pageHeads.clear();
        needsVerification = !attached;
    }

    @Override
    public boolean isUnchangedIn(Page page) {
        return false;
    }

    @Override
    public void snapshot(Page page) {
        if (!snapshotStarted) {
            snapshotStarted = true;
            moveTo(page.head());
        } else if (!HashChain.samePosition(page.head(), pageHeads.isEmpty() ? position : pageHeads.getLast())) {
            pageHeads.add(page.head());
        }
        if (!page.more()) {
            phase = Phase.CAUGHT_UP;
            needsVerification |= !pageHeads.isEmpty();
            deliverBuffered();
            requestLogIfNeeded();
        }
    }

    @Override
    public void resume(Version from) {
        moveTo(from);
        pageHeads.clear();
        phase = Phase.READING_LOG;
        requestLog();
    }

    @Override
    public Version position() {
        return position;
    }

    @Override
    public boolean isCaughtUp() {
        return phase == Phase.CAUGHT_UP;
    }

    /** Discards the position and requests a reset. Unlike the other methods, {@link Output#deliver} may call it. */
    void reset() {
        reset(new History.Gone(position, position));
    }

    private void moveTo(Version version) {
        position = version;
        delivered.clear();
        delivered.add(version);
    }

    /** Returns whether the changes continue the position and form one commit, from the given index to its end. */
    private boolean isNextCommit(List<Change> changes, int firstIndex) {
        int size = changes.size();
        Version at = position;
        for (int i = 0; i < size; i++) {
            Change change = changes.get(i);
            if (change.index() != firstIndex + i
                    || change.count() != firstIndex + size
                    || !HashChain.continues(at, change)) {
                return false;
            }
            at = change.version();
        }
        return size > 0;
    }

    private void deliver(List<Change> commit) {
        int size = commit.size();
        Version last = commit.get(size - 1).version();
        if (!pageHeads.isEmpty() && !passesPageHeads(last)) {
            reset(new History.Gone(position, last));
            return;
        }
        for (int i = 0; i < size; i++) {
            delivered.add(commit.get(i).version());
        }
        position = last;
        output.deliver(commit);
    }

    /** A head is always the end of a commit, so the chain either meets it exactly or has missed it. */
    private boolean passesPageHeads(Version last) {
        Version next = pageHeads.getFirst();
        if (HashChain.samePosition(next, last)) {
            pageHeads.removeFirst();
            return true;
        }
        return next.isNewerThan(last);
    }

    private void bufferOrDrop(Change change) {
        Version version = change.version();
        if (phase == Phase.NO_POSITION || version.isNewerThan(position)) {
            if (!buffer.add(change, logReads)) {
                verify();
            }
        } else if (!delivered.contains(version)) {
            verify();
        }
    }

    private void deliverBuffered() {
        needsVerification |= buffer.dropUpTo(position, delivered, logReads);
        List<Change> commit = buffer.takeCommitAfter(position);
        while (commit != null) {
            deliver(commit);
            if (phase == Phase.NO_POSITION) {
                return;
            }
            needsVerification |= buffer.dropUpTo(position, delivered, logReads);
            commit = buffer.takeCommitAfter(position);
        }
    }

    private boolean deliverFromLog(List<Change> changes) {
        int from = 0;
        while (from < changes.size()) {
            Change first = changes.get(from);
            // A subscription may start inside a commit. The log then begins with the rest of that commit.
            int to = Math.min(changes.size(), from + first.count() - first.index());
            if (delivered.contains(first.version())) {
                from++;
                continue;
            }
            List<Change> commit = to - from == changes.size() ? changes : List.copyOf(changes.subList(from, to));
            if (!isNextCommit(commit, first.index())) {
                return false;
            }
            deliver(commit);
            if (phase == Phase.NO_POSITION) {
                return true;
            }
            from = to;
        }
        return true;
    }

    private void finishLogRead(Version head) {
        // Drop first. A change of a lost history may link to the head, although the log shows that nothing follows.
        buffer.dropReceivedBefore(logReads);
        deliverBuffered();
        if (phase == Phase.NO_POSITION) {
            return;
        }
        if (!pageHeads.isEmpty()) {
            reset(new History.Gone(position, head));
            return;
        }
        phase = Phase.CAUGHT_UP;
        requestLogIfNeeded();
    }

    private void requestLogIfNeeded() {
        if (phase == Phase.CAUGHT_UP && (needsVerification || buffer.hasGapAfter(position))) {
            requestLog();
        }
    }

    private void requestLog() {
        phase = Phase.READING_LOG;
        needsVerification = false;
        logReads++;
        requestedAfter = position;
        output.requestLog(position);
    }

    private void reset(History.Gone gone) {
        phase = Phase.NO_POSITION;
        pageHeads.clear();
        output.reset(position, gone);
    }
}
