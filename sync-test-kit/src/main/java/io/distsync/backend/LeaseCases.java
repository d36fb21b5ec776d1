package io.distsync.backend;

import static io.distsync.backend.TopicUnderTest.leased;
import static io.distsync.backend.TopicUnderTest.payload;
import static io.distsync.backend.TopicUnderTest.put;
import static io.distsync.testsupport.prerequisite.Prerequisite.RESTART;
import static io.distsync.testsupport.prerequisite.Prerequisite.TIME;
import static io.distsync.testsupport.prerequisite.Prerequisite.WALL_CLOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change.Cause;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class LeaseCases {

    private static final String KEY = "key";
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final Duration SHORT = Duration.ofMillis(1);
    private static final Duration LONG = Duration.ofHours(1);

    @Test
    @Needs(TIME)
    @DisplayName("S10: LeaseRule.keep preserves the lease and its remaining time")
    void keepPreservesTheRemainingTime(StoreUnderTest store, TopicUnderTest topic) {
        topic.put(KEY, "1", "lease", TTL);
        store.advance(TTL.dividedBy(2));

        topic.apply(Mutation.put(KEY, payload("2"), LeaseRule.keep()));
        assertThat(leaseId(topic)).isEqualTo("lease");
        store.advance(TTL.dividedBy(2).minus(SHORT));
        assertThat(topic.text(KEY)).isEqualTo("2");

        store.advance(SHORT);
        assertThat(topic.entry(KEY)).isNull();
    }

    @Test
    @Needs(TIME)
    @DisplayName("S10: LeaseRule.set replaces the id and the time to live of the lease")
    void replacedLeaseIsGone(StoreUnderTest store, TopicUnderTest topic) {
        topic.put(KEY, "1", "old", TTL);

        topic.put(KEY, "2", "new", TTL.multipliedBy(3));

        assertThat(leaseId(topic)).isEqualTo("new");
        assertThat(topic.keepAlive(topic.lease(KEY, "old"), topic.lease(KEY, "new")))
                .containsExactly(topic.lease(KEY, "old"));
        store.advancePast(TTL);
        assertThat(topic.text(KEY)).isEqualTo("2");
        store.advancePast(TTL.multipliedBy(2));
        assertThat(topic.entry(KEY)).isNull();
    }

    @Test
    @Needs(TIME)
    @DisplayName("S10: LeaseRule.set with the same id restarts the time to live")
    void setWithTheSameIdRestartsTheLease(StoreUnderTest store, TopicUnderTest topic) {
        topic.put(KEY, "1", "lease", TTL);
        store.advance(TTL.minus(SHORT));
        topic.put(KEY, "2", "lease", TTL);

        store.advance(TTL.minus(SHORT));
        assertThat(topic.text(KEY)).isEqualTo("2");
        store.advance(SHORT);
        assertThat(topic.entry(KEY)).isNull();
    }

    @Test
    @Needs(TIME)
    @DisplayName("S10: LeaseRule.none removes the lease")
    void clearedLeaseIsGone(StoreUnderTest store, TopicUnderTest topic) {
        topic.put(KEY, "1", "lease", TTL);

        topic.apply(Mutation.put(KEY, payload("2"), LeaseRule.none()));

        assertThat(leaseId(topic)).isNull();
        assertThat(topic.keepAlive(topic.lease(KEY, "lease"))).containsExactly(topic.lease(KEY, "lease"));
        store.advancePast(LONG);
        assertThat(topic.text(KEY)).isEqualTo("2");
    }

    @Test
    @Needs(TIME)
    @DisplayName("S10: LeaseRule.keep neither creates a lease nor restores the lease of a deleted entry")
    void keepCreatesNoLease(StoreUnderTest store, TopicUnderTest topic) {
        topic.put(KEY, "1", "lease", TTL);
        topic.delete(KEY);

        topic.apply(
                Mutation.put(KEY, payload("2"), LeaseRule.keep()), Mutation.put("new", payload("2"), LeaseRule.keep()));

        assertThat(leaseId(topic)).isNull();
        store.advancePast(LONG);
        assertThat(topic.entries()).containsOnlyKeys(KEY, "new");
    }

    @Test
    @Needs(TIME)
    @DisplayName("S10: add applies its lease rule in the same way as put")
    void additionAppliesItsLeaseRule(StoreUnderTest store, TopicUnderTest topic) {
        topic.apply(Mutation.add(KEY, 1, LeaseRule.set("lease", TTL)));
        topic.apply(Mutation.add(KEY, 1));
        assertThat(leaseId(topic)).isEqualTo("lease");
        topic.apply(Mutation.add("cleared", 1, LeaseRule.set("lease", TTL)));
        topic.apply(Mutation.add("cleared", 1, LeaseRule.none()));

        store.advance(TTL);

        assertThat(topic.entry(KEY)).isNull();
        assertThat(topic.text("cleared")).isEqualTo("2");
    }

    @Test
    @Needs(TIME)
    @DisplayName("S11: an expiry arrives on time as one change with its own revision, even without reads")
    void expiryIsOneChange(StoreUnderTest store, TopicUnderTest topic) {
        Version written = topic.put(KEY, "1", "lease", TTL);

        try (RecordingSubscriber subscriber = topic.followEntries()) {
            subscriber.awaitState(FeedState.CURRENT);
            store.advancePast(TTL);
            subscriber.await("an expiry", () -> !subscriber.changes().isEmpty());

            Change expiry = subscriber.changes().get(0);
            assertThat(expiry)
                    .isEqualTo(new Change(
                            expiry.version(), written.link(), KEY, written, null, Cause.EXPIRED, RequestId.NONE, 0, 1));
            assertThat(expiry.version().revision()).isEqualTo(written.revision() + 1);

            store.advancePast(TTL);
            subscriber.awaitAt(topic.put("marker", "1"));
            assertThat(subscriber.changes()).hasSize(2);
            assertThat(subscriber.texts()).containsOnlyKeys("marker");
        }
    }

    @Test
    @Needs(TIME)
    @DisplayName("S11: an expiry is logged even without subscribers")
    void expiryIsLoggedUnobserved(StoreUnderTest store, TopicUnderTest topic) {
        Version written = topic.put(KEY, "1", "lease", TTL);

        store.advancePast(TTL);

        assertThat(topic.log(written)).extracting(Change::cause).containsExactly(Cause.EXPIRED);
    }

    @Test
    @Needs(TIME)
    @DisplayName("S11: an entry expires exactly at the end of its lease")
    void entryLivesUntilItIsDue(StoreUnderTest store, TopicUnderTest topic) {
        topic.put(KEY, "1", "lease", TTL);

        store.advance(TTL.minus(SHORT));
        assertThat(topic.text(KEY)).isEqualTo("1");

        store.advance(SHORT);
        assertThat(topic.entry(KEY)).isNull();
        assertThat(topic.log(Version.ABSENT)).extracting(Change::cause).containsExactly(Cause.WRITE, Cause.EXPIRED);
    }

    @Test
    @Needs(TIME)
    @DisplayName("B23: a mutation of an overdue entry expires the entry first")
    void touchingADueEntryExpiresItFirst(StoreUnderTest store, TopicUnderTest topic) {
        topic.apply(
                leased("put", "1", "lease", SHORT),
                leased("deleted", "1", "lease", SHORT),
                leased("kept", "1", "lease", SHORT),
                Mutation.add("added", 7, LeaseRule.set("lease", SHORT)));
        store.advance(SHORT);

        Committed put = topic.committed(List.of(Check.absent("put")), put("put"));
        Committed deleted = topic.committed(List.of(), Mutation.delete("deleted"));
        Committed kept = topic.committed(List.of(), Mutation.put("kept", payload("2"), LeaseRule.keep()));
        topic.apply(Mutation.add("added", 1));

        assertThat(Objects.requireNonNull(put.outcome(0)).previous()).isEqualTo(Version.ABSENT);
        assertThat(deleted.outcome(0)).isNull();
        assertThat(Objects.requireNonNull(kept.outcome(0)).previous()).isEqualTo(Version.ABSENT);
        assertThat(topic.text("added")).isEqualTo("1");
        store.advancePast(TTL);
        assertThat(topic.entries()).containsOnlyKeys("put", "kept", "added");
        assertThat(topic.log(Version.ABSENT).stream().filter(change -> change.cause() == Cause.EXPIRED))
                .hasSize(4);
    }

    @Test
    @Needs(TIME)
    @DisplayName("B23: a range read and the selection of a commit expire overdue entries and omit them")
    void selectionsShowNoDueEntry(StoreUnderTest store, TopicUnderTest topic) {
        topic.apply(put("a"), leased("b", "1", "lease", SHORT), put("c"), leased("d", "1", "lease", SHORT));
        store.advance(SHORT);

        Committed committed = topic.committed(topic.request(List.of(), Selection.last("", 3), put("e")));
        assertThat(committed.selected().entries()).extracting(Entry::key).containsExactly("e", "c", "a");
        assertThat(committed.selected().more()).isFalse();
        assertThat(topic.log(Version.ABSENT).stream().filter(Change::isTombstone))
                .extracting(Change::key)
                .containsExactlyInAnyOrder("b", "d");

        topic.apply(leased("b", "1", "lease", SHORT));
        store.advance(SHORT);
        assertThat(topic.read(Selection.first("", 10)).entries())
                .extracting(Entry::key)
                .containsExactly("a", "c", "e");
    }

    @Test
    @Needs(TIME)
    @DisplayName("B24: keepAlive restores the full time to live without producing a change")
    void keepAliveRenewsWithoutAChange(StoreUnderTest store, TopicUnderTest topic) {
        Version written = topic.put(KEY, "1", "lease", TTL);

        for (int i = 0; i < 5; i++) {
            store.advance(TTL.minus(SHORT));
            assertThat(topic.keepAlive(topic.lease(KEY, "lease"))).isEmpty();
        }

        assertThat(topic.version(KEY)).isEqualTo(written);
        assertThat(topic.head()).isEqualTo(written);
        store.advance(TTL);
        assertThat(topic.entry(KEY)).isNull();
    }

    @Test
    @Needs(TIME)
    @DisplayName("B25: keepAlive does not revive an overdue lease, before or after the sweep")
    void keepAliveRevivesNothing(StoreUnderTest store, TopicUnderTest topic) {
        Lease lease = topic.lease(KEY, "lease");
        topic.put(KEY, "1", "lease", SHORT);

        store.advance(SHORT);
        assertThat(topic.keepAlive(lease)).containsExactly(lease);
        assertThat(topic.keepAlive(lease)).containsExactly(lease);
        assertThat(topic.entry(KEY)).isNull();

        store.advancePast(TTL);
        assertThat(topic.keepAlive(lease)).containsExactly(lease);
    }

    @Test
    @DisplayName("B26: keepAlive returns the leases that were deleted, replaced, removed or never granted")
    void keepAliveReturnsTheLostLeases(StoreUnderTest store, TopicUnderTest topic) {
        TopicUnderTest other = store.topic("other");
        topic.apply(
                leased("held", "1", "id", LONG),
                leased("deleted", "1", "id", LONG),
                leased("replaced", "1", "id", LONG),
                leased("cleared", "1", "id", LONG),
                put("unleased"));
        topic.apply(Mutation.delete("deleted"), leased("replaced", "2", "other id", LONG), put("cleared"));
        other.put("held", "1", "id", LONG);

        List<Lease> gone = topic.keepAlive(
                topic.lease("held", "id"),
                topic.lease("deleted", "id"),
                topic.lease("replaced", "id"),
                topic.lease("replaced", "other id"),
                topic.lease("cleared", "id"),
                topic.lease("unleased", "id"),
                topic.lease("nothing", "id"),
                other.lease("held", "id"),
                other.lease("held", "wrong"),
                store.topic("unwritten").lease("held", "id"));

        assertThat(gone)
                .containsExactlyInAnyOrder(
                        topic.lease("deleted", "id"),
                        topic.lease("replaced", "id"),
                        topic.lease("cleared", "id"),
                        topic.lease("unleased", "id"),
                        topic.lease("nothing", "id"),
                        other.lease("held", "wrong"),
                        store.topic("unwritten").lease("held", "id"));
        assertThat(topic.keepAlive()).isEmpty();
    }

    @Test
    @Needs(TIME)
    @DisplayName("B27: hundreds of entries with the same deadline each expire once")
    void manyDueEntriesExpireOnceEach(StoreUnderTest store, TopicUnderTest topic) {
        List<Mutation> mutations = new ArrayList<>();
        for (int i = 0; i < 250; i++) {
            mutations.add(leased("k" + i, "1", "lease", TTL));
        }
        Version written = topic.apply(mutations.toArray(Mutation[]::new));

        try (RecordingSubscriber subscriber = topic.followEntries()) {
            subscriber.awaitState(FeedState.CURRENT);
            for (int i = 0; i < 5; i++) {
                store.advancePast(TTL);
            }
            subscriber.await("250 expiries", () -> subscriber.changes().size() == 250);
        }

        assertThat(topic.entries()).isEmpty();
        assertThat(topic.log(written)).hasSize(250).allMatch(change -> change.cause() == Cause.EXPIRED);
    }

    @Test
    @Needs(TIME)
    @DisplayName("B27: many overdue entries do not block a commit")
    void overdueEntriesDoNotBlockACommit(StoreUnderTest store, TopicUnderTest topic) {
        List<Mutation> mutations = new ArrayList<>();
        for (int i = 0; i < 250; i++) {
            mutations.add(leased("k" + i, "1", "lease", SHORT));
        }
        topic.apply(mutations.toArray(Mutation[]::new));
        store.advance(SHORT);

        Committed committed = topic.committed(List.of(Check.absent("k100")), put("mine"));

        assertThat(committed.outcome(0)).isNotNull();
        assertThat(topic.entries()).containsOnlyKeys("mine");
    }

    @Test
    @Needs(TIME)
    @DisplayName("B28: an entry with a sequential key can have a lease")
    void sequentialKeysExpire(StoreUnderTest store, TopicUnderTest topic) {
        Committed committed =
                topic.committed(List.of(), Mutation.putSequential("q/", payload("waiter"), LeaseRule.set("me", TTL)));
        String key = Objects.requireNonNull(committed.outcome(0)).key();

        assertThat(topic.keepAlive(topic.lease(key, "me"))).isEmpty();
        store.advancePast(TTL);

        assertThat(topic.keepAlive(topic.lease(key, "me"))).hasSize(1);
        assertThat(topic.read(Selection.first("q/", 1)).entries()).isEmpty();
    }

    @Test
    @Needs(TIME)
    @DisplayName("B29: the longest lease is granted and renewed")
    void longestLeaseIsGranted(StoreUnderTest store, TopicUnderTest topic) {
        topic.put(KEY, "1", "lease", Limits.MAX_LEASE);

        store.advance(Duration.ofDays(2));

        assertThat(topic.text(KEY)).isEqualTo("1");
        assertThat(topic.keepAlive(topic.lease(KEY, "lease"))).isEmpty();
    }

    @Test
    @Needs({TIME, WALL_CLOCK})
    @DisplayName("F18: a wall clock jump does not shorten or extend a lease, and revisions keep increasing")
    void wallClockJumpsDoNotAffectLeases(StoreUnderTest store, TopicUnderTest topic) {
        topic.put(KEY, "1", "lease", TTL);
        try (RecordingSubscriber subscriber = topic.followEntries()) {
            store.fixture().jumpWallClock(LONG);
            assertThat(topic.text(KEY)).isEqualTo("1");
            topic.put("a", "1");
            store.fixture().jumpWallClock(LONG.multipliedBy(-2));
            subscriber.awaitAt(topic.put("a", "2")).assertMatches(topic);

            store.advancePast(TTL);
            assertThat(topic.entry(KEY)).isNull();
            assertThat(subscriber.resets()).isEmpty();
        }
    }

    @Test
    @Needs({TIME, RESTART})
    @DisplayName("S11: a fixed lease keeps its end across a restart")
    void fixedLeaseKeepsItsEnd(StoreUnderTest store, TopicUnderTest topic) {
        topic.put("held", "1", "lease", Duration.ofDays(2));
        topic.apply(Mutation.put(KEY, payload("1"), LeaseRule.fixed(Duration.ofHours(23))));
        store.advance(Duration.ofHours(22));

        store.fixture().restart();

        store.advance(LONG.minus(SHORT));
        assertThat(topic.text(KEY)).isEqualTo("1");
        store.advance(SHORT);
        assertThat(topic.entry(KEY)).isNull();
    }

    @Test
    @Needs(RESTART)
    @DisplayName("S11: a long lease does not delay the expiry of other leases after a restart")
    void longLeaseDelaysNoOtherExpiry(StoreUnderTest store, TopicUnderTest topic) {
        Duration ttl = Duration.ofSeconds(2);
        topic.put("long", "1", "lease", LONG);
        topic.apply(leased("held", "1", "lease", ttl), Mutation.put("fixed", payload("1"), LeaseRule.fixed(ttl)));

        store.fixture().restart();

        try (RecordingSubscriber subscriber = topic.followEntries()) {
            subscriber.awaitState(FeedState.CURRENT);
            if (!store.fixture().lacking().containsKey(Capability.TIME)) {
                store.advancePast(ttl);
                store.advancePast(ttl); // the grace period starts with the first sweep, which may follow the first step
            }
            subscriber.await("two expiries", () -> subscriber.texts().keySet().equals(Set.of("long")));
        }
    }

    private static @Nullable String leaseId(TopicUnderTest topic) {
        return Objects.requireNonNull(topic.entry(KEY)).leaseId();
    }
}
