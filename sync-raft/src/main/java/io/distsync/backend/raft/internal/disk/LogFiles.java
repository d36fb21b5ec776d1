package io.distsync.backend.raft.internal.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/** The {@link LogSegment}s of the Ratis log. Reading and repairing require that no server uses them. */
public record LogFiles(Path storage) {

    private static final String REQUIRED = "log-required";

    /** Records whether the log has entries, so that a member does not vote after losing its segments. */
    public void setRequired(boolean required) {
        try {
            if (required) {
                Files.write(storage.resolve(REQUIRED), new byte[0]);
            } else {
                Files.deleteIfExists(storage.resolve(REQUIRED));
            }
            DurableFiles.force(storage);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Forces the directory of the log, which also holds the term and the vote. */
    public void forceDirectory() throws IOException {
        DurableFiles.force(storage.resolve(MemberDirectory.LOG));
    }

    /** Forces the directory entry of the open segment, and returns its path. */
    public @Nullable Path forceOpenSegment() throws IOException {
        Optional<Path> open = segments().stream()
                .filter(LogSegment::isOpen)
                .map(LogSegment::file)
                .findAny();
        forceDirectory();
        return open.orElse(null);
    }

    /** Reads the complete entries in order, starting with the segment that continues the snapshot. */
    void forEach(long snapshotIndex, Consumer<LogEntryProto> consumer) throws IOException {
        long applied = new AppliedMark(storage).read();
        List<LogSegment> segments = segments();
        long nextIndex = read(segments.subList(firstNeeded(segments, snapshotIndex), segments.size()), consumer);
        checkReaches(applied, Math.max(nextIndex, snapshotIndex + 1));
    }

    /**
     * Cuts off a torn entry, and deletes the segments that the snapshot replaces if they are in the way.
     *
     * @return the configuration entries of the log
     * @throws DamageException if the log lacks anything after the snapshot
     */
    List<LogEntryProto> recover(long snapshotIndex) throws IOException {
        List<LogSegment> segments = segments();
        int needed = firstNeeded(segments, snapshotIndex);
        List<LogEntryProto> configurations = new ArrayList<>();
        long nextIndex;
        try {
            nextIndex = read(segments, entry -> {
                if (entry.hasConfigurationEntry()) {
                    configurations.add(entry);
                }
            });
        } catch (DamageException damage) {
            if (damage.entryIndex() >= segments.get(needed).firstIndex()) {
                throw damage;
            }
            delete(segments.subList(0, needed));
            return recover(snapshotIndex);
        }
        checkReaches(new AppliedMark(storage).read(), Math.max(nextIndex, snapshotIndex + 1));
        LogSegment last = segments.isEmpty() ? null : segments.get(segments.size() - 1);
        if (last != null && last.isOpen()) {
            if (nextIndex > snapshotIndex) {
                last.truncate(nextIndex);
            } else if (Files.exists(storage.resolve(REQUIRED))) {
                throw new DamageException("the Raft log ends before the latest snapshot", nextIndex);
            } else {
                delete(segments);
                return List.of();
            }
        }
        return configurations;
    }

    private static void checkReaches(long appliedIndex, long nextIndex) throws DamageException {
        if (nextIndex <= appliedIndex) {
            throw new DamageException(
                    "the Raft log ends before entry " + nextIndex + ", but this member has applied entry "
                            + appliedIndex,
                    nextIndex);
        }
    }

    /** Removes a damaged entry and all later ones. */
    public void discardFrom(long index) throws IOException {
        new AppliedMark(storage).delete();
        setRequired(false);
        List<LogSegment> segments = segments();
        for (int i = segments.size() - 1; i >= 0; i--) {
            if (segments.get(i).firstIndex() < index) {
                segments.get(i).truncate(index);
                break;
            }
            Files.delete(segments.get(i).file());
        }
        forceDirectory();
    }

    /** Returns the position of the last segment that starts at or before the first entry after the snapshot. */
    private int firstNeeded(List<LogSegment> segments, long snapshotIndex) throws IOException {
        if (segments.isEmpty() && Files.exists(storage.resolve(REQUIRED))) {
            throw MemberDirectory.logMissing();
        }
        int covered = (int) segments.stream()
                .filter(segment -> segment.firstIndex() <= snapshotIndex + 1)
                .count();
        if (covered == 0 && !segments.isEmpty()) {
            throw new DamageException(
                    "the snapshot before log entry " + segments.get(0).firstIndex() + " is missing");
        }
        return Math.max(0, covered - 1);
    }

    /** Returns the index after the last entry. */
    private static long read(List<LogSegment> segments, Consumer<LogEntryProto> consumer) throws IOException {
        long next = segments.isEmpty() ? 0 : segments.get(0).firstIndex();
        for (LogSegment segment : segments) {
            if (segment.firstIndex() != next) {
                throw new DamageException(
                        "the Raft log should continue with entry " + next + ", but has " + segment.file(),
                        Math.min(next, segment.firstIndex() - 1));
            }
            next = segment.read(consumer).nextIndex();
        }
        return next;
    }

    private static void delete(List<LogSegment> segments) throws IOException {
        for (LogSegment segment : segments) {
            Files.delete(segment.file());
        }
    }

    private List<LogSegment> segments() throws IOException {
        return DurableFiles.list(storage.resolve(MemberDirectory.LOG)).stream()
                .flatMap(file -> LogSegment.of(file).stream())
                .sorted(Comparator.comparingLong(LogSegment::firstIndex))
                .toList();
    }
}
