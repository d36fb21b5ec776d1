package io.distsync.backend.raft.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFilesTest {

    private static final int SEGMENTS = 3;
    private static final int ENTRIES_PER_SEGMENT = 4;

    @TempDir
    Path root;

    @Test
    void damageIsReportedAtItsEntryAndDiscardingLeavesTheEntriesBeforeIt() {
        RandomTrials.run(60, random -> {
            try {
                flipOneBit(random);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Test
    void missingSegmentIsDamageUnlessTheSnapshotCoversIt() throws IOException {
        LogFiles log = new LogFiles(root);
        for (int segment : new int[] {0, 2}) {
            Files.write(file(root, segment), content(segment, new ArrayList<>(), () -> 10));
        }

        assertThatThrownBy(() -> log.recover(6))
                .isInstanceOfSatisfying(
                        DamageException.class,
                        damage -> assertThat(damage.entryIndex()).isEqualTo(4));
        log.recover(7);
        assertThat(indexes(log, 7)).containsExactly(8L, 9L, 10L, 11L);
        assertThat(file(root, 0)).doesNotExist();
    }

    private void flipOneBit(RandomValues random) throws IOException {
        Path storage = Files.createTempDirectory(root, "storage");
        int damaged = random.below(SEGMENTS);
        long expected = -1;
        for (int segment = 0; segment < SEGMENTS; segment++) {
            List<Integer> ends = new ArrayList<>();
            byte[] bytes = content(segment, ends, () -> random.between(1, 300));
            if (segment == damaged) {
                // Damage to the very last entry can look like a torn write.
                int offset = random.below(ends.get(ends.size() - (segment == SEGMENTS - 1 ? 2 : 1)));
                bytes[offset] ^= (byte) (1 << random.below(8));
                expected = (long) segment * ENTRIES_PER_SEGMENT
                        + ends.stream().filter(end -> end <= offset).count();
            }
            Files.write(file(storage, segment), bytes);
        }
        LogFiles log = new LogFiles(storage);

        assertThat(catchThrowableOfType(DamageException.class, () -> log.recover(-1))
                        .entryIndex())
                .isEqualTo(expected);
        log.discardFrom(expected);
        log.recover(-1);
        assertThat(indexes(log, -1))
                .isEqualTo(LongStream.range(0, expected).boxed().toList());
    }

    private static List<Long> indexes(LogFiles log, long snapshotIndex) throws IOException {
        List<Long> indexes = new ArrayList<>();
        log.forEach(snapshotIndex, entry -> indexes.add(entry.getIndex()));
        return indexes;
    }

    private static Path file(Path storage, int segment) throws IOException {
        int first = segment * ENTRIES_PER_SEGMENT;
        return Files.createDirectories(storage.resolve(MemberDirectory.LOG))
                .resolve(
                        segment == SEGMENTS - 1
                                ? "log_inprogress_" + first
                                : "log_" + first + "-" + (first + ENTRIES_PER_SEGMENT - 1));
    }

    /** Returns a segment in the format of Ratis, and adds the end of each entry to the list. */
    private static byte[] content(int segment, List<Integer> ends, IntSupplier size) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write("RaftLog1".getBytes(StandardCharsets.US_ASCII));
        for (int i = 0; i < ENTRIES_PER_SEGMENT; i++) {
            var entry = LogEntryProto.newBuilder().setTerm(1).setIndex((long) segment * ENTRIES_PER_SEGMENT + i);
            entry.getStateMachineLogEntryBuilder().setLogData(ByteString.copyFromUtf8("x".repeat(size.getAsInt())));
            ByteArrayOutputStream framed = new ByteArrayOutputStream();
            entry.build().writeDelimitedTo(framed);
            CRC32C checksum = new CRC32C();
            checksum.update(framed.toByteArray());
            framed.writeTo(out);
            out.write(ByteBuffer.allocate(Integer.BYTES)
                    .putInt((int) checksum.getValue())
                    .array());
            ends.add(out.size());
        }
        return Arrays.copyOf(out.toByteArray(), out.size() + (segment == SEGMENTS - 1 ? 1_000 : 0));
    }
}
