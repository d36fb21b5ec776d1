package io.distsync.simulation;

import io.distsync.MapChange;
import io.distsync.SyncMap;
import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.internal.read.ViewReader;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A browser that follows a prefix or an entry. This class makes the calls of {@link ViewReader} that the starter's {@code
 * StreamProtocol} makes for a stream without a filter. A slow browser leaves the reader alone for a while, and blocks no thread. Some
 * readers continue from the log, as that of {@code SyncFlux.changes} does.
 */
final class StreamObserver extends Observer {

    /** The entries of a stream: one entry, or those with a prefix. */
    record Source(String key, boolean isEntry) {

        boolean contains(String other) {
            return isEntry ? other.equals(key) : other.startsWith(key);
        }
    }

    private enum Phase {
        STARTING,
        REPLAYING,
        CONTENTS,
        LIVE
    }

    private final Source source;
    private final ViewReader<Value> reader;
    private final EarlierResults earlier;
    private final boolean continuesFromLog;
    private final Map<String, Version> entries = new HashMap<>();
    private final List<String> keysOfBatch = new ArrayList<>();
    private Phase phase = Phase.STARTING;
    private boolean ready = true;

    /** The id of the last complete message. */
    private @Nullable Version id;

    /** The node that has sent the id, until the stream has resumed from it or has given up. */
    private @Nullable String resumedFrom;

    private ViewReader<Value>.@Nullable Replay replay;
    private Version start = Version.ABSENT;
    private Version position = Version.ABSENT;

    StreamObserver(TopicWorkload workload, SimulatedNode node, SyncMap<Value> map, Source source) {
        super(workload, node, (source.isEntry() ? "stream of '" : "stream of the prefix '") + source.key() + "'");
        this.source = source;
        earlier = new EarlierResults(this, source::contains);
        continuesFromLog = !source.isEntry() && world.random.nextInt(3) == 0;
        reader = source.isEntry() ? ViewReader.ofEntry(map, source.key()) : ViewReader.ofMap(map, source.key());
        if (continuesFromLog) {
            note("continues from the log");
            reader.continueFromLog();
        }
        reader.start(this::step);
        onOpened(reader::close);
    }

    /** Connects a browser that has the messages of this stream so far to the given node. */
    StreamObserver resumeOn(SimulatedNode next, SyncMap<Value> map) {
        StreamObserver resumed = new StreamObserver(workload, next, map, source);
        if (id != null) {
            resumed.note("resumes after %s from %s", id, node.name);
            resumed.id = id;
            resumed.resumedFrom = node.name;
            resumed.entries.putAll(journal.entriesAt(journal.momentOf(id), source::contains));
        }
        return resumed;
    }

    private boolean step() {
        if (!ready || !isOpen()) {
            return false;
        }
        return switch (phase) {
            case STARTING -> start();
            case REPLAYING -> continueReplay();
            case CONTENTS -> continueContents();
            case LIVE -> sendCommit(reader.poll()) || restartAfterGap();
        };
    }

    private boolean start() {
        Version head = reader.restart();
        if (head == null) {
            return false;
        }
        start = head;
        if (resumedFrom != null && id != null && id.revision() <= head.revision()) {
            reader.skipContents();
            replay = reader.replay(id, head);
            phase = Phase.REPLAYING;
        } else if (resumedFrom != null && reader.feedState() != FeedState.CURRENT) {
            return false;
        } else {
            note("receives contents at %s", head);
            resumedFrom = null;
            entries.clear();
            phase = Phase.CONTENTS;
        }
        return true;
    }

    private boolean continueReplay() {
        ViewReader<Value>.Replay running = Objects.requireNonNull(replay);
        if (sendCommit(running.poll())) {
            return true;
        }
        if (running.hasFailed()) {
            world.reach(Situation.STREAM_REFUSED_TO_RESUME);
            phase = Phase.STARTING;
        } else if (running.isComplete()) {
            if (!node.name.equals(resumedFrom)) {
                world.reach(Situation.STREAM_RESUMED_ON_ANOTHER_NODE);
            }
            endContents(start, "F46");
        } else {
            return false;
        }
        resumedFrom = null;
        return true;
    }

    private boolean continueContents() {
        if (reader.isConsistent()) {
            endContents(position, "F45");
            return true;
        }
        return send(reader.scan()) || send(reader.poll()) || restartAfterGap();
    }

    private void endContents(Version end, String guarantee) {
        note("has its contents at %s", end);
        checkEqualsStore(entries, journal.momentOf(end), source::contains, guarantee);
        earlier.checkContents(entries);
        id = end;
        phase = Phase.LIVE;
    }

    private boolean restartAfterGap() {
        if (!reader.hasGap()) {
            return false;
        }
        note("has a gap after %s", position);
        if (continuesFromLog || world.sizes.buffersEverything()) {
            checkResetIsNeeded(phase == Phase.LIVE ? Objects.requireNonNull(id) : start);
        }
        if (isSlow() && !world.store.hasLostCommitsSince(position)) {
            world.reach(Situation.GAP_OF_SLOW_STREAM);
        }
        phase = Phase.STARTING;
        return true;
    }

    /** Compares only the keys that the browser has received or the store has changed since the last id. */
    private boolean sendCommit(ViewReader.@Nullable Batch<Value> commit) {
        Version before = Objects.requireNonNull(id);
        if (!send(commit)) {
            return false;
        }
        id = position;
        List<Change> changes = journal.between(before, position, source::contains);
        int moment = journal.momentOf(position);
        if (changes == null) {
            checkEqualsStore(entries, moment, source::contains, "F45");
        } else {
            check(
                    changes.stream().map(Change::key).toList().equals(keysOfBatch),
                    "F57",
                    "has missed or repeated a change between %s and %s",
                    before,
                    position);
            changes.forEach(change -> checkEntry(change.key(), moment));
            keysOfBatch.forEach(key -> checkEntry(key, moment));
        }
        return true;
    }

    private boolean send(ViewReader.@Nullable Batch<Value> batch) {
        if (batch == null) {
            return false;
        }
        position = batch.end();
        note("receives a batch at %s", position);
        check(batch.failure() == null, "F12", "receives %s", batch.failure());
        if (phase == Phase.LIVE) {
            checkViewsShow(journal.find(position));
        }
        keysOfBatch.clear();
        batch.changes().forEachRemaining(this::apply);
        long millis = nextDelayMillis();
        if (millis > 0) {
            ready = false;
            node.process.after(millis, () -> {
                ready = true;
                reader.wake();
            });
        }
        return true;
    }

    private void apply(MapChange<Value> change) {
        String key = source.isEntry() ? source.key() : change.key();
        check(source.contains(key), "F47", "receives the foreign key '%s'", key);
        ledger.checkIsStored(node, key, change.versioned());
        entries.put(key, versionOf(change.versioned()));
        keysOfBatch.add(key);
    }

    private void checkEntry(String key, int moment) {
        if (!journal.entryAt(key, moment).equals(entries.getOrDefault(key, Version.ABSENT))) {
            checkEqualsStore(entries, moment, key::equals, "F45");
        }
    }

    @Override
    void checkHasReached(int moment) {
        if (!isSlow()) {
            checkIsNotBehind(entries, moment, source::contains, "F45");
        }
    }

    @Override
    void checkAtRest() {
        check(phase == Phase.LIVE, "F46", "has neither resumed nor received its contents");
        checkEqualsStore(entries, journal.now(), source::contains, "F45");
    }
}
