package io.distsync.boot.internal.listener;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Delivery;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.EachShard;
import io.distsync.boot.ErrorHandling;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.OnBusy;
import io.distsync.boot.Previous;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncShardGroups;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.autoconfigure.election.SyncElectionAutoConfiguration;
import io.distsync.boot.autoconfigure.shard.SyncShardsAutoConfiguration;
import io.distsync.election.Candidacy;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.SyncShards;
import java.time.Duration;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests listener methods that run only on the leader, or for the shards of a node. */
@ExtendWith(OutputCaptureExtension.class)
class ListenerTakeOverTest extends AbstractSyncListenerTest {

    private static final Topic<String> NOTES = Topic.of("notes", String.class);
    private static final String GAP = "because it has taken over a leadership or a shard";

    private final SyncBackend store = LocalSyncBackend.create();
    private final SyncService other = SyncService.using(store);
    private final SyncMap<String> notes = other.map(NOTES);
    private final SyncElections elections = SyncElections.using(other);
    private final ApplicationContextRunner node = runner.withConfiguration(
                    AutoConfigurations.of(SyncElectionAutoConfiguration.class, SyncShardsAutoConfiguration.class))
            .withBean(SyncBackend.class, () -> store, definition -> definition.setDestroyMethodName(""))
            .withPropertyValues(
                    "sync.election.lease=1h",
                    "sync.shards.lease=1h",
                    "sync.shards.settle-time=0s",
                    "sync.shards.groups.work.count=2");

    @AfterEach
    void close() {
        elections.close();
        other.close();
        store.close();
    }

    private Candidacy rivalLeader() {
        Candidacy rival = elections.join("boss", new LeadershipListener() {
            @Override
            public void elected(LeaderTerm term) {}

            @Override
            public void revoked(LeaderTerm term, RevocationReason reason) {}
        });
        eventually().until(rival::isLeader);
        return rival;
    }

    /** Waits until the listener has passed all changes, so that they precede the next term. */
    private static void awaitNoLag(AssertableApplicationContext context) {
        eventually()
                .untilAsserted(() -> assertThat(service(context).status().topics())
                        .filteredOn(topic -> topic.name().equals("notes"))
                        .flatMap(topic -> topic.listeners())
                        .allMatch(listener -> listener.lag() == 0));
    }

    static class OnLeader {

        private final Deliveries received;

        OnLeader(Deliveries received) {
            this.received = received;
        }

        @LeaderOnly(name = "boss", otherwise = OnBusy.THROW)
        @SyncListener(topic = "notes", errorHandling = ErrorHandling.STOP_LISTENER)
        void listen(String key, @Nullable String note, @Previous @Nullable String previous) {
            received.add(key + " " + previous + ">" + note);
        }
    }

    @Test
    @DisplayName("F43: a new leader receives the entries and the removals from before its term, and then each change")
    void newLeaderReceivesWhatItHasSkipped(CapturedOutput output) {
        Candidacy rival = rivalLeader();
        node.withBean(OnLeader.class).run(context -> {
            notes.put("kept", "1");
            notes.commit(commit -> commit.put("gone", "2").delete("gone"));
            notes.commit(commit -> commit.put("back", "3").delete("back").put("back", "4"));
            awaitNoLag(context);
            assertThat(received(context).all()).isEmpty();
            assertThat(context.getBean(ListenerLifecycle.class).awaitedLoads()).isEmpty();

            rival.close();
            assertNext(context, "kept null>1", "gone 2>null", "back null>4");

            notes.put("kept", "5");
            assertNext(context, "kept 1>5");
            assertThat(output).doesNotContain(GAP);
        });
    }

    @Test
    @DisplayName("F43: the first leader receives the stored entries, and reports that earlier removals are unknown")
    void firstLeaderReceivesTheStoredEntries(CapturedOutput output) {
        notes.commit(commit -> commit.put("gone", "1").delete("gone").put("kept", "2"));
        node.withBean(OnLeader.class).run(context -> {
            assertNext(context, "kept null>2");
            assertThat(output).contains(GAP, "has missed the changes up to version ");
        });
    }

    @Test
    @DisplayName("F43: a node keeps the last 1,000 removals, and reports the loss of older ones")
    void olderRemovalsAreReported(CapturedOutput output) {
        Candidacy rival = rivalLeader();
        node.withBean(OnLeader.class).run(context -> {
            IntStream.rangeClosed(0, 1_000)
                    .forEach(
                            i -> notes.commit(commit -> commit.put("k" + i, "1").delete("k" + i)));
            awaitNoLag(context);

            rival.close();

            eventually().until(() -> received(context).size() == 1_000);
            assertThat(received(context).all()).startsWith("k1 1>null").endsWith("k1000 1>null");
            assertThat(output).contains(GAP);
        });
    }

    static class StateOnLeader {

        private final Deliveries received;

        StateOnLeader(Deliveries received) {
            this.received = received;
        }

        @LeaderOnly("boss")
        @SyncListener(topic = "notes", delivery = Delivery.LATEST)
        void listen(String note) {
            received.add(note);
        }
    }

    @Test
    @DisplayName("F43: each term of a node begins with the current state")
    void eachTermBeginsWithTheState(CapturedOutput output) {
        other.send(NOTES, "stored");
        node.withBean(StateOnLeader.class).run(context -> {
            assertNext(context, "stored");
            context.stop();
            Candidacy rival = rivalLeader();
            context.start();
            other.send(NOTES, "skipped");
            awaitNoLag(context);

            rival.close();

            assertNext(context, "skipped");
            assertThat(output).doesNotContain(GAP);
        });
    }

    static class OnShards {

        private final Deliveries received;
        private final SyncShardGroups groups;

        OnShards(Deliveries received, SyncShardGroups groups) {
            this.received = received;
            this.groups = groups;
        }

        @EachShard("work")
        @SyncListener(topic = "notes")
        void listen(String key, @Nullable String note) {
            received.add(groups.current().index() + " " + key + "=" + note);
        }
    }

    @Test
    @DisplayName(
            "F43: each arriving shard receives the contents, and the node's other shards do not receive them again")
    void arrivingShardReceivesTheContents() {
        notes.put("a", "1");
        try (SyncShards shards = SyncShards.using(other)) {
            ShardGroup rival = shards.join(
                    "work", 2, ShardOptions.defaults().withSettleTime(Duration.ZERO), new ShardListener() {});
            eventually().until(() -> rival.owned().size() == 2);
            node.withBean(OnShards.class).run(context -> {
                ShardGroup own = context.getBean(SyncShardGroups.class).group("work");
                eventually().until(() -> own.owned().size() == 1);
                int first = own.owned().get(0).index();
                assertNext(context, first + " a=1");
                notes.commit(commit -> commit.put("b", "2").delete("a"));
                assertNext(context, first + " b=2", first + " a=null");

                rival.close();
                assertNext(context, (1 - first) + " b=2", (1 - first) + " a=null");

                notes.put("c", "3");
                assertNext(context, "0 c=3", "1 c=3");
            });
        }
    }

    static class LaterOnLeader {
        @LeaderOnly("boss")
        @SyncListener(topic = "notes", laterOnly = true)
        void listen(String note) {}
    }

    @Test
    void laterOnlyOnTheLeaderFailsTheStart() {
        node.withBean(LaterOnLeader.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(SyncConfigurationException.class)
                        .hasMessageContaining("would miss the changes between two leaders"));
    }
}
