package io.distsync.backend.redis;

import static io.distsync.event.Accounts.booked;
import static io.distsync.event.Accounts.fill;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.ServiceFixture;
import io.distsync.SyncService;
import io.distsync.election.SyncElections;
import io.distsync.event.Accounts;
import io.distsync.event.Accounts.Event;
import io.distsync.event.AppendResult;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.MapReadModel;
import io.distsync.event.Projection;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests an event store whose slot moves to another server. */
@ServerTest
@FullBuildTest
@Timeout(180)
class RedisClusterEventStoreTest {

    @Test
    @DisplayName("V8: appends and a projection continue after the slot of a large event store has moved")
    void slotMigration() {
        try (RedisCluster cluster = RedisCluster.start(2, Durability.NONE)) {
            cluster.assumeShardedChannels();
            try (RedisClusterClient driver =
                            RedisClusterClient.create(cluster.masters().get(0).uri());
                    ServiceFixture fixture = ServiceFixture.of(new RedisClusterFixture(cluster, driver));
                    SyncService service = SyncService.builder(fixture.connect())
                            .timeout(BOUND)
                            .build();
                    SyncElections elections = SyncElections.using(service);
                    EventStore<Event> store = EventStore.open(service, "accounts", Accounts.TYPES)) {
                fill(store, "a", 50_000);
                MapReadModel<Event, Long> sum = Accounts.sum(service, "sum", Event::amount);
                Projection projection = store.projection("sum", sum).start(elections);
                SlotMigration migration = new SlotMigration(cluster, SlotHash.getSlot("events:accounts"));

                migration.begin();
                assertThat(migration.moveKey()).isTrue();
                CompletableFuture<AppendResult> append = store.appendAsync("a", Expected.version(50_000), booked(1));
                migration.finish();

                assertThat(projection.whenProcessed(append.join().position())).succeedsWithin(BOUND);
                assertThat(sum.get(Accounts.SUM)).contains(50_001L);
                assertThat((List<?>) migration.source().call("KEYS", "*{events:accounts}*"))
                        .isEmpty();
            }
        }
    }
}
