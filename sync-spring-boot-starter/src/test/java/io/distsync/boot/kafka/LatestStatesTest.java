package io.distsync.boot.kafka;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.backend.support.KeyEncoding;
import io.distsync.internal.backend.VersionEncoding;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LatestStatesTest {

    private final LocalSyncBackend backend = LocalSyncBackend.create();
    private final SyncService service = SyncService.using(backend);
    private final SyncMap<Integer> map = service.map(Topic.of("stock", Integer.class));
    private final List<String> received = new ArrayList<>();
    private final Queue<Runnable> checks = new ArrayDeque<>();
    private final LatestStates<Integer> states = LatestStates.of(map, this::receive, checks::add);
    private boolean failing;
    private long offset;

    @AfterEach
    void close() {
        service.close();
        backend.close();
    }

    @Test
    void retryInTheBackgroundHasTheClassLoaderOfTheApplication() {
        ClassLoader application = new ClassLoader() {};
        List<ClassLoader> seen = new ArrayList<>();
        ClassLoader own = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(application);
        LatestStates<Integer> adapter = LatestStates.of(
                map,
                (key, state) -> {
                    seen.add(Thread.currentThread().getContextClassLoader());
                    throw new IllegalStateException("failed");
                },
                checks::add);
        Thread.currentThread().setContextClassLoader(own);
        assertThatThrownBy(() -> adapter.accept(put("a", 1))).hasMessage("failed");

        try {
            eventually().pollInSameThread().until(() -> {
                checks.remove().run();
                return seen.size() > 1;
            });
        } finally {
            Reference.reachabilityFence(adapter);
        }

        assertThat(seen).containsExactly(own, application);
    }

    @Test
    void lateAndDuplicateRecordsAreSkipped() {
        Version first = map.put("a", 1).version();
        Version second = map.put("a", 2).version();

        List.of(second, first, second).forEach(version -> states.accept(record("a", version)));
        states.accept(put("a", 3));

        assertThat(received).containsExactly("a=2", "a=3");
    }

    @Test
    void lateRecordDoesNotReviveADeletedKey() {
        ConsumerRecord<?, ?> late = put("a", 1);
        map.remove("a");

        states.accept(late);

        assertThat(received).containsExactly("a is absent");
    }

    @Test
    void versionIsSeenOnlyAfterTheHandlerHasSucceeded() {
        Version version = map.put("a", 1).version();
        failing = true;
        assertThatThrownBy(() -> states.accept(record("a", version))).hasMessage("handler failed");
        failing = false;

        states.accept(record("a", version));

        assertThat(received).containsExactly("a=1");
    }

    @Test
    void recordThatTheContainerRepeatsIsDeliveredAgain() {
        ConsumerRecord<?, ?> rolledBack = put("a", 1);

        states.accept(rolledBack);
        states.accept(rolledBack);

        assertThat(received).containsExactly("a=1", "a=1");
    }

    @Test
    void forgottenKeyRepeatsItsNewestState() {
        Version old = map.put("a", 1).version();
        states.accept(put("a", 2));
        for (int i = 0; i < 10_000; i++) {
            states.accept(record("other-" + i, old));
        }
        received.clear();

        states.accept(record("a", old));

        assertThat(received).containsExactly("a=2");
    }

    @Test
    void recordOfAnotherStoreHidesNoChange() {
        states.accept(record("a", new Version(9_000_000_000_000L, 9, 9)));
        states.accept(put("a", 1));

        assertThat(received).containsExactly("a is absent", "a=1");
    }

    @Test
    void keyMayContainAnyCharacter() {
        String key = "é€\uD83D\uDE00\uD83D";
        states.accept(put(key, 1));

        assertThat(received).containsExactly(key + "=1");
    }

    @Test
    void singleStateHasTheEmptyKey() {
        states.accept(record("", service.send(map.topic(), 7).version()));

        assertThat(received).containsExactly("=7");
    }

    @Test
    void otherTopicsAreIgnoredAndUnknownFormatsAreRejected() {
        ConsumerRecord<?, ?> record = put("a", 1);
        record.headers().add("sync-format", KeyEncoding.encode("2"));
        assertThatThrownBy(() -> states.accept(record)).hasMessageContaining("must be 1, but is 2");

        record.headers().add("sync-topic", KeyEncoding.encode("other"));
        states.accept(record);

        assertThat(received).isEmpty();
    }

    @Test
    void keyThatWasReadFromTheFormerPrimaryIsCorrected() {
        states.accept(put("same", 1));
        long epoch = map.put("a", 10).version().epoch() + 1;
        states.accept(record("a", new Version(epoch, 3, 3)));
        checks.remove().run();
        backend.admin().orElseThrow().raiseEpoch(epoch).toCompletableFuture().join();
        map.put("a", 11);

        checks.remove().run();

        assertThat(received).containsExactly("same=1", "a=10", "a=11");
    }

    @Test
    @ServerTest
    void lostCommitsAreCorrectedWithoutARecordAndDespiteAFailure() {
        try (RedisServer redis = RedisServer.start(RedisServer.Durability.NONE);
                SyncBackend store = RedisSyncBackend.builder(RedisURI.create("127.0.0.1", redis.port()))
                        .build();
                SyncService node = SyncService.builder(store)
                        .timeout(Duration.ofMinutes(1))
                        .build()) {
            checks.clear();
            SyncMap<Integer> stock = node.map(map.topic());
            LatestStates<Integer> index = LatestStates.of(stock, this::receive, checks::add);
            stock.put("changed", 1);
            Version saved = stock.put("removed", 1).version();
            redis.call("SAVE");
            stock.commit(lost -> lost.put("changed", 2).put("ghost", 2));
            stock.remove("removed");
            List.of("changed", "ghost", "removed").forEach(key -> index.accept(record(key, saved)));
            received.clear();

            redis.kill();
            redis.start();
            failing = true;
            checks.remove().run();
            failing = false;
            checks.remove().run();
            index.accept(record("ghost", stock.put("ghost", 3).version()));

            assertThat(received).containsExactly("ghost is absent", "changed=1", "removed=1", "ghost=3");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3_000})
    @ServerTest
    @DisplayName("F52: a failover that keeps the epoch is corrected, even if the topic has passed its former revision")
    void hiddenFailoverIsCorrected(int laterChanges) {
        try (RedisServer redis = RedisServer.start(RedisServer.Durability.NONE);
                SyncBackend store = RedisSyncBackend.builder(RedisURI.create("127.0.0.1", redis.port()))
                        .build();
                SyncService node = SyncService.builder(store)
                        .timeout(Duration.ofMinutes(1))
                        .build()) {
            checks.clear();
            Map<String, Integer> index = new HashMap<>();
            SyncMap<Integer> stock = node.map(map.topic());
            LatestStates<Integer> adapter = LatestStates.of(
                    stock,
                    (key, state) -> index.compute(key, (same, old) -> state.present() ? state.value() : null),
                    checks::add);
            List<String> keys = IntStream.range(0, 20).mapToObj(i -> "key-" + i).toList();
            long epoch = stock.put("kept", 0).version().epoch();
            Stream.of("kv", "stream", "req", "keys")
                    .forEach(kind -> redis.call("COPY", kind + ":{stock}", "replica:" + kind));
            List<ConsumerRecord<?, ?>> lost = new ArrayList<>();
            keys.forEach(key -> lost.add(record(key, stock.put(key, 1).version())));
            lost.add(record("ghost", stock.put("ghost", 1).version()));
            lost.forEach(adapter::accept);

            Stream.of("kv", "stream", "req", "keys")
                    .forEach(kind -> redis.call("RENAME", "replica:" + kind, kind + ":{stock}"));
            try (SyncService writer =
                    SyncService.builder(store).timeout(Duration.ofMinutes(1)).build()) {
                SyncMap<Integer> promoted = writer.map(map.topic());
                List<ConsumerRecord<?, ?>> records = new ArrayList<>();
                keys.forEach(key -> records.add(record(key, promoted.put(key, 2).version())));
                IntStream.rangeClosed(0, laterChanges).forEach(i -> promoted.put("kept", i + 1));
                assertThat(promoted.read(Selection.none()).head().epoch()).isEqualTo(epoch);
                records.forEach(adapter::accept);
            }
            assertThat(keys).allMatch(key -> Integer.valueOf(2).equals(index.get(key)));
            checks.remove().run();

            assertThat(index).containsOnlyKeys(keys);
        }
    }

    @Test
    @DisplayName("F52: a key whose record the container has skipped is delivered later")
    void skippedRecordIsDeliveredByACheck() {
        failing = true;
        assertThatThrownBy(() -> states.accept(put("a", 1))).hasMessage("handler failed");
        checks.remove().run();
        failing = false;

        checks.remove().run();
        checks.remove().run();

        assertThat(received).containsExactly("a=1");
    }

    @Test
    void checksLeaveOrdinaryChangesToTheRecordsAndEndWithTheMap() {
        states.accept(put("a", 1));
        map.put("a", 2);
        checks.remove().run();
        map.close();
        checks.remove().run();

        assertThat(received).containsExactly("a=1");
        assertThat(checks).isEmpty();
    }

    private void receive(String key, Versioned<Integer> state) {
        if (failing) {
            throw new IllegalStateException("handler failed");
        }
        received.add(key + (state.present() ? "=" + state.value() : " is absent"));
    }

    private ConsumerRecord<?, ?> put(String key, int value) {
        return record(key, map.put(key, value).version());
    }

    private ConsumerRecord<?, ?> record(String key, Version version) {
        ConsumerRecord<?, ?> record = new ConsumerRecord<>("stream_shared", 0, offset++, "stock", "");
        record.headers()
                .add("sync-format", KeyEncoding.encode("1"))
                .add("sync-topic", KeyEncoding.encode("stock"))
                .add("sync-key", KeyEncoding.encode(key))
                .add("sync-version", VersionEncoding.bytes(version));
        return record;
    }
}
