package io.distsync.boot.web;

import io.distsync.MapChange;
import io.distsync.backend.FeedState;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.read.ViewReader;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides what one browser receives. The caller asks for the next bytes whenever the connection can take them. This class has no
 * thread or lock, and knows no web server.
 */
final class StreamProtocol {

    /*
     * Invariant. After each message, the browser has exactly the visible entries at the position of its id. An id is empty if this
     * node could not decode a value, because another node would take that value for delivered.
     *
     * Resuming. The log names the keys that have changed since the id, and the contents supply their values. The values in the log
     * are never sent, because the id may be older than the browser's right to read them.
     *
     * Resuming under a filter. The log has no old values, so a node cannot derive which keys the browser has. It guesses them: an
     * entry that has not changed since the id was as visible as it is now, and any other as visible as after its next change. The
     * id carries a fingerprint of the true keys. If the guess differs, the browser receives new contents.
     */

    private static final long RETRY_MILLIS = 1_000;
    private static final long RETRY_AFTER_FAILURE_MILLIS = 10_000;

    /** Bounds the work of one call, also if a prefix or filter rejects everything. */
    private static final int STEPS_PER_PIECE = 512;

    private enum Phase {
        /** Waits for the view. */
        STARTING,
        /** Finds the keys that have changed between the browser's id and the view's position. */
        READING_LOG,
        /** Guesses the browser's keys among the other entries. */
        GUESSING_UNCHANGED,
        /** Sends the present state of the changed keys. */
        RESUMING,
        CONTENTS,
        LIVE,
        /** Has failed or expired. */
        ENDED
    }

    private final ViewReader<?> reader;
    private final boolean isMap;
    private final boolean isFiltered;
    private final Visibility visibility;
    private final EventWriter out;
    private final Consumer<Throwable> onFailure;
    private final StreamLag lag;

    /** The keys that have changed since the browser's id, in the order of their first change. */
    private final Map<String, Missed> missed = new LinkedHashMap<>(0);

    /** @param existed whether the entry existed at the browser's id */
    private record Missed(boolean existed, Version last) {}

    private Phase phase = Phase.STARTING;

    /** The id from which the browser wants to resume, until that has turned out to be impossible. */
    private @Nullable EventId resumed;

    /** The position after which the reader's commits follow. */
    private Version start = Version.ABSENT;

    private Version position = Version.ABSENT;
    private ViewReader.@Nullable Batch<?> batch;
    private ViewReader<?>.@Nullable Replay replay;
    private boolean lacksValues;
    private boolean hasFilledPiece;
    private boolean isIdDue;
    private boolean isExpired;
    private String sentId = "";
    private @Nullable FeedState sentState;

    StreamProtocol(
            SyncStream<?> stream,
            ViewReader<?> reader,
            @Nullable String lastEventId,
            Function<Object, byte[]> json,
            Consumer<Throwable> onFailure,
            Duration keepAlive,
            LongSupplier nanoClock) {
        this.reader = reader;
        this.isMap = stream.source().prefix() != null;
        this.isFiltered = stream.isFiltered();
        this.visibility = new Visibility(stream, reader.key());
        this.out = new EventWriter(isMap, json);
        this.onFailure = onFailure;
        this.resumed = EventId.parse(lastEventId);
        this.lag = new StreamLag(nanoClock);
        out.announce(keepAlive);
        out.retry(withJitter(RETRY_MILLIS));
    }

    /** Spreads the browsers of a stopped node over time. */
    private static long withJitter(long millis) {
        return millis / 2 + Randomness.current().nextLong(millis);
    }

    /** Returns the next bytes, an empty array after work that has produced none yet, or {@code null} if there is nothing to do. */
    byte @Nullable [] next() {
        lag.onReady();
        boolean progress = true;
        try {
            for (int i = 0; i < STEPS_PER_PIECE && progress && !out.isFull(); i++) {
                progress = step();
            }
        } catch (Throwable e) {
            fail(e);
        }
        hasFilledPiece |= out.isFull();
        byte[] piece = out.take();
        if (piece.length == 0 && !progress) {
            lag.onIdle();
            return null;
        }
        return piece;
    }

    /** Returns whether {@link #next} has returned the last bytes. */
    boolean hasEnded() {
        return phase == Phase.ENDED;
    }

    /** Ends the stream after the current message. */
    void expire() {
        isExpired = true;
    }

    /** Adds a keep-alive. It moves the id past the commits that the browser did not need, so that the log can still continue it. */
    void keepAlive() {
        lag.onReady();
        out.keepAlive(lag.now());
        isIdDue = true;
    }

    private boolean step() {
        if (phase == Phase.ENDED) {
            return false;
        }
        if (isExpired && !out.isInMessage()) {
            if (phase == Phase.LIVE) {
                out.id(id());
            }
            out.expired();
            phase = Phase.ENDED;
            return false;
        }
        if (batch != null) {
            continueBatch(batch);
            return true;
        }
        if (phase != Phase.LIVE && !out.isInMessage()) {
            reportState();
        }
        return switch (phase) {
            case STARTING -> start();
            case GUESSING_UNCHANGED -> guessUnchanged();
            case READING_LOG -> readLog(Objects.requireNonNull(replay));
            case RESUMING -> continueResume();
            case CONTENTS -> continueContents();
            case LIVE, ENDED -> continueLive();
        };
    }

    private boolean continueLive() {
        boolean hasBacklog = accept(reader.poll()) || restartAfterGap();
        if (hasBacklog) {
            lag.onBacklog();
        } else {
            lag.onCaughtUp();
            if (isIdDue && !id().equals(sentId)) {
                sentId = id();
                out.id(sentId);
            }
            isIdDue = false;
        }
        reportState();
        return hasBacklog;
    }

    /** A page is current only while it keeps up with a current node. */
    private void reportState() {
        FeedState state = reader.feedState();
        if (state == FeedState.CURRENT && (phase != Phase.LIVE || lag.isBehind())) {
            if (sentState != FeedState.CURRENT && !hasFilledPiece) {
                return; // A short catch-up needs no status of its own.
            }
            state = FeedState.RESYNCING;
        }
        if (state != sentState) {
            sentState = state;
            out.status(state.name());
        }
    }

    private boolean start() {
        Throwable refusal = reader.refusal();
        if (refusal != null) {
            fail(refusal);
            return false;
        }
        Version head = reader.restart();
        if (head == null) {
            return false;
        }
        start = head;
        visibility.clear();
        EventId id = resumed;
        if (id != null && id.position().revision() <= head.revision()) {
            replay = reader.replay(id.position(), head);
            phase = Phase.READING_LOG;
        } else if (id != null && reader.feedState() != FeedState.CURRENT && !reader.lacksValues()) {
            return false; // A node without its store would take the page back in time.
        } else {
            resumed = null;
            lacksValues = reader.lacksValues();
            phase = Phase.CONTENTS;
            out.begin(true);
        }
        return true;
    }

    private boolean readLog(ViewReader<?>.Replay running) {
        ViewReader.Batch<?> commit = running.poll();
        if (commit != null && commit.failure() == null) {
            return accept(commit);
        }
        if (commit != null || running.hasFailed()) { // A commit lacks the changes that cannot be decoded.
            restart();
        } else if (running.isComplete()) {
            replay = null;
            phase = Phase.GUESSING_UNCHANGED;
        }
        return phase != Phase.READING_LOG;
    }

    private boolean guessUnchanged() {
        if (!(isFiltered && (accept(reader.scanAndKeepContents()) || restartAfterGap()))) {
            phase = Phase.RESUMING;
            if (visibility.fingerprint() != resumed().fingerprint()) {
                restart();
            }
        }
        return true;
    }

    private boolean continueResume() {
        if (missed.isEmpty()) {
            reader.skipContents();
            position = start;
            phase = Phase.LIVE;
            if (out.isInMessage()) {
                endMessage();
            }
            return true;
        }
        String key = missed.keySet().iterator().next();
        Missed changes = Objects.requireNonNull(missed.remove(key));
        MapChange<?> present = reader.entry(key);
        if (present != null) {
            send(present);
        } else if (!restartAfterGap() && changes.existed() && visibility.hide(key)) {
            writeRemoval(key, changes.last());
        }
        return true;
    }

    private boolean continueContents() {
        if (reader.isConsistent()) {
            endMessage();
            phase = Phase.LIVE;
        } else if (!accept(reader.scan())) {
            var unused = restartAfterGap();
        }
        return true;
    }

    private boolean restartAfterGap() {
        if (reader.hasGap()) {
            restart();
        }
        return phase == Phase.STARTING;
    }

    /** Prepares new contents. */
    private void restart() {
        out.discard();
        resumed = null;
        replay = null;
        missed.clear();
        phase = Phase.STARTING;
    }

    private boolean accept(ViewReader.@Nullable Batch<?> next) {
        batch = next;
        return next != null;
    }

    private void continueBatch(ViewReader.Batch<?> current) {
        boolean isGuessing = phase == Phase.READING_LOG || phase == Phase.GUESSING_UNCHANGED;
        if (!current.changes().hasNext()) {
            batch = null;
            position = current.end();
            lacksValues |= current.failure() != null;
            if (phase != Phase.CONTENTS && out.isInMessage()) {
                endMessage();
            }
        } else if (isGuessing) {
            guess(current.changes().next());
        } else {
            send(current.changes().next());
        }
    }

    private void guess(MapChange<?> change) {
        Version before = phase == Phase.GUESSING_UNCHANGED ? change.versioned().version() : change.previous();
        boolean existed = !before.isAbsent() && !before.isNewerThan(resumed().position());
        if (phase == Phase.READING_LOG) {
            Missed latest = new Missed(existed, change.versioned().version());
            missed.merge(change.key(), latest, (first, next) -> new Missed(first.existed(), next.last()));
        }
        if (isFiltered && existed && visibility.valueOf(change) != null) {
            visibility.show(change.key());
        }
    }

    private void send(MapChange<?> change) {
        String key = change.key();
        Version version = change.versioned().version();
        Object value = visibility.valueOf(change);
        if (value != null) {
            visibility.show(key);
            write(key, true, value, version);
        } else if (visibility.hide(key)) {
            writeRemoval(key, version);
        } else if (!isMap && phase == Phase.CONTENTS) {
            writeRemoval(key, Version.ABSENT);
        }
    }

    /** A state that a filter rejects looks like an absent one. */
    private void writeRemoval(String key, Version version) {
        try {
            write(key, false, isMap ? null : visibility.convert(key, reader.absent(version)), version);
        } catch (RuntimeException unfitInitialValue) {
            // The functions and the mapper expect stored values, but the fields of an initial value are often null.
            write(key, false, null, version);
        }
    }

    private void write(String key, boolean present, @Nullable Object value, Version version) {
        if (!out.isInMessage()) {
            out.begin(false);
        }
        out.change(key, present, value, version);
    }

    private void endMessage() {
        sentId = id();
        out.end(sentId, lag.now());
    }

    private String id() {
        return lacksValues ? "" : new EventId(position, visibility.fingerprint()).toString();
    }

    private EventId resumed() {
        return Objects.requireNonNull(resumed);
    }

    /** Clears the id, because a resume would meet the same value in the log, even after the entry has been repaired. */
    private void fail(Throwable reason) {
        phase = Phase.ENDED;
        out.discard();
        out.id("");
        out.retry(withJitter(RETRY_AFTER_FAILURE_MILLIS));
        out.status("FAILED");
        onFailure.accept(reason);
    }
}
