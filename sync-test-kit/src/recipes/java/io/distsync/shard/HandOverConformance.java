package io.distsync.shard;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.error.RejectedException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The cases of {@link ShardConformance} for exclusive ownership, hand-over and fencing. */
public abstract class HandOverConformance extends ShardTestBase {

    @Test
    @DisplayName("H1: a shard moves after its owner has stopped, and the owner can write until then")
    void handOverWaitsForTheStop() {
        Blocker blocker = new Blocker();
        Joined first = join(4, OPTIONS, blocker);
        awaitOwned(4, first);
        Joined second = join(4, OPTIONS.withFencedTopics(data()));

        Shard stopping = blocker.awaitBlocked();
        awaitOwned(1, second);
        assertThat(stopping.isActive()).isFalse();
        assertThat(stopping.isValid()).isTrue();
        assertThat(first.node().write(stopping)).isTrue();

        blocker.open();
        awaitOwned(2, first, second);
        assertThat(stopping.remaining()).isZero();
        assertThat(first.node().write(stopping)).isFalse();
        assertThat(first.stops()).containsExactly(StopReason.REASSIGNED, StopReason.REASSIGNED);
    }

    @Test
    @DisplayName("H1: members join and leave during a hand-over")
    void membersChangeDuringHandOver() {
        Blocker blocker = new Blocker();
        Joined first = join(6, OPTIONS, blocker);
        awaitOwned(6, first);
        Joined second = join(6);
        Shard stopping = blocker.awaitBlocked();

        Joined third = join(6);
        third.awaitShard();
        second.group().close();
        third.group().close();

        awaitOwned(5, first);
        assertThat(stopping.isValid()).isTrue();
        blocker.open();
        awaitOwned(6, first);
    }

    @Test
    @DisplayName("H1: the previous owner crashes during a hand-over")
    void previousOwnerCrashes() {
        Blocker blocker = new Blocker();
        Joined first = join(2, OPTIONS.withLease(MANUAL), blocker);
        awaitOwned(2, first);
        Joined second = join(2);
        blocker.awaitBlocked();

        crash(first);

        awaitOwned(2, second);
    }

    @Test
    @DisplayName("H1: the next owner crashes during a hand-over")
    void nextOwnerCrashes() {
        Blocker blocker = new Blocker();
        Joined first = join(2, OPTIONS, blocker);
        awaitOwned(2, first);
        Joined second = join(2, OPTIONS.withLease(MANUAL));
        blocker.awaitBlocked();

        second.node().connection.cut();
        blocker.open();
        eventually().until(() -> first.group().status().unowned() == 1);
        crash(second);

        awaitOwned(2, first);
    }

    @Test
    @DisplayName("H2: a member that does not know a newer member keeps its shards until it learns of the assignment")
    void membersKnowDifferentMembers() {
        Joined first = join(4);
        awaitOwned(4, first);
        first.node().connection.holdFeed();

        Joined second = join(4);
        eventually().until(() -> assignment(second).shards().size() == 2);

        assertThat(first.group().status().members()).isOne();
        assertThat(first.group().owned()).hasSize(4);
        assertThat(second.group().owned()).isEmpty();
        first.node().connection.heal();
        awaitOwned(2, first, second);
    }

    private static Assignment assignment(Joined member) {
        return Objects.requireNonNull(member.node()
                .entries()
                .get(StoredGroupEntry.ASSIGNMENT_KEY)
                .orElseThrow()
                .value()
                .assignment());
    }

    @Test
    @DisplayName("H2: the store refuses an acquisition that is based on an outdated assignment")
    void outdatedAcquisitionConflicts() {
        Node slow = new Node();
        CompletableFuture<Void> network = new CompletableFuture<>();
        slow.connection.intercept(commit -> MemberConnection.writes(commit, StoredGroupEntry.SHARD_PREFIX)
                ? network.thenCompose(open -> slow.connection.send(commit))
                : slow.connection.send(commit));
        Joined first = slow.join(4, OPTIONS, NO_WORK);
        eventually().until(() -> network.getNumberOfDependents() > 0);
        Joined second = join(4);
        awaitOwned(2, second);

        network.complete(null);

        awaitOwned(2, first, second);
        assertThat(slow.connection.conflicts()).isPositive();
        assertThat(starts).hasSize(4);
    }

    @Test
    @DisplayName("H7: a shard whose listener hangs moves after the stop timeout, and its token is refused")
    void hangingListenerTimesOut() {
        Blocker blocker = new Blocker();
        Joined first = join(2, OPTIONS.withStopTimeout(Duration.ofMillis(100)), blocker);
        awaitOwned(2, first);

        Joined second = join(2, OPTIONS.withFencedTopics(data()));

        awaitOwned(1, first, second);
        assertThat(first.node().write(blocker.awaitBlocked())).isFalse();
        assertThat(first.node().write(first.awaitShard())).isTrue();
    }

    @Test
    @DisplayName("H8: all shards stop before a majority with another number of shards starts")
    void countChanges() {
        Blocker blocker = new Blocker();
        Joined old = join(3, OPTIONS, blocker);
        awaitOwned(3, old);
        Joined first = join(8);
        eventually().until(() -> first.group().status().role() == ShardStatus.Role.COUNT_MISMATCH);
        assertThat(old.group().owned()).hasSize(3);

        Joined second = join(8);
        blocker.awaitBlocked();
        eventually()
                .until(() -> old.stops().size() == 3 && first.group().status().count() == 8);

        assertThat(first.group().owners()).isEmpty();
        blocker.open();
        awaitOwned(4, first, second);
        assertThat(old.group().status().role()).isEqualTo(ShardStatus.Role.COUNT_MISMATCH);
    }

    @Test
    @DisplayName("H8: a new number of shards fences all earlier shards, including those that no longer exist")
    void generationIsFenced() {
        Joined old = join(3);
        awaitOwned(3, old);
        Shard last = old.group().owned().get(2);
        Joined next = join(2, OPTIONS.withFencedTopics(data()));

        old.group().close();

        awaitOwned(2, next);
        assertThat(old.node().write(last)).isFalse();
        assertThat(next.node().write(next.awaitShard())).isTrue();
    }

    @Test
    @DisplayName("H10: a previous owner that wakes up cannot write, although the new owner has not written")
    void previousOwnerIsFenced() {
        Joined first = join(1, OPTIONS.withLease(MANUAL));
        Shard stale = first.awaitShard();
        assertThat(first.node().write(stale)).isTrue();
        Joined second = join(1, OPTIONS.withFencedTopics(data()));

        crash(first);

        second.awaitShard();
        assertThat(first.node().write(stale)).isFalse();
        eventually().until(() -> first.stops().contains(StopReason.LOST));
    }

    @Test
    @DisplayName("H10: a shard does not start until its fences are raised")
    void startRequiresTheFences() {
        Node node = new Node();
        AtomicInteger rejected = new AtomicInteger();
        node.connection.intercept(commit -> commit.mutations().isEmpty()
                ? CompletableFuture.failedFuture(new RejectedException("attempt " + rejected.incrementAndGet()))
                : node.connection.send(commit));
        Joined member = node.join(1, OPTIONS.withFencedTopics(data()), NO_WORK);

        eventually()
                .until(() -> rejected.get() > 0
                        && node.entries().get(StoredGroupEntry.shardKey(0)).isEmpty());
        assertThat(starts).isEmpty();

        node.connection.heal();
        member.awaitShard();
        assertThat(member.stops()).isEmpty();
    }

    @Test
    @DisplayName("H11: a member that wakes up after its lease stops its shards and joins again")
    void pausedMemberJoinsAgain() {
        Joined member = join(2, OPTIONS.withLease(MANUAL));
        awaitOwned(2, member);
        Shard before = member.awaitShard();

        member.node().wakeAfter(MANUAL);

        assertThat(before.isValid()).isFalse();
        awaitOwned(2, member);
        assertThat(member.stops()).containsExactly(StopReason.LOST, StopReason.LOST);
        member.awaitMembers(1);
    }
}
