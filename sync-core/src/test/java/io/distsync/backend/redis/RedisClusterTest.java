package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.NothingLeftBehind;
import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.Turns;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests behaviour that is specific to Redis Cluster. */
@ServerTest
@FullBuildTest
class RedisClusterTest {

    private static RedisCluster cluster;
    private static RedisClusterClient driver;

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    @BeforeAll
    static void start() {
        cluster = RedisCluster.start(3, Durability.ALWAYS);
        driver = RedisClusterClient.create(seed());
        cluster.assumeShardedChannels();
    }

    @AfterAll
    static void stop() {
        driver.shutdown();
        cluster.close();
    }

    private static RedisURI seed() {
        return RedisURI.create("127.0.0.1", cluster.masters().get(0).port());
    }

    private static SyncBackend open() {
        return RedisSyncBackend.builder(driver, seed())
                .sweep(Duration.ofMillis(50))
                .build();
    }

    @Test
    void turnsAreHandedOverByMessageAfterTheirSlotHasMoved() {
        String topic = "turns";
        try (Scheduler scheduler = new EndlessWaits();
                SyncBackend backend = RedisSyncBackend.builder(driver, seed())
                        .scheduler(scheduler)
                        .build()) {
            add(backend, topic, 1, Version.ABSENT);
            awaitHandover(backend, topic);

            SlotMigration migration = new SlotMigration(cluster, SlotHash.getSlot(topic));
            migration.begin();
            migration.finish();

            awaitHandover(backend, topic);
        }
    }

    /** Tries with new keys until the node has subscribed at the server of the topic. */
    private static void awaitHandover(SyncBackend backend, String topic) {
        Turns turns = backend.turns().orElseThrow();
        eventually().ignoreExceptions().until(() -> {
            RequestId holder = new RequestId(ThreadLocalRandom.current().nextLong(), 1);
            String key = holder.toString();
            answer(turns.request(new Turns.Place(topic, holder, List.of(key))));
            CompletionStage<Optional<Page>> next =
                    turns.request(new Turns.Place(topic, new RequestId(~holder.sender(), 1), List.of(key)));
            answer(backend.commit(Commit.of(topic, holder, Version.ABSENT, List.of(), List.of(Mutation.add(key, 1)))));
            return next.toCompletableFuture()
                            .get(1, TimeUnit.SECONDS)
                            .orElseThrow()
                            .entries()
                            .size()
                    == 1;
        });
    }

    @Test
    void subscriptionMovesWithItsSlot() {
        String topic = "moves";
        try (SyncBackend backend = open();
                RecordingSubscription recorder = RecordingSubscription.follow(backend, topic, Scope.entries())) {
            Committed before = add(backend, topic, 1, Version.ABSENT);
            eventually().until(() -> before.head().equals(recorder.position()));

            SlotMigration migration = new SlotMigration(cluster, SlotHash.getSlot(topic));
            migration.begin();
            migration.finish();
            Committed after = add(backend, topic, 2, before.head());

            assertThat(after.head().revision()).isEqualTo(2);
            eventually().until(() -> after.head().equals(recorder.position()));
            eventually().until(recorder::isCurrent);
            assertThat(recorder.resets()).isZero();
            Committed live = add(backend, topic, 3, after.head());
            eventually().until(() -> live.head().equals(recorder.position()));
        }
    }

    @Test
    @DisplayName("B61: the clock is readable while any one primary is down")
    void clockIsReadableWithoutAnyOnePrimary() {
        try (SyncBackend backend = open()) {
            eventually().until(() -> backend.info().unreachableSince() == null);
            for (RedisServer primary : cluster.masters()) {
                primary.kill();
                try {
                    Instant before = Instant.now();
                    Optional<Instant> reading = eventually()
                            .ignoreExceptionsInstanceOf(BackendUnavailableException.class)
                            .until(() -> answer(backend.readClock()), result -> true);

                    assertThat(reading.orElseThrow()).isBetween(before, Instant.now());
                } finally {
                    primary.start();
                }
            }
            // The other tests need a cluster that accepts writes.
            IntStream.range(0, 30).forEach(i -> add(backend, "clock-" + i, 1, Version.ABSENT));
        }
    }

    @Test
    void subscriptionsResumeAfterAPrimaryRestarts() {
        List<String> topics = IntStream.range(0, 30).mapToObj(i -> "topic-" + i).toList();
        try (SyncBackend backend = open()) {
            List<RecordingSubscription> all = topics.stream()
                    .map(topic -> RecordingSubscription.follow(backend, topic, Scope.entries()))
                    .toList();
            topics.forEach(topic -> add(backend, topic, 1, Version.ABSENT));
            RedisServer master = cluster.masters().get(1);
            master.kill();
            master.start();

            for (int i = 0; i < topics.size(); i++) {
                Version head = add(backend, topics.get(i), 2, Version.ABSENT).head();
                RecordingSubscription recorder = all.get(i);
                eventually().until(() -> head.equals(recorder.position()));
                assertThat(recorder.resets()).isZero();
            }
            all.forEach(RecordingSubscription::close);
        }
    }

    @Test
    void leasesExpireOnEveryNode() {
        assertLeasesExpire("leased-");
    }

    private static void assertLeasesExpire(String prefix) {
        List<String> topics = IntStream.range(0, 30).mapToObj(i -> prefix + i).toList();
        try (SyncBackend other = open()) {
            List<RecordingSubscription> all = topics.stream()
                    .map(topic -> RecordingSubscription.follow(other, topic, Scope.log()))
                    .toList();
            leaseIn(topics); // the writing node closes, so the remaining node must sweep

            for (RecordingSubscription recorder : all) {
                eventually().until(() -> recorder.changes().size() == 2);
                assertThat(recorder.changes().get(1).cause()).isEqualTo(Change.Cause.EXPIRED);
                recorder.close();
            }
        }
    }

    @Test
    @DisplayName("B60: invalid slot numbers do not keep leases from expiring")
    void invalidSlotNumbersDoNotKeepLeasesFromExpiring() {
        RedisServer master = cluster.masters().get(SlotHash.getSlot("slots") * 3 / SlotHash.SLOT_COUNT);
        master.call("SADD", "slots", "garbage", "", "-1", "16384", "99999999999", "\u00ff");

        assertLeasesExpire("leased-beside-garbage-");

        eventually()
                .untilAsserted(() ->
                        assertThat(master.call("SISMEMBER", "slots", "garbage")).isEqualTo(0L));
    }

    @Test
    void leasesExpireInTimeWhereManySlotsAreInUse() {
        RedisServer master = cluster.masters().get(SlotHash.getSlot("slots") * 3 / SlotHash.SLOT_COUNT);
        List<String> all = new ArrayList<>(List.of("SADD", "slots"));
        IntStream.range(0, SlotHash.SLOT_COUNT).mapToObj(String::valueOf).forEach(all::add);
        master.call(all.toArray(String[]::new));
        List<String> topics =
                IntStream.range(0, 20).mapToObj(i -> "one-of-many-" + i).toList();
        // The list of slots is read every 1.6 s. With 256 slots in each round, a rotation through all of them takes
        // 12.8 s.
        try (SyncBackend backend = RedisSyncBackend.builder(driver, seed())
                .sweep(Duration.ofMillis(200))
                .build()) {
            List<RecordingSubscription> followers = topics.stream()
                    .map(topic -> RecordingSubscription.follow(backend, topic, Scope.log()))
                    .toList();
            topics.forEach(topic -> commitWithRetries(backend, leased(topic, Duration.ofSeconds(3))));

            Duration beforeOneRotation = Duration.ofSeconds(8);
            eventually()
                    .atMost(beforeOneRotation)
                    .until(() -> followers.stream()
                            .allMatch(recorder -> recorder.changes().size() == 2));
            followers.forEach(RecordingSubscription::close);
        } finally {
            master.call("DEL", "slots");
        }
    }

    @Test
    void waitRunsOnTheServerOfTheTopic() {
        try (SyncBackend backend = RedisSyncBackend.builder(driver, seed())
                .waitForReplicas(1, Duration.ofMillis(1))
                .build()) {
            IntStream.range(0, 30)
                    .mapToObj(i -> backend.commit(Commit.of(
                            "asked-" + i,
                            new RequestId(5, 1),
                            Version.ABSENT,
                            List.of(),
                            List.of(Mutation.add("n", 1)))))
                    .toList()
                    .forEach(commit -> assertThat(commit.toCompletableFuture())
                            .failsWithin(BOUND)
                            .withThrowableThat()
                            .withCauseInstanceOf(OutcomeUnknownException.class)
                            .withMessageContaining("only 0 of 1 replicas"));
        }
    }

    @Test
    void documentedPermissionsSufficeAndAMissingOneIsNamed() {
        RedisURI uri = RedisURI.builder(seed())
                .withAuthentication("shop", "secret".toCharArray())
                .build();
        for (String rule : RedisServerCheckTest.documentedAclRules()) {
            cluster.masters().forEach(master -> RedisServerCheckTest.grant(master, rule));
            RedisClusterClient client = RedisClusterClient.create(driver.getResources(), uri);
            try (SyncBackend backend = RedisSyncBackend.builder(client, uri)
                            .prefix("shop:")
                            .build();
                    RecordingSubscription recorder = RecordingSubscription.follow(backend, "allowed", Scope.log())) {
                eventually().until(recorder::isCurrent);
                commitWithRetries(backend, leased("allowed", Duration.ofSeconds(1)));
                eventually().until(() -> recorder.changes().size() == 2);

                cluster.masters().forEach(master -> RedisServerCheckTest.grant(master, rule + " -ssubscribe"));
                try (SyncBackend refused =
                        RedisSyncBackend.builder(client, uri).prefix("shop:").build()) {
                    assertThatThrownBy(() -> answer(refused.read("allowed", Selection.none())))
                            .isInstanceOf(RejectedException.class)
                            .hasMessageContaining("may not use SSUBSCRIBE on channels shop:watch:*; ");
                }
            } finally {
                client.shutdown();
            }
        }
        cluster.masters().forEach(master -> master.call("ACL", "DELUSER", "shop"));
    }

    private static void leaseIn(List<String> topics) {
        try (SyncBackend backend = open()) {
            topics.forEach(topic -> commitWithRetries(backend, leased(topic, Duration.ofMillis(300))));
        }
    }

    private static Commit leased(String topic, Duration ttl) {
        Mutation put = Mutation.put("key", Payload.ofBytes(new byte[] {1}), LeaseRule.set("id", ttl));
        return Commit.of(topic, new RequestId(6, 1), Version.ABSENT, List.of(), List.of(put));
    }

    private static Committed add(SyncBackend backend, String topic, long sequence, Version known) {
        return commitWithRetries(
                backend, Commit.of(topic, new RequestId(5, sequence), known, List.of(), List.of(Mutation.add("n", 1))));
    }

    private static Committed commitWithRetries(SyncBackend backend, Commit commit) {
        CommitResult result = eventually()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptions()
                .until(() -> backend.commit(commit).toCompletableFuture().get(), reply -> true);
        assertThat(result).isInstanceOf(Committed.class);
        return (Committed) result;
    }
}
