package io.distsync.backend.jdbc;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.LeaseOptions;
import io.distsync.MapEntry;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Together;
import io.distsync.Topic;
import io.distsync.backend.Lease;
import io.distsync.backend.MapTrafficCases;
import io.distsync.backend.Selection;
import io.distsync.semaphore.SyncSemaphore;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.Traffic;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.testsupport.wait.Waits;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

@ServerTest
@FullBuildTest
class PostgresMapTrafficTest extends MapTrafficCases {

    private static final int CALLERS = 64;

    @AutoClose
    private final PostgresNodes nodes = new PostgresNodes(PostgresServer.shared());

    private final SyncService node = nodes.startQuiet().service();

    @Override
    protected SyncService node() {
        return node;
    }

    @Override
    protected CountingProxy link() {
        return nodes.proxy;
    }

    @Override
    protected long requests(Traffic traffic) {
        return Stream.of("sync_read", "sync_expire_and_read", "sync_peek", "sync_describe", "sync_commit")
                .mapToLong(traffic::calls)
                .sum();
    }

    @Test
    void concurrentCallsShareStatements() {
        SyncMap<String> map = node.map(Topic.of("map", String.class));
        IntStream.range(0, CALLERS)
                .forEach(i -> map.put("k" + i, "value", LeaseOptions.lease("id", Duration.ofHours(1))));
        link().delay(Duration.ofMillis(100));

        assertThat(together(i -> assertThat(
                                        map.keepAlive(List.of(new Lease("map", "k" + i, i % 2 == 0 ? "id" : "lost"))))
                                .hasSize(i % 2))
                        .calls("sync_renew"))
                .isBetween(1L, 10L);
        assertThat(requests(together(i -> assertThat(map.asMap().size()).isEqualTo(CALLERS))))
                .isBetween(1L, 16L);
        assertThat(requests(together(
                        i -> assertThat(map.asMap().containsKey("k" + 2 * i)).isEqualTo(2 * i < CALLERS))))
                .isBetween(1L, 16L);
        assertThat(requests(together(i -> assertThat(map.asMap().isEmpty()).isFalse())))
                .isBetween(1L, 16L);
        assertThat(requests(together(i -> assertThat(map.read(Selection.keys("k" + i, "absent", "k0"))
                                .entries())
                        .extracting(MapEntry::key)
                        .containsExactly("k" + i, "k0"))))
                .isBetween(1L, 16L);
        assertThat(requests(together(i -> assertThat(map.sync("k" + i).get()).isEqualTo("value"))))
                .isBetween(1L, 24L);
    }

    @Test
    void waitersOfASemaphoreShareRenewals() {
        SyncSemaphore semaphore = nodes.closing(SyncSemaphores.using(node)).semaphore("pool", 8);
        link().delay(Duration.ofMillis(20));

        Traffic traffic =
                together(i -> semaphore.tryAcquire(Waits.BOUND).orElseThrow().close());

        assertThat(traffic.calls("sync_renew")).isLessThan(CALLERS);
    }

    private Traffic together(Together.Work work) {
        link().reset();
        Together.run(CALLERS, work);
        return link().traffic();
    }

    @Test
    void removalOfATopicExpiresItsUnsweptEntries() {
        SyncMap<String> map = node.map(Topic.of("map", String.class));
        map.put("a", "value", LeaseOptions.ttl(Duration.ofMillis(1)));
        eventually().until(() -> map.asMap().isEmpty());

        node.removeTopic(map.topic());

        assertThat(node.backend()
                        .admin()
                        .orElseThrow()
                        .describe("map")
                        .toCompletableFuture()
                        .join()
                        .orElseThrow()
                        .entries())
                .isZero();
    }
}
