package io.distsync.backend.raft.internal.disk;

import io.distsync.backend.raft.internal.RaftLogEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings the files of a member into a state that Ratis can open safely. It runs before each start of the server. */
public final class Recovery {

    private static final Logger log = LoggerFactory.getLogger(Recovery.class);

    private Recovery() {}

    /**
     * Removes the traces of a crash. Only on the operator's request, it also discards a damaged end of the log.
     *
     * @throws DamageException if the member may have lost something that it acknowledged
     */
    public static void run(MemberDirectory directory, Path storage, Settings settings) throws IOException {
        new VoteFile(storage).verify();
        long snapshotIndex = new SnapshotFiles(storage).recover();
        LogFiles files = new LogFiles(storage);
        List<LogEntryProto> configurations;
        try {
            configurations = files.recover(snapshotIndex);
        } catch (DamageException damage) {
            if (damage.entryIndex() < 0 || damage.entryIndex() != settings.discardLogFrom()) {
                throw damage;
            }
            Path copy = directory.keepCopy();
            files.discardFrom(damage.entryIndex());
            RaftLogEvent.LOG_DISCARDED
                    .on(log)
                    .log(
                            "Raft member '{}' discarded its log from entry {} on, and keeps a copy in {}: {}",
                            settings.name(),
                            damage.entryIndex(),
                            copy,
                            damage.getMessage());
            configurations = files.recover(snapshotIndex);
        }
        new MembershipFile(storage)
                .recover(configurations.isEmpty() ? null : configurations.get(0), snapshotIndex >= 0);
    }
}
