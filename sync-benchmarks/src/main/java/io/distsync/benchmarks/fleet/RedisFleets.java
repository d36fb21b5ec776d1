package io.distsync.benchmarks.fleet;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.benchmarks.keys.HazelcastMap;
import io.distsync.benchmarks.keys.RedissonMap;
import io.distsync.benchmarks.keys.ScriptMap;
import io.distsync.benchmarks.keys.ServiceMap;
import io.distsync.benchmarks.keys.SharedMap;
import io.distsync.benchmarks.keys.WatchedKeys;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.state.KafkaStore;
import io.distsync.benchmarks.state.ScriptStore;
import io.distsync.benchmarks.state.ServiceStore;
import io.distsync.benchmarks.state.Store;
import io.distsync.testsupport.redis.RedisServer;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** The fleets of Redis mode and Kafka mode. */
public final class RedisFleets {

    private static final Mode.Peer<Supplier<SharedMap>> COMPARE_AND_SET =
            new Mode.Peer<>("Lua, compare-and-set", ScriptMap.Way.REMEMBERING::start);

    private static final Mode.Peer<Supplier<SharedMap>> COLD = new Mode.Peer<>(ServiceMap.COLD, fleet -> {
        RedisServer redis = fleet.startRedis();
        return ServiceMap.cold(fleet, () -> fleet.backend(redis));
    });

    private static final Mode.Peer<Supplier<SharedMap>> HAZELCAST =
            new Mode.Peer<>("Hazelcast, `IMap.compute`", HazelcastMap::computing);

    private static final Mode.Peer<Supplier<SharedMap>> COMPUTING =
            new Mode.Peer<>("Redisson, `RMap.compute`", RedissonMap::computing);

    private static final Mode.Peer<Supplier<SharedMap>> REPLACING =
            new Mode.Peer<>("Redisson, `RMap.replace`", RedissonMap::replacing);

    private static final Mode.Peer<Supplier<SharedMap>> CACHED =
            new Mode.Peer<>("Redisson, `RLocalCachedMap`", RedissonMap::cached);

    private RedisFleets() {}

    /** Returns the comparisons of Redis mode in the order of the table. */
    public static List<Comparison> all(Mode mode) {
        List<Mode.Peer<Store>> scripts = scripts(ScriptStore::reading, ScriptStore::publishing);
        List<Mode.Peer<Supplier<SharedMap>>> hashes = List.of(
                COLD, new Mode.Peer<>("HGET and compare-and-set", ScriptMap.Way.READING::start), COMPARE_AND_SET);
        List<Mode.Peer<Supplier<SharedMap>>> watching =
                List.of(COLD, new Mode.Peer<>("Spring Data Redis, `WATCH`", WatchedKeys::start));
        return List.of(
                mode.compare(Workload.singleThread(), 1, ServiceStore::onRedis, scripts),
                mode.compare(Workload.topics(), 1, ServiceStore::onRedis, scripts),
                mode.compare(
                        Workload.topics().named("maps", Workload.TOPICS + " maps"),
                        1,
                        fleet -> ServiceStore.onRedis(fleet).withMaps(),
                        scripts(ScriptStore::readingFields, ScriptStore::publishingFields)),
                mode.compare(MapWorkloads.randomKeys(), 3, RedisFleets::maps, hashes),
                mode.compare(MapWorkloads.randomArrivals(50), 1, RedisFleets::maps, hashes),
                mode.compare(MapWorkloads.randomArrivals(99), 1, RedisFleets::maps, hashes),
                mode.compare(MapWorkloads.transfers(true), 3, RedisFleets::maps, watching),
                mode.compare(MapWorkloads.transfers(false), 3, RedisFleets::maps, watching),
                mode.compare(Workload.state(), 30, ServiceStore::onRedis, scripts));
    }

    /** Returns the comparisons of Kafka mode. Only the connections to Redis pass the proxy. */
    public static List<Comparison> withKafka(Mode mode) {
        List<Mode.Peer<Store>> senders = List.of(
                new Mode.Peer<>("GET, script and send", KafkaStore::reading),
                new Mode.Peer<>("script and send", KafkaStore::remembering));
        return List.of(
                mode.compare(Workload.singleThread(), 1, KafkaStore::service, senders),
                mode.compare(Workload.topics(), 1, fleet -> KafkaStore.service(fleet, Workload.TOPICS), senders));
    }

    /** Returns the comparisons of Redis mode with other libraries. */
    public static List<Comparison> libraries(Mode mode) {
        List<Mode.Peer<Supplier<SharedMap>>> peers = List.of(
                COLD,
                new Mode.Peer<>("distsync, `functionsOnAnyThread`", fleet -> ServiceMap.onAnyThread(services(fleet))),
                COMPUTING,
                REPLACING,
                CACHED,
                new Mode.Peer<>("Spring Data Redis, `WATCH`", WatchedKeys::start),
                HAZELCAST,
                COMPARE_AND_SET,
                new Mode.Peer<>("Hazelcast, `EntryProcessor`", HazelcastMap::processing),
                new Mode.Peer<>("Lua, `cjson`", ScriptMap.Way.IN_LUA::start));
        return List.of(
                mode.compare(MapWorkloads.singleThread(), 1, RedisFleets::maps, peers),
                mode.compare(MapWorkloads.hotKey(), 3, RedisFleets::maps, peers),
                mode.compare(MapWorkloads.randomKeys(), 3, RedisFleets::maps, peers),
                mode.compare(MapWorkloads.manyThreads(), 1, RedisFleets::maps, List.of(COLD, HAZELCAST)),
                mode.compare(
                        MapWorkloads.randomKeys().named("many-nodes", "16 threads"),
                        10,
                        RedisFleets::maps,
                        List.of(COLD, HAZELCAST)),
                mode.compare(
                        MapWorkloads.slowFunctions(),
                        3,
                        RedisFleets::maps,
                        List.of(COLD, COMPUTING, REPLACING, CACHED)),
                mode.compare(MapWorkloads.listener(), 1, RedisFleets::maps, peers),
                mode.compare(
                        MapWorkloads.putAll(),
                        1,
                        fleet -> services(fleet)
                                .get()
                                .map(Topic.of("table", String.class))
                                .asMap(),
                        "Redisson, `RMap.putAll`",
                        fleet -> fleet.redisson(fleet.startRedis()).getMap("table")));
    }

    private static Supplier<SharedMap> maps(Fleet fleet) {
        return ServiceMap.of(services(fleet));
    }

    private static List<Mode.Peer<Store>> scripts(Function<Fleet, Store> reading, Function<Fleet, Store> remembering) {
        return List.of(new Mode.Peer<>("GET and script", reading), new Mode.Peer<>("script", remembering));
    }

    private static Supplier<SyncService> services(Fleet fleet) {
        RedisServer redis = fleet.startRedis();
        return () -> fleet.service(fleet.backend(redis));
    }
}
