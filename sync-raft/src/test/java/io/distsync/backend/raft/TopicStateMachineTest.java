package io.distsync.backend.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.RequestId;
import io.distsync.backend.raft.internal.disk.Address;
import io.distsync.backend.raft.internal.disk.Settings;
import io.distsync.backend.raft.internal.state.LogRecord;
import io.distsync.backend.raft.internal.state.Proposal;
import io.distsync.backend.raft.internal.state.Topics;
import io.distsync.time.TimeSource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TopicStateMachineTest implements TopicStateMachine.Observer {

    private int applied;

    @Test
    void entriesAreAppliedWhileASnapshotIsUnfinished(@TempDir Path directory) {
        List<Runnable> unfinished = new ArrayList<>();
        var machine = new TopicStateMachine(
                snapshotAfterEachEntry(directory), directory, unfinished::add, new RaftCounters(), this);

        for (int index = 0; index < 3; index++) {
            assertThat(machine.applyTransaction(machine.startTransaction(entry(index), RaftPeerRole.FOLLOWER)))
                    .isCompleted();
        }

        assertThat(applied).isEqualTo(3);
        assertThat(unfinished).hasSize(1);
    }

    private static LogEntryProto entry(int index) {
        LogRecord content = new LogRecord(0, 0, new Proposal(1, new RequestId(1, index), List.of()));
        var entry = LogEntryProto.newBuilder().setTerm(1).setIndex(index);
        entry.getStateMachineLogEntryBuilder().setLogData(ByteString.copyFrom(content.encode()));
        return entry.build();
    }

    static Settings snapshotAfterEachEntry(Path directory) {
        Duration second = Duration.ofSeconds(1);
        return new Settings(
                directory,
                "cluster",
                "a",
                Map.of(),
                Address.STANDALONE,
                Address.STANDALONE,
                null,
                false,
                second,
                second,
                second,
                1,
                1,
                1,
                1,
                -1,
                TimeSource.system(),
                ClockPoll.SYSTEM_CLOCK);
    }

    @Override
    public void onRestored() {}

    @Override
    public void onApplied(long term, Topics.Effects effects) {
        applied++;
    }
}
