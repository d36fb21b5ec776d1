package io.distsync.job;

import static io.distsync.job.JobOutcome.SUCCEEDED;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.deployment.Disagreements;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The conformance suite of {@link SyncJobs}. A subclass supplies the store. */
@Tag("jobs")
public abstract class JobConformance extends JobInventoryConformance {

    private static final ShardOptions SHARD_OPTIONS = ShardOptions.defaults()
            .withLease(Duration.ofDays(300))
            .withStopTimeout(Duration.ofDays(300))
            .withSettleTime(Duration.ZERO);

    @Test
    @DisplayName("J17: each shard catches up after it was between two owners")
    void shardsCatchUp() {
        Node first = new Node();
        ShardGroup group = scheduleShards(first, 2, NO_WORK);
        awaitOwned(group, 2, first);
        moveTo(100, first);
        group.close();
        moveTo(350, first);
        assertRan(100, 100);

        Node second = new Node();
        awaitOwned(scheduleShards(second, 2, NO_WORK), 2, second);

        assertThat(dueTimesOfShard(0, 2)).containsExactly(at(100), at(200), at(300));
        assertThat(dueTimesOfShard(1, 2)).containsExactly(at(100), at(200), at(300));
        assertThat(second.status().shards()).isEqualTo(2);
    }

    @Test
    @DisplayName("J17: a hand-over waits for the running attempt, which then does not run again")
    void handOverWaits() {
        Node first = new Node();
        Blocker blocker = new Blocker();
        ShardGroup leaving = scheduleShards(first, 1, blocker);
        awaitOwned(leaving, 1, first);
        now = at(100);
        first.lookAtClock();
        Shard shard = blocker.awaitRun().shard().orElseThrow();
        Node second = new Node();
        ShardGroup arriving = scheduleShards(second, 1, NO_WORK);

        leaving.setWeight(0);
        eventually().until(() -> !shard.isActive());
        settle(second);
        assertThat(arriving.owned()).isEmpty();
        blocker.open();
        awaitOwned(arriving, 1, first, second);
        moveTo(200, first, second);

        assertRan(100, 200);
        assertThat(second.outcomes()).containsExactly(SUCCEEDED, SUCCEEDED);
    }

    @Test
    @DisplayName("J17: a new number of shards continues after the last due time that all former shards have finished")
    void numberOfShardsChanges() {
        Node node = new Node();
        ShardGroup two = scheduleShards(node, 2, NO_WORK);
        awaitOwned(two, 2, node);
        moveTo(100, node);
        node.jobs.close();
        two.close();
        now = at(250);

        Node upgraded = new Node();
        awaitOwned(scheduleShards(upgraded, 3, NO_WORK), 3, upgraded);

        assertRan(100, 100, 200, 200, 200);
        assertThat(upgraded.status().shards()).isEqualTo(3);
        assertThat(Disagreements.of(upgraded.service().backend()).messages()).isEmpty();
    }

    @Test
    @DisplayName("J27: a due time that runs with two numbers of shards is reported")
    void shardsChangeWithinADueTime() {
        startBlockedRun(new Node(), OPTIONS);

        Node upgraded = new Node();
        awaitOwned(scheduleShards(upgraded, 2, NO_WORK), 2, upgraded);

        assertRan(100, 100, 100);
        assertThat(Disagreements.of(upgraded.service().backend()).messages())
                .singleElement()
                .asString()
                .contains("'report'", at(100).toString(), "2 shards", "Pause");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName(
            "J27: a transactional job waits for the former number of shards, or until an operator accepts the repeat")
    void transactionalJobDoesNotRepeatADueTime(boolean accepts) {
        JobOptions options = CATCH_UP_ALL.transactional();
        Node first = new Node();
        ShardGroup half =
                first.shards.join(nodes.unique("tenants"), 2, SHARD_OPTIONS.withMaxShards(1), new ShardListener() {});
        first.jobs.scheduleForEachShard(JOB, half, EVERY_100, options, recorded(NO_WORK));
        eventually().until(() -> half.owned().size() == 1);
        settle(first);
        moveTo(100, first);
        first.jobs.close();
        half.close();

        Node upgraded = new Node();
        ShardGroup three = scheduleShards(upgraded, 3, options, NO_WORK);
        awaitOwned(three, 3, upgraded);
        assertRan(100);
        assertThat(upgraded.status().problem()).contains("2 shards", "accept-repeat");

        if (accepts) {
            upgraded.jobs.acceptRepeat(JOB);
            settle(upgraded);
            assertRan(100, 100, 100, 100);
            assertThat(upgraded.status().problem()).isNull();
        } else {
            upgraded.jobs.close();
            three.close();
            Node returned = new Node();
            awaitOwned(scheduleShards(returned, 2, options, NO_WORK), 2, returned);
            assertRan(100, 100);
        }
    }

    @Test
    @DisplayName("J27: a transactional job continues by itself once the former shards have finished their due time")
    void transactionalJobWaitsForTheRunningAttempt() {
        Node old = new Node();
        Blocker blocker = startBlockedRun(old, OPTIONS);
        Node upgraded = new Node();
        awaitOwned(scheduleShards(upgraded, 2, CATCH_UP_ALL.transactional(), NO_WORK), 2, upgraded);

        blocker.open();
        eventually().until(() -> upgraded.status().problem() == null);
        old.jobs.close();
        moveTo(200, upgraded);

        assertThat(dueTimesOfShard(0, 2)).containsExactly(at(200));
        assertThat(Disagreements.of(upgraded.service().backend()).messages()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("J27: a transactional job does not wait for a due time that it would not run again")
    void transactionalJobContinuesWithoutARepeat(boolean hasFixedDelay) {
        JobSchedule schedule = hasFixedDelay ? JobSchedule.fixedDelay(Duration.ofSeconds(100)) : EVERY_100;
        JobOptions options = OPTIONS.transactional();
        Node first = new Node();
        ShardGroup half =
                first.shards.join(nodes.unique("tenants"), 2, SHARD_OPTIONS.withMaxShards(1), new ShardListener() {});
        first.jobs.scheduleForEachShard(JOB, half, schedule, options, recorded(NO_WORK));
        eventually().until(() -> half.owned().size() == 1);
        settle(first);
        moveTo(100, first);
        first.jobs.close();
        half.close();

        Node upgraded = new Node();
        ShardGroup three = upgraded.shards.join(nodes.unique("tenants"), 3, SHARD_OPTIONS, new ShardListener() {});
        upgraded.jobs.scheduleForEachShard(JOB, three, schedule, options, recorded(NO_WORK));
        awaitOwned(three, 3, upgraded);
        moveTo(200, upgraded);

        assertThat(dueTimesOfShard(2, 3)).endsWith(at(200));
        assertThat(upgraded.status().problem()).isNull();
        assertThat(Disagreements.of(upgraded.service().backend()).messages()).noneMatch(text -> text.contains("waits"));
    }

    @Test
    @DisplayName("J17: a manual run covers each shard, and each shard keeps four items of history")
    void shardsOnTwoNodes() {
        Node first = new Node();
        Node second = new Node();
        ShardGroup group = scheduleShards(first, 2, NO_WORK);
        awaitOwned(group, 2, first);
        awaitOwned(scheduleShards(second, 2, NO_WORK), 1, first, second);
        moveTo(450, first, second);

        first.jobs.trigger(JOB);
        settle(first, second);

        assertThat(dueTimesOfShard(0, 2)).containsExactly(at(100), at(200), at(300), at(400), at(450));
        assertThat(dueTimesOfShard(1, 2)).isEqualTo(dueTimesOfShard(0, 2));
        assertThat(first.jobs.history(JOB))
                .hasSize(8)
                .noneMatch(record -> record.due().equals(at(100)));
    }

    @Test
    @DisplayName("J17: the fence of a run rejects earlier runs of its shard, but no run of another shard")
    void fenceBelongsToOneShard() {
        Node node = new Node();
        awaitOwned(scheduleShards(node, 2, NO_WORK), 2, node);
        moveTo(100, node);
        moveTo(200, node);

        try (SyncService resource = SyncService.local()) {
            SyncMap<String> map = resource.map(Topic.of("protected", String.class));
            assertThat(runs.stream()
                            .sorted(Comparator.comparing(JobRun::token).reversed())
                            .map(run -> map.commit(commit -> commit.fence(run.fence()))
                                    .isCommitted()))
                    .containsExactly(true, true, false, false);
        }
    }

    private ShardGroup scheduleShards(Node node, int count, JobTask work) {
        return scheduleShards(node, count, CATCH_UP_ALL, work);
    }

    private ShardGroup scheduleShards(Node node, int count, JobOptions options, JobTask work) {
        ShardGroup group = node.shards.join(nodes.unique("tenants"), count, SHARD_OPTIONS, new ShardListener() {});
        node.jobs.scheduleForEachShard(JOB, group, EVERY_100, options, recorded(work));
        return group;
    }

    private void awaitOwned(ShardGroup group, int shards, Node... awaited) {
        eventually()
                .until(() -> group.owned().size() == shards && group.status().unowned() == 0);
        settle(awaited);
    }

    private List<Instant> dueTimesOfShard(int index, int count) {
        return runs.stream()
                .filter(run -> run.shard()
                        .filter(shard -> shard.index() == index && shard.count() == count)
                        .isPresent())
                .map(JobRun::due)
                .toList();
    }

    @Test
    @DisplayName("J18: a node at its concurrency limit leaves further jobs to other nodes, or runs them later")
    void concurrencyLimit() {
        Node limited = new Node(builder -> builder.concurrency(1));
        limited.schedule("shared", every(110), OPTIONS, NO_WORK).schedule("own", every(110), OPTIONS, NO_WORK);
        Blocker blocker = startBlockedRun(limited, OPTIONS);
        now = at(110);
        limited.lookAtClock();

        Node other = new Node().schedule("shared", every(110), OPTIONS, NO_WORK);
        assertThat(runs).extracting(JobRun::job).containsExactly(JOB, "shared");
        assertThat(other.jobs.history("shared")).extracting(JobRecord::node).containsExactly(other.name());

        blocker.open();
        settle(limited);
        assertThat(runs).extracting(JobRun::job).containsExactly(JOB, "shared", "own");
    }

    @Test
    @DisplayName("J19: 1,000 idle jobs share one subscription and one timer, and cause no call to the backend")
    void idleJobs() {
        Node node = new Node();
        JobSchedule daily = every(86_400);
        for (int count = 1; count <= 1_000; count++) {
            node.jobs.schedule("job" + count, daily, NO_WORK);
            if (count % 100 == 0) { // A slow store cannot register all jobs within one wait.
                settle(node);
            }
        }
        assertThat(node.jobs.fetchStatus())
                .hasSize(1_000)
                .allMatch(status -> at(86_400).equals(status.nextDue()));
        int calls = node.connection.calls.get();

        passTimeUntil(3_600);

        assertThat(node.jobs.status()).hasSize(1_000);
        assertThat(node.connection.calls).hasValue(calls);
        assertThat(node.connection.subscriptions).hasValue(1);
        assertThat(timers.pendingTasks()).isOne();
    }

    @Test
    @DisplayName("J20: closed jobs refuse calls and leave no timer, thread or subscription, while the service is open")
    void close() {
        Node node = start(EVERY_100, OPTIONS.withTimeLimit(LEASE));
        moveTo(100, node);

        node.jobs.close();

        eventually().untilAsserted(() -> {
            assertThat(timers.pendingTasks()).isZero();
            assertThat(node.service().status().topics())
                    .allMatch(topic -> topic.listeners().isEmpty());
            assertThat(Thread.getAllStackTraces().keySet())
                    .noneMatch(thread -> thread.getName().startsWith("distsync-jobs"));
        });
        assertThatThrownBy(() -> node.jobs.schedule("late", EVERY_100, NO_WORK))
                .isInstanceOf(ServiceClosedException.class);
        for (Consumer<String> command : commands(node.jobs)) {
            assertThatThrownBy(() -> command.accept(JOB)).isInstanceOf(ServiceClosedException.class);
        }
        assertThat(node.jobs.stop()).isCompleted();
    }
}
