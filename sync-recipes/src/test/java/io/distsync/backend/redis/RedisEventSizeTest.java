package io.distsync.backend.redis;

import static io.distsync.event.Accounts.booked;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.distsync.SyncService;
import io.distsync.event.Accounts;
import io.distsync.event.Accounts.Event;
import io.distsync.event.CommitGate;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the size that {@code maxBytes} limits with the memory of Redis. */
@ServerTest
@FullBuildTest
class RedisEventSizeTest {

    private static final int COMMITS = 150;

    @ParameterizedTest(name = "{0} streams with names of {1} characters")
    @CsvSource({"1, 10", "4, 10", "50, 10", "50, 100", "20, 400"})
    @DisplayName("V8: the estimated size is close to the memory that Redis needs for the entries")
    void estimate(int streams, int nameLength) {
        List<String> names = IntStream.range(0, streams)
                .mapToObj(i -> ("%0" + nameLength + "d").formatted(i))
                .toList();
        CommitGate gate = new CommitGate();
        try (RedisServer server = RedisServer.start(Durability.NONE);
                RedisSyncBackend backend =
                        RedisSyncBackend.builder(RedisURI.create(server.uri())).build();
                SyncService service = SyncService.builder(backend)
                        .timeout(Duration.ofSeconds(40))
                        .tracing(gate)
                        .build();
                EventStore<Event> store = EventStore.open(service, "accounts", Accounts.TYPES)) {
            for (int i = 0; i < COMMITS; i++) {
                gate.append(store, names, stream -> booked(1));
            }
            long estimate = eventually().until(store::bytes, bytes -> bytes > 0);

            assertThat(estimate).isCloseTo(memory(server, "kv") + memory(server, "keys"), withinPercentage(15));
        }
    }

    @ParameterizedTest(name = "snapshots: {0}")
    @ValueSource(booleans = {false, true})
    @DisplayName("V8: the estimated size includes what remains in Redis after short streams were trimmed")
    void trimmedStreams(boolean withSnapshots) {
        try (RedisServer server = RedisServer.start(Durability.NONE);
                RedisSyncBackend backend =
                        RedisSyncBackend.builder(RedisURI.create(server.uri())).build();
                SyncService service = SyncService.builder(backend)
                        .timeout(Duration.ofSeconds(40))
                        .build();
                EventStore<Event> store = EventStore.open(service, "accounts", Accounts.TYPES)) {
            var accounts = store.aggregates(Accounts.BALANCE.withSnapshots(Long.class, "v1", 100));
            for (int i = 0; i < 300; i++) {
                store.append("order-" + i, Expected.any(), booked(1, 2));
                if (withSnapshots) {
                    accounts.saveSnapshot("order-" + i);
                }
            }
            store.trim(store.position());
            long estimate = eventually().until(store::bytes, bytes -> bytes > 0);

            assertThat(estimate).isCloseTo(memory(server, "kv") + memory(server, "keys"), withinPercentage(25));
        }
    }

    private static long memory(RedisServer server, String kind) {
        return (Long)
                Objects.requireNonNull(server.call("MEMORY", "USAGE", kind + ":{events:accounts}", "SAMPLES", "0"));
    }
}
