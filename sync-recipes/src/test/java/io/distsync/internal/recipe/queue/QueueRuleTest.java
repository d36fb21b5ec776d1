package io.distsync.internal.recipe.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.Versioned;
import io.distsync.internal.recipe.queue.QueueRule.Position;
import io.distsync.internal.recipe.queue.QueueRule.Step;
import io.distsync.version.Version;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The decisions of a waiter whose entry has the key {@code q/5}. */
class QueueRuleTest {

    private static final String OWN_KEY = "q/5";
    private static final Contender EXCLUSIVE = permits(1);
    private static final Contender SHARED = new Contender("", 1, true);
    private static final Step ACQUIRE = new Step.Acquire();
    private static final Step READ = new Step.Read(OWN_KEY);
    private static final Step AWAIT_REPLY = new Step.AwaitReply();
    private static final Step LEAVE = new Step.Leave();
    private static final Position OUT_OF_TIME = new Position(OWN_KEY, version(5), EXCLUSIVE, false, false);
    private static final Position OUT_OF_TIME_WITH_READ = new Position(OWN_KEY, version(5), EXCLUSIVE, false, true);

    @Test
    void firstEntryAcquiresEvenWithoutWaitTime() {
        assertThat(forLock(waiting(EXCLUSIVE), page(List.of()))).isEqualTo(ACQUIRE);
        assertThat(forLock(OUT_OF_TIME, page(List.of()))).isEqualTo(ACQUIRE);
    }

    @Test
    void exclusiveWaiterWaitsOnlyForItsPredecessor() {
        var page = page(List.of(entry(4, SHARED), entry(3, EXCLUSIVE)));
        assertThat(forLock(waiting(EXCLUSIVE), page)).isEqualTo(waitFor(entry(4, SHARED)));
    }

    @Test
    void sharedWaiterWaitsOnlyForTheNearestExclusiveEntry() {
        var page = page(List.of(entry(4, SHARED), entry(3, EXCLUSIVE), entry(2, EXCLUSIVE)));
        assertThat(forLock(waiting(SHARED), page)).isEqualTo(waitFor(entry(3, EXCLUSIVE)));
    }

    @Test
    void sharedWaiterAcquiresBehindSharedEntriesOnlyAfterTheLastPage() {
        var entries = List.of(entry(4, SHARED), entry(3, SHARED));
        assertThat(forLock(waiting(SHARED), page(entries))).isEqualTo(ACQUIRE);
        assertThat(forLock(waiting(SHARED), truncatedPage(entries))).isEqualTo(new Step.Read("q/3"));
    }

    @Test
    void emptyTruncatedPageIsReadAgain() {
        assertThat(QueueRule.forLock(waiting(SHARED), "q/3", truncatedPage(List.of()), entry -> false))
                .isEqualTo(new Step.Read("q/3"));
    }

    @Test
    void onlyAHandOffOfTheNearestBlockerGrantsTheLock() {
        var page = truncatedPage(List.of(entry(4, EXCLUSIVE), entry(3, EXCLUSIVE)));
        assertThat(QueueRule.forLock(OUT_OF_TIME, OWN_KEY, page, entry(4, EXCLUSIVE)::equals))
                .isEqualTo(ACQUIRE);
        assertThat(QueueRule.forLock(waiting(EXCLUSIVE), OWN_KEY, page, entry(3, EXCLUSIVE)::equals))
                .isEqualTo(waitFor(entry(4, EXCLUSIVE)));
    }

    @Test
    void laterEntriesInTheJoinReplyDoNotBlock() {
        var entries = List.of(entry(6, EXCLUSIVE), entry(5, EXCLUSIVE));
        assertThat(afterJoin(page(entries))).isEqualTo(ACQUIRE);
        assertThat(afterJoin(truncatedPage(entries))).isEqualTo(READ);
    }

    @Test
    void joinReplyWithoutTheOwnEntryProvesNothing() {
        var sameKeyInLaterEpoch = new MapEntry<>(OWN_KEY, new Versioned<>(EXCLUSIVE, new Version(2, 5, 1), true), null);
        assertThat(afterJoin(page(List.of(entry(6, EXCLUSIVE))))).isEqualTo(READ);
        assertThat(afterJoin(page(List.of(sameKeyInLaterEpoch)))).isEqualTo(READ);
    }

    @Test
    void blockedWaiterWithoutWaitTimeLeavesAfterTheLastReply() {
        var page = page(List.of(entry(4, EXCLUSIVE)));
        assertThat(forLock(OUT_OF_TIME_WITH_READ, page)).isEqualTo(AWAIT_REPLY);
        assertThat(forLock(OUT_OF_TIME, page)).isEqualTo(LEAVE);
        assertThat(QueueRule.forPermits(OUT_OF_TIME_WITH_READ, page, 1)).isEqualTo(AWAIT_REPLY);
        assertThat(QueueRule.forPermits(OUT_OF_TIME, page, 1)).isEqualTo(LEAVE);
    }

    @Test
    void timerPollsThenAwaitsTheReplyThenLeaves() {
        assertThat(QueueRule.onTimer(waiting(EXCLUSIVE))).isEqualTo(READ);
        assertThat(QueueRule.onTimer(OUT_OF_TIME_WITH_READ)).isEqualTo(AWAIT_REPLY);
        assertThat(QueueRule.onTimer(OUT_OF_TIME)).isEqualTo(LEAVE);
    }

    @Test
    void ownAndEarlierPermitsMustFitIntoTheCapacity() {
        var capacityEntry = new MapEntry<>("q", new Versioned<>(permits(5), version(1), true), null);
        var page = page(List.of(entry(6, permits(9)), entry(5, permits(2)), entry(4, permits(3)), capacityEntry));
        assertThat(QueueRule.forPermits(waiting(permits(2)), page, 5)).isEqualTo(ACQUIRE);
        assertThat(QueueRule.forPermits(waiting(permits(2)), page, 4)).isEqualTo(waitFor(entry(4, permits(3))));
    }

    @Test
    void requestAboveTheCapacityWaitsInAnEmptyQueue() {
        assertThat(QueueRule.forPermits(waiting(permits(2)), page(List.of()), 1))
                .isEqualTo(new Step.Wait(List.of()));
    }

    @Test
    void partialPageCanBlockButNeverGrantsPermits() {
        var page = truncatedPage(List.of(entry(4, permits(1))));
        assertThat(QueueRule.forPermitsOnPartialPage(waiting(permits(1)), page, 2))
                .isEqualTo(READ);
        assertThat(QueueRule.forPermitsOnPartialPage(waiting(permits(1)), page, 1))
                .isEqualTo(waitFor(entry(4, permits(1))));
    }

    private static Step forLock(Position self, MapPage<Contender> page) {
        return QueueRule.forLock(self, OWN_KEY, page, entry -> false);
    }

    private static Step afterJoin(MapPage<Contender> tail) {
        return QueueRule.forLockAfterJoin(waiting(EXCLUSIVE), tail, entry -> false);
    }

    private static Position waiting(Contender contender) {
        return new Position(OWN_KEY, version(5), contender, true, false);
    }

    private static Step waitFor(MapEntry<Contender> blocker) {
        return new Step.Wait(List.of(blocker));
    }

    private static Contender permits(int count) {
        return new Contender("", count, false);
    }

    private static MapEntry<Contender> entry(int number, Contender contender) {
        return new MapEntry<>("q/" + number, new Versioned<>(contender, version(number), true), null);
    }

    private static MapPage<Contender> page(List<MapEntry<Contender>> entries) {
        return new MapPage<>(version(9), entries, false);
    }

    private static MapPage<Contender> truncatedPage(List<MapEntry<Contender>> entries) {
        return new MapPage<>(version(9), entries, true);
    }

    private static Version version(int revision) {
        return new Version(1, revision, 1);
    }
}
