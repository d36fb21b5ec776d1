package io.distsync.backend.raft.internal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/**
 * A durable copy of the latest applied Raft configuration, with a checksum.
 *
 * <p>After a purge of the log, Ratis has the configuration only in {@code raft-meta.conf}, and it ignores errors in
 * reading and writing that file. A member would then count votes with an outdated configuration. This class fails
 * instead, and restores the file of Ratis before each start.
 */
public final class MembershipFile {

    /* Threads. The monitor guards the file. */

    private final Path own;
    private final Path ratis;
    private long storedIndex = -1;

    public MembershipFile(Path storage) {
        own = storage.resolve("membership");
        ratis = storage.resolve(MemberDirectory.LOG).resolve("raft-meta.conf");
    }

    boolean exists() {
        return Files.exists(own);
    }

    /** Stores a configuration entry. It ignores an entry of the old log after the entry of an arriving snapshot. */
    public synchronized void store(LogEntryProto entry) throws IOException {
        if (entry.getIndex() >= storedIndex) {
            byte[] content = entry.toByteArray();
            DurableFiles.write(
                    own,
                    ByteBuffer.allocate(Integer.BYTES + content.length)
                            .putInt(checksum(content))
                            .put(content)
                            .array());
            storedIndex = entry.getIndex();
        }
    }

    /**
     * Makes both files hold the newer of their configurations. A directory of release 7b9415ca has only that of Ratis.
     *
     * @param logged the first configuration entry in the log, which replaces two unusable files
     * @param purged whether the log may lack its start, and therefore the configuration
     */
    void recover(@Nullable LogEntryProto logged, boolean purged) throws IOException {
        LogEntryProto copy = readOwn();
        LogEntryProto original = Files.exists(ratis) ? parse(Files.readAllBytes(ratis)) : null;
        LogEntryProto newest =
                copy == null || (original != null && original.getIndex() > copy.getIndex()) ? original : copy;
        if (newest == null && purged) {
            if (logged == null) {
                throw new DamageException("the list of members in " + ratis + " is missing or unreadable");
            }
            newest = logged;
        }
        if (newest == null) {
            Files.deleteIfExists(own);
            Files.deleteIfExists(ratis);
            return;
        }
        if (!newest.equals(copy)) {
            store(newest);
        }
        if (!newest.equals(original)) {
            DurableFiles.write(ratis, newest.toByteArray());
        }
    }

    private @Nullable LogEntryProto readOwn() throws IOException {
        byte[] bytes = exists() ? Files.readAllBytes(own) : new byte[0];
        if (bytes.length < Integer.BYTES) {
            return null;
        }
        byte[] content = Arrays.copyOfRange(bytes, Integer.BYTES, bytes.length);
        return ByteBuffer.wrap(bytes).getInt() == checksum(content) ? parse(content) : null;
    }

    private static @Nullable LogEntryProto parse(byte[] bytes) {
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(bytes);
            return entry.getConfigurationEntry().getPeersCount() > 0 ? entry : null;
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    private static int checksum(byte[] content) {
        CRC32C checksum = new CRC32C();
        checksum.update(content);
        return (int) checksum.getValue();
    }
}
