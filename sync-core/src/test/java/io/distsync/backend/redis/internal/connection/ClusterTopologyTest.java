package io.distsync.backend.redis.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.time.VirtualTime;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.models.partitions.Partitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The order of the reads of the slot map. The map stays empty, so the topology keeps asking as during an outage. */
class ClusterTopologyTest {

    private final VirtualTime time = new VirtualTime();
    private final List<CompletableFuture<Void>> reads = new ArrayList<>();
    private final AtomicInteger appliedMaps = new AtomicInteger();
    private final RedisClusterClient client = new ManualClient();

    @BeforeEach
    void startFirstRead() {
        new ClusterTopology(
                        client,
                        RedisURI.create("127.0.0.1", 1),
                        uri -> {
                            throw new AssertionError("the slot map has no servers");
                        },
                        appliedMaps::incrementAndGet,
                        time,
                        time)
                .start();
        time.advance(Duration.ofSeconds(1));
        assertThat(reads).hasSize(1);
    }

    @AfterEach
    void shutDownClient() {
        client.shutdown(Duration.ZERO, Duration.ofSeconds(10));
    }

    @Test
    void stalledReadDoesNotPreventTheNextOneAndIsIgnoredAfterIt() {
        time.advance(Duration.ofSeconds(2));
        assertThat(reads).hasSize(2);

        finish(1);
        assertThat(appliedMaps).hasValue(1);
        finish(0);
        assertThat(appliedMaps).hasValue(1);
    }

    @Test
    void slowReadIsAppliedWhileTheNextOneRuns() {
        time.advance(Duration.ofSeconds(2));

        finish(0);
        time.advance(Duration.ofMillis(500));

        assertThat(appliedMaps).hasValue(1);
        assertThat(reads).hasSize(2);
    }

    private void finish(int read) {
        reads.get(read).complete(null);
        time.advance(Duration.ZERO);
    }

    /** Opens no connection. The test completes its reads. */
    private final class ManualClient extends RedisClusterClient {

        @Override
        public CompletionStage<Void> refreshPartitionsAsync() {
            CompletableFuture<Void> read = new CompletableFuture<>();
            reads.add(read);
            return read;
        }

        @Override
        public Partitions getPartitions() {
            return new Partitions();
        }
    }
}
