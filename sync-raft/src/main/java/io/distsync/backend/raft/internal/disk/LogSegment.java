package io.distsync.backend.raft.internal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;

/**
 * One file of the Ratis log. It has a header, entries, and zeros up to its preallocated size. Each entry consists of its
 * length, its content and a CRC-32C of both.
 *
 * <p>A power failure can leave the last entry half written, with only zeros in and after its missing part. The member
 * never acknowledged such an entry, so it counts as absent. If any other part is missing, the entry looks like an
 * acknowledged one that was damaged later.
 *
 * @param lastIndex the last entry according to the name of the file, or -1 if the segment is open
 */
record LogSegment(Path file, long firstIndex, long lastIndex) {

    private static final Pattern NAME = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-(\\d+))?");
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);

    /** The position after the last complete entry. */
    record End(int offset, long nextIndex) {}

    static Optional<LogSegment> of(Path file) {
        Matcher name = NAME.matcher(file.toFile().getName());
        if (!name.matches()) {
            return Optional.empty();
        }
        long last = name.group(2) == null ? -1 : Long.parseLong(name.group(2));
        return Optional.of(new LogSegment(file, Long.parseLong(name.group(1)), last));
    }

    boolean isOpen() {
        return lastIndex < 0;
    }

    /** Removes all entries from the given index on, and makes this segment the open one. */
    void truncate(long index) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(read(index, entry -> {}).offset()).force(true);
        }
        Files.move(file, file.resolveSibling("log_inprogress_" + firstIndex));
    }

    /** Reads all complete entries in order. */
    End read(Consumer<LogEntryProto> consumer) throws IOException {
        End end = read(Long.MAX_VALUE, consumer);
        if (!isOpen() && end.nextIndex() <= lastIndex) {
            throw new DamageException(file + " ends before entry " + end.nextIndex(), end.nextIndex());
        }
        return end;
    }

    private End read(long endIndex, Consumer<LogEntryProto> consumer) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int written = bytes.length;
        while (written > 0 && bytes[written - 1] == 0) {
            written--;
        }
        if (written > HEADER.length && !Arrays.equals(bytes, 0, HEADER.length, HEADER, 0, HEADER.length)) {
            throw new DamageException("the header of " + file + " is damaged", firstIndex);
        }
        int offset = HEADER.length;
        long index = firstIndex;
        for (; offset < written && index < endIndex; index++) {
            int length = lengthAt(bytes, offset);
            int content = offset + CodedOutputStream.computeUInt32SizeNoTag(length);
            boolean plausible = length >= 0 && length <= Settings.MAX_ENTRY_BYTES;
            int end = content + length + Integer.BYTES;
            if (!plausible || end > bytes.length || !matchesChecksum(bytes, offset, content + length)) {
                if (plausible && isOpen() && written < end && !endsWithEntry(bytes, offset, written)) {
                    break;
                }
                throw new DamageException(
                        "log entry " + index + " at byte " + offset + " of " + file + " does not match its checksum",
                        index);
            }
            consumer.accept(LogEntryProto.parser().parseFrom(bytes, content, length));
            offset = end;
        }
        return new End(offset, index);
    }

    /** Returns the length of the entry at the offset, or -1 if it is malformed. */
    private static int lengthAt(byte[] bytes, int offset) {
        try {
            return CodedInputStream.newInstance(Arrays.copyOfRange(bytes, offset, offset + 5))
                    .readRawVarint32();
        } catch (IOException e) {
            return -1;
        }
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
