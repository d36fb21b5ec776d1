package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.election.CandidateOptions;
import io.distsync.election.SyncElections;
import io.distsync.event.Accounts;
import io.distsync.event.Accounts.Event;
import io.distsync.event.AppendResult;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.MapReadModel;
import io.distsync.event.Projection;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@FullBuildTest
class RaftEventStoreTest {

    private static final class Node implements AutoCloseable {
        final SyncService service;
        final SyncElections elections;
        final EventStore<Event> store;
        final MapReadModel<Event, Long> sum;
        final Projection projection;

        Node(RaftSyncBackend member) {
            service =
                    SyncService.builder(member).timeout(Duration.ofSeconds(50)).build();
            elections = SyncElections.builder(service)
                    .defaults(CandidateOptions.defaults().withLease(Duration.ofSeconds(3)))
                    .build();
            store = EventStore.open(service, "accounts", Accounts.TYPES);
            sum = Accounts.sum(service, "sum", Event::amount);
            projection = store.projection("sum", sum);
        }

        CompletableFuture<Version> append(String stream) {
            return store.appendAsync(stream, Expected.any(), Accounts.booked(1)).thenApply(AppendResult::position);
        }

        @Override
        public void close() {
            store.close();
            elections.close();
            service.close();
        }
    }

    @Test
    @DisplayName("V5: the loss of a Raft leader that owns a projection neither loses nor repeats an event")
    void leaderStopsDuringAppends() {
        try (TestCluster cluster = new TestCluster("a", "b", "c").proxied().startAll()) {
            String leader = cluster.leader();
            List<String> followers = cluster.others(leader);
            try (Node owner = new Node(cluster.member(leader));
                    Node first = new Node(cluster.member(followers.get(0)));
                    Node second = new Node(cluster.member(followers.get(1)))) {
                List<Object> received = new CopyOnWriteArrayList<>();
                second.store.subscribe(Version.ABSENT, event -> received.add(event.position()), received::add);
                List<CompletableFuture<Version>> appends = new ArrayList<>(List.of(first.append("earlier")));
                answer(appends.get(0).thenCompose(owner.projection.start(owner.elections)::whenProcessed));
                first.projection.start(first.elections);

                // The leader stops after it has replicated an append, and before it can acknowledge that append.
                followers.forEach(name -> cluster.proxy(name).holdRepliesTo("in-doubt"));
                for (int i = 0; i < 100; i++) {
                    appends.add((i % 2 == 0 ? first : second).append("in-doubt-" + i % 5));
                }
                eventually()
                        .until(() -> followers.stream()
                                .anyMatch(name -> cluster.openSegment(name).contains("in-doubt")));
                cluster.stop(leader);
                followers.forEach(name -> cluster.proxy(name).release());

                List<Version> acknowledged =
                        appends.stream().map(TestCluster::answer).sorted().toList();
                eventually().untilAsserted(() -> assertThat(received).isEqualTo(acknowledged));
                answer(first.projection.whenProcessed(first.store.position()));
                assertThat(second.sum.get(Accounts.SUM)).contains(101L);
            }
        }
    }
}
