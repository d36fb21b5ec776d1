package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.answer;
import static io.distsync.backend.raft.TestCluster.retrying;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.RequestId;
import io.distsync.backend.Turns;
import io.distsync.backend.raft.internal.state.Command;
import io.distsync.backend.raft.internal.state.CommandCodec;
import io.distsync.backend.raft.internal.state.LogRecord;
import io.distsync.error.SyncException;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@ServerTest
class RaftContentionTest {

    private static final Topic<Integer> COUNT = Topic.of("count", Integer.class).withInitial(() -> 0);

    private final TestCluster cluster = new TestCluster("a", "b", "c");
    private final Map<String, SyncService> services = new ConcurrentHashMap<>();
    private final List<CompletableFuture<Void>> loops = new ArrayList<>();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private volatile boolean stopped;

    @AfterEach
    void close() {
        stopped = true;
        services.values().forEach(SyncService::close);
        cluster.close();
    }

    @Test
    void updateCostsOneCommandAloneAndTwoUnderContention() throws IOException {
        cluster.startAll();
        update("a");
        long before = loggedCommands();
        IntStream.range(0, 10).forEach(i -> update("a"));
        assertThat(loggedCommands() - before).isEqualTo(10);

        cluster.voters.keySet().forEach(this::keepUpdating);
        awaitUpdates(100);
        stopAndVerify();

        // The margin is for the conflicts that start the turns.
        assertThat(loggedCommands()).isLessThan(3L * acknowledged.get());
    }

    @Test
    void busyLeaderStarvesNeitherAFollowerNorAListener() {
        cluster.startAll().start(cluster.builder("listener").listener(TestCluster.freeAddress()));
        String leader = cluster.awaitCurrent().leader();
        keepUpdating(leader);

        for (String quiet : cluster.others(leader)) {
            int runs = 0;
            for (int i = 0; i < 5; i++) {
                awaitUpdates(3);
                runs += update(quiet);
            }
            assertThat(runs)
                    .as("runs of the function in five updates on %s", quiet)
                    .isLessThanOrEqualTo(30);
        }
        stopAndVerify();
    }

    @Test
    void updatesContinueAfterAChangeOfLeaderAndTheDeathOfAHolder() {
        String holder = cluster.startAll().leader();
        RaftSyncBackend member = cluster.member(holder);
        List<String> others = cluster.others(holder);
        others.forEach(this::keepUpdating);
        awaitUpdates(20);

        eventually().ignoreExceptionsInstanceOf(SyncException.class).until(() -> {
            answer(member.transferLeadership(others.get(0), member.status().term()));
            return true;
        });
        awaitUpdates(20);

        Turns.Place place = new Turns.Place(COUNT.name(), new RequestId(1, 1), List.of(""));
        eventually()
                .until(() -> retrying(() -> member.turns().orElseThrow().request(place))
                        .isPresent());
        member.node().supervisor().close();
        cluster.stop(holder);

        awaitUpdates(20);
        stopAndVerify();
    }

    /** Returns how often the function ran. */
    private int update(String member) {
        AtomicInteger runs = new AtomicInteger();
        services.computeIfAbsent(
                        member,
                        name -> SyncService.builder(cluster.member(name))
                                .timeout(Duration.ofMinutes(1))
                                .build())
                .optimisticUpdate(COUNT, count -> {
                    runs.incrementAndGet();
                    return count + 1;
                });
        acknowledged.incrementAndGet();
        return runs.get();
    }

    private void keepUpdating(String member) {
        Runnable loop = () -> {
            while (!stopped) {
                update(member);
            }
        };
        loops.add(CompletableFuture.runAsync(loop, task -> new Thread(task).start()));
    }

    private void awaitUpdates(int count) {
        int target = acknowledged.get() + count;
        eventually().until(() -> acknowledged.get() >= target);
    }

    private void stopAndVerify() {
        stopped = true;
        loops.forEach(TestCluster::answer);
        assertThat(services.values())
                .allSatisfy(service -> assertThat(
                                service.fetchLatest(COUNT).orElseThrow().value())
                        .isEqualTo(acknowledged.get()));
        cluster.awaitConvergence();
    }

    /** Counts the commits and places in the log, without the renewals, whose number depends on the speed of the machine. */
    private long loggedCommands() throws IOException {
        TopicStateMachine machine = cluster.group("a").machine();
        RaftLog log =
                machine.getServer().join().getDivision(machine.getGroupId()).getRaftLog();
        long count = 0;
        for (long index = 0; index <= log.getLastCommittedIndex(); index++) {
            LogEntryProto entry = log.get(index);
            if (entry.hasStateMachineLogEntry()
                    && LogRecord.of(entry).proposal().term() == entry.getTerm()) {
                count += LogRecord.of(entry).proposal().commands().stream()
                        .map(CommandCodec::decode)
                        .filter(command -> command instanceof Command.Write
                                || (command instanceof Command.Queue queue && queue.step() != Command.Queue.Step.RENEW))
                        .count();
            }
        }
        return count;
    }
}
