package io.distsync.shard;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.LocalFixture;
import io.distsync.MapPage;
import io.distsync.ServiceFixture;
import io.distsync.SyncMap;
import io.distsync.backend.Page;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.time.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the behaviour of a member that does not depend on the backend. */
@SlowTest
class ShardGroupTest extends ShardTestBase {

    @Override
    protected ServiceFixture createStore() {
        return new LocalFixture();
    }

    @Test
    @DisplayName("H1: a hand-over waits for a running task and refuses new tasks")
    void handOverWaitsForTask() {
        Joined first = join(2);
        awaitOwned(2, first);
        Blocker blocker = new Blocker();
        new Thread(() -> first.group().runIfOwned("key", blocker::block)).start();
        Shard busy = blocker.awaitBlocked();

        first.group().setWeight(0);
        Joined second = join(2);

        awaitOwned(1, second);
        assertThat(first.group().runIfOwned("key", shard -> {})).isFalse();
        assertThat(first.stops()).hasSize(1);
        assertThat(busy.isValid()).isTrue();
        blocker.open();
        awaitOwned(2, second);
    }

    @Test
    void shardIsInactiveUntilStartedReturns() {
        Blocker blocker = new Blocker();
        Joined member = join(3, OPTIONS, new ShardListener() {
            @Override
            public void started(Shard shard) {
                blocker.block(shard);
            }
        });

        awaitOwned(2, member);
        assertThat(blocker.awaitBlocked().isActive()).isFalse();
        blocker.open();
        awaitOwned(3, member);
    }

    @Test
    @DisplayName("H7: the stop timeout interrupts a blocked consumer")
    void timeoutInterruptsRun() {
        AtomicInteger running = new AtomicInteger();
        Joined member = join(20, OPTIONS.withStopTimeout(Duration.ofMillis(100)), new ShardListener() {
            @Override
            public void run(Shard shard) throws InterruptedException {
                running.incrementAndGet();
                new CountDownLatch(1).await();
            }
        });
        eventually().until(() -> running.get() == 20);

        member.group().close();

        eventually().untilAsserted(() -> assertThat(member.stops()).hasSize(20).containsOnly(StopReason.CLOSED));
    }

    @Test
    @DisplayName("H11: a shard whose listener throws stops and starts again, without affecting other shards")
    void failedShardRestarts() {
        AtomicBoolean failed = new AtomicBoolean();
        Joined member = join(2, OPTIONS, new ShardListener() {
            @Override
            public void started(Shard shard) throws IOException {
                if (!failed.getAndSet(true)) {
                    throw new IOException("expected");
                }
            }

            @Override
            public void stopped(Shard shard, StopReason reason) {
                if (reason == StopReason.FAILED) {
                    throw new AssertionError("expected");
                }
            }
        });

        awaitOwned(2, member);

        assertThat(member.stops()).containsExactly(StopReason.FAILED);
        assertThat(starts).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {StoredGroupEntry.MEMBER_PREFIX, StoredGroupEntry.ASSIGNMENT_KEY, StoredGroupEntry.SHARD_PREFIX})
    @DisplayName("H11: a member recovers from a commit that was applied without a confirmation")
    void lostReply(String key) {
        Node node = new Node();
        AtomicBoolean lost = new AtomicBoolean();
        node.connection.intercept(commit -> node.connection.send(commit).thenApply(result -> {
            if (MemberConnection.writes(commit, key) && !lost.getAndSet(true)) {
                throw new RejectedException("the service does not retry this failure");
            }
            return result;
        }));

        Joined member = node.join(3, OPTIONS, NO_WORK);

        awaitOwned(3, member);
        assertThat(lost).isTrue();
        assertThat(starts).hasSize(3);
        assertThat(member.group().status().members()).isOne();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {StoredGroupEntry.MEMBER_PREFIX, StoredGroupEntry.ASSIGNMENT_KEY, StoredGroupEntry.SHARD_PREFIX})
    @DisplayName("H11: a member recovers from the deletion of any entry")
    void deletedEntry(String prefix) {
        Joined member = join(1);
        Shard before = member.awaitShard();
        SyncMap<StoredGroupEntry> entries = member.node().entries();

        entries.remove(entries.readAllAsync(prefix).join().entries().get(0).key());

        eventually().until(() -> !before.isValid());
        assertThat(member.awaitShard().token()).isGreaterThan(before.token());
    }

    @Test
    void memberDoesNotWaitForAHeadThatTheStoreHasLost() {
        VirtualTime time = new VirtualTime();
        Node node = new Node(builder -> builder.time(time).scheduler(time));
        try (LocalSyncBackend lostHistory = LocalSyncBackend.create()) {
            node.connection.intercept(commit -> {
                node.connection.heal();
                return lostHistory.commit(commit);
            });
            Joined member = node.join(1, OPTIONS, NO_WORK);

            eventually().until(() -> {
                time.advance(Duration.ofSeconds(1));
                return member.group().owns("key");
            });
        }
    }

    @Test
    void memberKeepsItsLeaseIfOnlyItsViewLacksItsEntry() {
        Node node = new Node();
        node.connection.holdFeed();
        Joined member = node.join(1, OPTIONS, NO_WORK);
        eventually().until(() -> node.connection.applied() == 1);
        MapPage<StoredGroupEntry> joined = node.entries().readAllAsync("").join();

        node.connection.injectSnapshot(new Page(joined.head(), List.of(), false));
        eventually().until(() -> node.connection.renewals() > 0);
        node.connection.heal();

        member.awaitShard();
        assertThat(node.entries().get(joined.entries().get(0).key())).isPresent();
    }

    @Test
    void failedTaskDoesNotSkipOtherShards() {
        Joined member = join(3);
        awaitOwned(3, member);

        assertThatThrownBy(() -> member.group().forEachOwned(shard -> {
                    throw new IOException("shard " + shard.index());
                }))
                .isInstanceOf(IOException.class)
                .hasMessage("shard 0")
                .satisfies(failure -> assertThat(failure.getSuppressed()).hasSize(2));
        assertThatThrownBy(() -> member.group().forEachOwned(shard -> {
                    throw new InterruptedException();
                }))
                .hasNoSuppressedExceptions();
    }

    @Test
    void taskCanCloseItsOwnGroup() {
        Joined member = join(1);
        member.awaitShard();

        member.group().forEachOwned(shard -> {
            member.group().close();
            member.node().shards.close();
        });

        eventually().until(() -> member.node().shards.status().isEmpty());
        assertThat(member.stops()).containsExactly(StopReason.CLOSED);
        assertThatThrownBy(() -> member.node().shards.join("late", 1)).isInstanceOf(ServiceClosedException.class);
    }

    @Test
    void groupClosesAfterItsService() {
        Joined member = join(1);
        Shard shard = member.awaitShard();

        member.node().service().close();
        member.group().close();

        assertThat(shard.isValid()).isFalse();
        eventually().until(() -> member.stops().size() == 1);
    }

    @Test
    @DisplayName("H12: invalid arguments fail before any request")
    void validation() {
        Node node = new Node();

        assertThatIllegalArgumentException().isThrownBy(() -> node.shards.join("", 1));
        assertThatIllegalArgumentException().isThrownBy(() -> node.shards.join("a", 0));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> node.shards.join("a", 10_001))
                .withMessage("count must be from 1 to 10000, but is 10001");
        assertThatIllegalArgumentException().isThrownBy(() -> OPTIONS.withWeight(-1));
        assertThatIllegalArgumentException().isThrownBy(() -> OPTIONS.withMaxShards(0));
        assertThatIllegalArgumentException().isThrownBy(() -> OPTIONS.withStopTimeout(Duration.ZERO));
        assertThatIllegalArgumentException().isThrownBy(() -> OPTIONS.withSettleTime(Duration.ofSeconds(-1)));
        assertThat(node.connection.commits()).isZero();
    }

    @Test
    void largestGroupStartsAndMoves() {
        Node node = new Node();
        ShardOptions options = OPTIONS.withFencedTopics(data());
        ShardGroup first = node.shards.join(groupName(), SyncShards.MAX_SHARDS, options, NO_WORK);
        eventually().until(() -> first.owned().size() == SyncShards.MAX_SHARDS);

        ShardGroup second = node.shards.join(groupName(), SyncShards.MAX_SHARDS, options, NO_WORK);

        eventually().until(() -> second.owned().size() == SyncShards.MAX_SHARDS / 2);
    }

    @Test
    @DisplayName("H2: random joins, departures, weights and numbers of shards never give a key two owners")
    void randomChurn() {
        Node node = new Node();
        RandomTrials.run(10, random -> {
            List<ShardGroup> members = new ArrayList<>();
            for (int steps = random.count(1, 30); steps > 0; steps--) {
                switch (members.isEmpty() ? 0 : random.below(4)) {
                    case 0, 1 ->
                        members.add(
                                node.join(random.of(5, 5, 8), OPTIONS, NO_WORK).group());
                    case 2 -> members.remove(random.below(members.size())).close();
                    default -> members.get(random.below(members.size())).setWeight(random.between(0, 3));
                }
            }
            ShardGroup last = node.join(5, OPTIONS, NO_WORK).group();
            members.forEach(ShardGroup::close);
            eventually().until(() -> last.owned().size() == 5);
            last.close();
        });
    }
}
