package io.distsync.backend.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;

/**
 * The segment files of the Ratis log, while no server uses them. A segment has a header, entries, and zeros up to its
 * preallocated size. Each entry consists of its length, its content and a CRC-32C of both.
 *
 * <p>A power failure can leave the last entry half written. The member never acknowledged that entry, but Ratis would
 * report a corrupt log and refuse to start. This class recognises such a torn entry by the zeros in and after it.
 */
record LogFiles(Path storage) {

    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-\\d+)?");
    private static final String REQUIRED = "log-required";
    private static final int HEADER_BYTES = 8;

    private record Segment(Path file, long firstIndex) {

        boolean isOpen() {
            return file.toFile().getName().contains("inprogress");
        }
    }

    /** Records whether the log has entries, so that a member does not vote after losing its segments. */
    void setRequired(boolean required) {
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

    /** Verifies that the log exists, and that no entry lies between a snapshot and the start of the log. */
    void checkContinues(long snapshotIndex) throws IOException {
        List<Segment> segments = segments();
        if (segments.isEmpty() && Files.exists(storage.resolve(REQUIRED))) {
            throw new IOException("the Raft log is missing; restore it, or empty the directory and restart the member");
        }
        if (!segments.isEmpty() && segments.get(0).firstIndex() > snapshotIndex + 1) {
            throw new IOException(
                    "the snapshot before log entry " + segments.get(0).firstIndex() + " is missing");
        }
    }

    /** Cuts off a torn entry, and deletes a log that a received snapshot replaces. Any other damage causes an exception. */
    void repair(long snapshotIndex) throws IOException {
        for (Segment segment : segments()) {
            if (segment.isOpen()) {
                AtomicLong lastIndex = new AtomicLong(segment.firstIndex() - 1);
                int length = read(segment, entry -> lastIndex.set(entry.getIndex()));
                if (lastIndex.get() < snapshotIndex) {
                    deleteSegments();
                    return;
                }
                try (FileChannel channel = FileChannel.open(segment.file(), StandardOpenOption.WRITE)) {
                    channel.truncate(length).force(true);
                }
            }
        }
    }

    private void deleteSegments() throws IOException {
        if (Files.exists(storage.resolve(REQUIRED))) {
            throw new IOException("the Raft log ends before the latest snapshot");
        }
        for (Segment segment : segments()) {
            Files.delete(segment.file());
        }
    }

    /** Reads all complete entries in order. */
    void forEach(Consumer<LogEntryProto> consumer) throws IOException {
        for (Segment segment : segments()) {
            read(segment, consumer);
        }
    }

    private List<Segment> segments() throws IOException {
        List<Segment> segments = new ArrayList<>();
        for (Path file : DurableFiles.list(storage.resolve(MemberDirectory.LOG))) {
            Matcher name = SEGMENT.matcher(file.toFile().getName());
            if (name.matches()) {
                segments.add(new Segment(file, Long.parseLong(name.group(1))));
            }
        }
        segments.sort(Comparator.comparingLong(Segment::firstIndex));
        return segments;
    }

    /** Returns the offset after the last complete entry. */
    private static int read(Segment segment, Consumer<LogEntryProto> consumer) throws IOException {
        byte[] bytes = Files.readAllBytes(segment.file());
        int written = bytes.length;
        while (written > 0 && bytes[written - 1] == 0) {
            written--;
        }
        int offset = HEADER_BYTES;
        while (offset < written) {
            CodedInputStream prefix = CodedInputStream.newInstance(Arrays.copyOfRange(bytes, offset, offset + 5));
            int length = prefix.readRawVarint32();
            int content = offset + prefix.getTotalBytesRead();
            boolean plausible = length >= 0 && length <= Settings.MAX_ENTRY_BYTES;
            int end = content + length + Integer.BYTES;
            if (!plausible || end > bytes.length || !matchesChecksum(bytes, offset, content + length)) {
                if (plausible && segment.isOpen() && written < end && !endsWithEntry(bytes, offset, written)) {
                    return offset;
                }
                throw new IOException(
                        "the entry at byte " + offset + " of " + segment.file() + " does not match its checksum");
            }
            consumer.accept(LogEntryProto.parser().parseFrom(bytes, content, length));
            offset = end;
        }
        return offset;
    }

    /** Distinguishes a damaged length, which complete entries follow, from a torn entry. */
    private static boolean endsWithEntry(byte[] bytes, int after, int written) {
        for (int start = after + 1; start < written; start++) {
            long length = 0;
            int content = start;
            do {
                length |= (bytes[content] & 0x7FL) << (7 * (content - start));
            } while (bytes[content++] < 0 && content < Math.min(written, start + 4));
            long checksum = content + length;
            long end = checksum + Integer.BYTES;
            if (checksum <= written
                    && written <= end
                    && end <= bytes.length
                    && matchesChecksum(bytes, start, (int) checksum)) {
                return true;
            }
        }
        return false;
    }

    private static boolean matchesChecksum(byte[] bytes, int from, int to) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, from, to - from);
        return (int) checksum.getValue() == ByteBuffer.wrap(bytes).getInt(to);
    }
}
