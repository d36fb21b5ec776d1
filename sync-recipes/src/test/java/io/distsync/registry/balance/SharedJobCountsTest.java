package io.distsync.registry.balance;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.LocalFixture;
import io.distsync.NothingLeftBehind;
import io.distsync.RecipeNodes;
import io.distsync.counter.SyncCounters;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.balance.JobCounts.Job;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests cluster-wide job counts on the local backend. The counter conformance suite covers the other backends. */
@Timeout(60)
class SharedJobCountsTest {

    private static final Duration LEASE = Duration.ofSeconds(6);
    private static final ServiceInstance BUSY =
            ServiceInstance.of("orders", "10.0.0.1", 80).withId("busy");
    private static final ServiceInstance IDLE =
            ServiceInstance.of("orders", "10.0.0.2", 80).withId("idle");

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final RecipeNodes nodes = new RecipeNodes(new LocalFixture(), nothingLeftBehind);

    @AfterEach
    void close() {
        nodes.close();
    }

    private static final class Node extends RecipeNodes.Node {

        private final SyncCounters counters;
        private final JobCounts counts;

        Node(RecipeNodes nodes) {
            super(nodes);
            counters = SyncCounters.builder(service())
                    .lease(LEASE)
                    .interval(Duration.ofMillis(5))
                    .time(time())
                    .build();
            counts = JobCounts.shared(counters.leased("orders"));
        }

        @Override
        protected void closeRecipe() {
            counters.close();
        }
    }

    @Test
    @DisplayName("R35: least connections counts the running jobs of all nodes")
    void jobsOfOtherNodesCount() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        Candidates both = Candidates.of(List.of(BUSY, IDLE));
        LoadBalancer least = LoadBalancer.leastConnections(b.counts);
        Job job = a.counts.begin(BUSY);
        eventually().until(() -> b.counts.of(BUSY).getAsInt() == 1);
        for (int i = 0; i < 10; i++) {
            assertThat(least.choose(both, null)).isEqualTo(IDLE);
        }
        assertThat(b.counts.total()).isEqualTo(1);
        job.close();
        job.close();
        assertThat(a.counts.of(BUSY).getAsInt()).isZero();
        eventually().until(() -> b.counts.of(BUSY).getAsInt() == 0);
        assertThat(b.counts.total()).isZero();
    }

    @Test
    void callsContinueWhenTheCounterIsClosed() {
        Node a = new Node(nodes);
        a.closeRecipe();
        Job job = a.counts.begin(BUSY);
        assertThat(a.counts.of(BUSY).getAsInt()).isZero();
        job.close();
        assertThat(a.counts.total()).isZero();
    }

    @Test
    void overlongIdsAreRejected() {
        Node a = new Node(nodes);
        a.counts.begin(BUSY.withId("x".repeat(987))).close();
        assertThatThrownBy(() -> a.counts.begin(BUSY.withId("x".repeat(988))))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    @DisplayName("R35: the jobs of a crashed node count until its lease expires")
    void crashInMidJob() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        for (int i = 0; i < 3; i++) {
            Job unused = a.counts.begin(BUSY);
        }
        eventually().until(() -> b.counts.of(BUSY).getAsInt() == 3);
        a.closeRecipe(); // a graceful close that leaves the jobs open
        eventually().until(() -> b.counts.of(BUSY).getAsInt() == 0);
        Node c = new Node(nodes);
        Job crashed = c.counts.begin(IDLE);
        eventually().until(() -> b.counts.of(IDLE).getAsInt() == 1);
        assertThat(c.counts.of(IDLE).getAsInt()).isEqualTo(1);
        c.service().close(); // A node that still reaches the store would write its share again.
        assertThat(b.counts.of(IDLE).getAsInt()).isEqualTo(1);
        nodes.advance(LEASE);
        eventually().until(() -> b.counts.of(IDLE).getAsInt() == 0);
        crashed.close();
        assertThat(c.counts.of(IDLE).getAsInt()).isZero();
        assertThat(b.counts.total()).isZero();
    }
}
