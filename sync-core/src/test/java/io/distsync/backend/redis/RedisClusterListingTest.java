package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.NothingLeftBehind;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicPart;
import io.distsync.error.BackendUnavailableException;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests listings and loads on a cluster whose topics move between its two primaries. */
@ServerTest
@FullBuildTest
class RedisClusterListingTest {

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private RedisCluster cluster;
    private RedisClusterClient driver;
    private SyncBackend backend;
    private List<String> topics;

    /** The primaries in the order of a listing. */
    private RedisServer first;

    private RedisServer second;

    @BeforeEach
    void start() {
        cluster = RedisCluster.start(2, Durability.NONE, "repl-diskless-sync-delay 0");
        driver = RedisClusterClient.create(cluster.masters().get(0).uri());
        backend = RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", 0))
                .build();
        cluster.assumeShardedChannels();
        topics = Listing.createTopics(backend, 400);
        List<RedisServer> ordered = cluster.masters().stream()
                .sorted(Comparator.comparing(master -> String.valueOf(master.call("CLUSTER", "MYID"))))
                .toList();
        first = ordered.get(0);
        second = ordered.get(1);
    }

    @AfterEach
    void stop() {
        backend.close();
        driver.shutdown();
        cluster.close();
    }

    @Test
    void topicThatMovesToAScannedPrimaryIsListed() {
        Listing listing = listingBeyondTheFirstPrimary();

        cluster.moveSlot(unlistedSlot(listing), second, first);

        assertThat(rest(listing)).containsExactlyInAnyOrderElementsOf(topics);
    }

    @Test
    void topicThatMovesToANewPrimaryIsListed() {
        RedisServer added = cluster.addMaster();
        Listing listing = listingBeyondTheFirstPrimary();

        cluster.moveSlot(unlistedSlot(listing), second, added);

        assertThat(rest(listing)).containsExactlyInAnyOrderElementsOf(topics);
    }

    @Test
    void listingFailsWhileASlotMigrates() {
        Listing listing = listingBeyondTheFirstPrimary();
        SlotMigration migration = new SlotMigration(cluster, unlistedSlot(listing));
        migration.begin();
        while (migration.moveKey()) {
            // The slot still belongs to the source, which has none of its keys.
        }

        assertThatThrownBy(listing::readRest)
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("migrates");

        migration.finish();
        assertThat(rest(listing)).containsExactlyInAnyOrderElementsOf(topics);
    }

    @Test
    void listingSurvivesAFailover() {
        RedisServer replica = cluster.addReplica(second);
        Listing listing = listingBeyondTheFirstPrimary();

        replica.call("CLUSTER", "FAILOVER", "TAKEOVER");
        second.await("role:slave", "INFO", "replication");

        assertThat(rest(listing)).containsExactlyInAnyOrderElementsOf(topics);
    }

    @Test
    void slotOfALoadedTopicWithAnIdleTimeIsSwept() {
        TopicOptions options = TopicOptions.defaults().withIdleMillis(60_000);
        Version head = new Version(1_000, 7, -1);

        answer(backend.admin()
                .orElseThrow()
                .load(new TopicPart("idle", 0, true, options, head, List.of(), List.of(), List.of(), Map.of())));

        assertThat(cluster.initialMaster(SlotHash.getSlot("slots")).call("SMEMBERS", "slots"))
                .isEqualTo(List.of(String.valueOf(SlotHash.getSlot("idle"))));
    }

    private Listing listingBeyondTheFirstPrimary() {
        long onFirst = topics.stream()
                .filter(topic -> cluster.initialMaster(SlotHash.getSlot(topic)).equals(first))
                .count();
        return new Listing(backend).readAtLeast((int) onFirst + 50);
    }

    private int unlistedSlot(Listing listing) {
        return SlotHash.getSlot(topics.stream()
                .filter(topic -> !listing.topics.contains(topic))
                .findFirst()
                .orElseThrow());
    }

    /** Repeats a page that fails until the backend knows the new slot map. */
    private static Set<String> rest(Listing listing) {
        return eventually()
                .ignoreException(BackendUnavailableException.class)
                .until(listing::readRest, Objects::nonNull);
    }
}
