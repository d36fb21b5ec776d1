package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.backend.Page;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Queue;

/**
 * The sequencer for a fixed set of keys: a {@link ChainSequencer} with a filter behind it and a shortcut around it.
 *
 * <p>The feed withholds the commits of other keys, so a live commit rarely links to the position. The shortcut delivers it
 * anyway if each change names the version that its key is known to have. The chain sequencer handles every other case.
 */
final class KeySequencer implements Sequencer {

    /*
     * Verification. The chain sequencer does not see the shortcut and stays behind. When it next reads the log, it passes
     * over the same changes. `unverifiedLinks` is a checksum: the shortcut adds the link of each change, and the pass over
     * the log subtracts it. A remainder means that a change was missed or rewound, and causes a reset.
     *
     * Order. The versions of one key say nothing about the order between keys. That order comes from the feed, which sees
     * the whole topic and reports each gap through liveAfterGap.
     *
     * Limit. If a feed silently loses both the creation and the deletion of an entry, the next change of that key still
     * takes the shortcut. The listener then misses the pair, but its state is correct. The next log read detects
     * the missing pair and causes a reset.
     */

    private static final long MAX_DEFERRED_BYTES = 1 << 20;

    private final Output output;
    private final KeyVersions keys;
    private final ChainSequencer chain = new ChainSequencer(new Filter(), MAX_DEFERRED_BYTES);

    /** The live commits that have arrived during the pending read. */
    private final Queue<List<Change>> deferred = new ArrayDeque<>(0);

    private long deferredBytes;
    private Version position = Version.ABSENT;
    private long unverifiedLinks;

    KeySequencer(Collection<String> keys, Output output) {
        this.keys = new KeyVersions(keys);
        this.output = output;
    }

    @Override
    public void live(List<Change> commit) {
        List<Change> changes = keys.filter(commit);
        if (changes.isEmpty()) {
            return;
        }
        if (!chain.isCaughtUp()) {
            defer(changes);
        } else if (keys.areContinuedBy(changes, position)) {
            unverifiedLinks += sumOfLinks(changes);
            position = lastVersion(changes);
            deliverInScope(changes);
        } else if (!keys.haveSeen(changes)) {
            chain.verify();
        }
    }

    @Override
    public void liveAfterGap(List<Change> commit) {
        if (!lastVersion(commit).isNewerThan(chain.position())) {
            return; // already delivered, or part of a lost history
        }
        if (unverifiedLinks != 0 && chain.isCaughtUp()) {
            chain.verify();
        } else {
            chain.live(commit);
            finishIfCaughtUp();
        }
    }

    @Override
    public boolean page(History page) {
        boolean accepted = chain.page(page);
        finishIfCaughtUp();
        return accepted;
    }

    @Override
    public void awaitSnapshot(boolean attached) {
        dropDeferred();
        chain.awaitSnapshot(attached);
    }

    @Override
    public void snapshot(Page page) {
        // If a rewind affected only other keys, the listener sees no reset, so its position must not move back.
        if (!position.isNewerThan(page.head()) || !isUnchangedIn(page)) {
            position = page.head();
        }
        unverifiedLinks = 0;
        keys.load(page);
        chain.snapshot(page);
        finishIfCaughtUp();
    }

    @Override
    public void resume(Version from) {
        position = from;
        chain.resume(from);
    }

    @Override
    public boolean isUnchangedIn(Page page) {
        return keys.areUnchangedIn(page);
    }

    @Override
    public void head(Version head) {
        if (unverifiedLinks == 0) {
            chain.head(head);
        } else {
            chain.verify(); // A head at the chain's position means that the store has lost the later changes.
        }
    }

    @Override
    public void verify() {
        chain.verify();
    }

    @Override
    public Version position() {
        return position;
    }

    @Override
    public boolean isCaughtUp() {
        return chain.isCaughtUp();
    }

    private void finishIfCaughtUp() {
        if (chain.isCaughtUp() && unverifiedLinks != 0) {
            chain.reset();
        }
        while (chain.isCaughtUp() && !deferred.isEmpty()) {
            live(deferred.remove());
        }
    }

    private void deliverInScope(List<Change> changes) {
        keys.apply(changes);
        output.deliver(changes);
    }

    private void defer(List<Change> changes) {
        deferred.add(changes);
        deferredBytes += changes.stream().mapToLong(ReorderBuffer::size).sum();
        if (deferredBytes > MAX_DEFERRED_BYTES) {
            dropDeferred();
            chain.verify();
        }
    }

    private void dropDeferred() {
        deferred.clear();
        deferredBytes = 0;
    }

    private static long sumOfLinks(List<Change> changes) {
        long sum = 0;
        for (Change change : changes) {
            sum += change.version().link();
        }
        return sum;
    }

    private static Version lastVersion(List<Change> changes) {
        return changes.get(changes.size() - 1).version();
    }

    /** Receives every commit of the topic from the chain sequencer, in order. */
    private final class Filter implements Output {

        @Override
        public void deliver(List<Change> commit) {
            List<Change> changes = keys.filter(commit);
            if (!commit.get(0).version().isNewerThan(position)) {
                unverifiedLinks -= sumOfLinks(changes);
            } else if (unverifiedLinks != 0) {
                chain.reset();
            } else if (!changes.isEmpty()) {
                deliverInScope(changes);
            }
            if (unverifiedLinks == 0 && chain.position().isNewerThan(position)) {
                position = chain.position();
            }
        }

        @Override
        public void requestLog(Version after) {
            dropDeferred(); // the log contains these commits
            output.requestLog(after);
        }

        @Override
        public void reset(Version from, History.Gone gone) {
            output.reset(position, gone);
        }
    }
}
