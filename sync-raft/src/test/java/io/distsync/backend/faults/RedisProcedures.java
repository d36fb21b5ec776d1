package io.distsync.backend.faults;

import static io.distsync.backend.faults.Deployment.PROCEDURE_TIMEOUT;
import static io.distsync.backend.faults.RedisDeployment.NODES;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.LeaseOptions;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourceQuery;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.ManualCommands.Command;
import io.distsync.backend.faults.NodeSettings.Setting;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisSentinels;
import io.distsync.testsupport.redis.RedisServer;
import io.lettuce.core.cluster.SlotHash;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The steps of the runbook's procedures, except for {@link RedisBackups}. The method of each row starts the nodes. */
final class RedisProcedures {

    private static final String STATE_KEY = "shop:kv:{" + Load.TOPIC.name() + "}";
    private static final String LOCK_KEY = "shop:kv:{lock:" + Load.LOCK + "}";

    /** Matches the offsets of the replicas and of the primary in {@code INFO replication}. */
    private static final Pattern OFFSET = Pattern.compile("(?:,offset=|master_repl_offset:)(\\d+)");

    /** Twice the time after which Redis Cluster abandons a manual failover. */
    private static final Duration FAILOVER_ABANDONED = Duration.ofSeconds(10);

    private RedisProcedures() {}

    // --- nodes -------------------------------------------------------------------------------------------------------

    static void rollingUpdate(RedisDeployment redis) {
        redis.install(Release.previous());
        redis.start(NODES);
        redis.install(Release.current());
        redis.restartOneByOne();
    }

    static void upgradeWithJacksonSettings(RedisDeployment redis) {
        redis.configure(settings -> settings.with(Setting.NAMING_STRATEGY, true));
        redis.install(new Release("0.1.0"));
        redis.start(NODES);
        redis.stopAll();
        redis.install(Release.current());
        redis.configure(settings -> settings.with(Setting.MAPPER_SETTINGS, true));
        redis.start(NODES);
        redis.configure(settings -> settings.without(Setting.MAPPER_SETTINGS));
        redis.restartOneByOne();
    }

    static void changePrefix(RedisDeployment redis, ManualCommands manual) {
        redis.start(NODES);
        redis.stopAll();
        Command list = manual.next("--scan");
        Command rename = manual.next("RENAME");
        for (RedisServer primary : redis.primaries()) {
            for (String key : texts(list.on(primary))) {
                if (key.equals("shop:slots")) {
                    RedisServer target = redis.cluster().initialMaster(SlotHash.getSlot("store:slots"));
                    texts(primary.call("SMEMBERS", key)).forEach(slot -> target.call("SADD", "store:slots", slot));
                } else {
                    rename.with("KEY", key.substring("shop:".length())).on(primary);
                }
            }
        }
        redis.configure(settings -> settings.with(Setting.PREFIX, "store:"));
        redis.start(NODES);
    }

    /** Afterwards the server restarts, so the nodes must authenticate against the saved users. */
    static void rotateCredentials(RedisDeployment redis, ManualCommands manual) {
        RedisServer server = redis.primaries().get(0);
        server.call(
                "ACL SETUSER shop on >first ~shop:* resetchannels &shop:* +@all -@admin -@dangerous +info".split(" "));
        redis.configure(settings -> settings.with(Setting.REDIS_URI, "redis://shop:first@127.0.0.1:" + server.port()));
        redis.start(NODES);

        manual.next("ACL SETUSER").on(server);
        redis.configure(settings -> settings.with(Setting.REDIS_URI, "redis://shop:second@127.0.0.1:" + server.port()));
        redis.restartOneByOne();
        manual.next("ACL SETUSER").on(server);
        manual.next("CONFIG REWRITE").on(server);

        server.stopWith("SHUTDOWN");
        server.start();
        assertThat(String.valueOf(server.call("ACL", "LIST"))).as("passwords").containsOnlyOnce("#");
    }

    // --- servers -----------------------------------------------------------------------------------------------------

    static void restart(RedisDeployment redis, ManualCommands manual) {
        redis.start(NODES);
        RedisServer server = redis.primaries().get(0);
        manual.next("SHUTDOWN").stop(server);
        server.start();
        manual.next("INFO persistence").repeat(server, "loading:0");
    }

    static void failOverSentinel(RedisDeployment redis, ManualCommands manual) {
        redis.start(NODES);
        RedisServer old = redis.primaries().get(0);
        RedisServer promoted = redis.replicas().get(0);
        List<RedisServer> sentinels = redis.sentinels();

        sentinel(manual, "SET").onEach(sentinels);
        manual.next("CLIENT PAUSE").on(old);
        manual.next("INFO replication").repeat(old, RedisProcedures::replicasHaveCaughtUp);
        sentinel(manual, "FAILOVER").on(sentinels.get(0));
        Command address = sentinel(manual, "GET-MASTER-ADDR-BY-NAME");
        sentinels.forEach(sentinel -> address.repeat(sentinel, Integer.toString(promoted.port())));
        manual.next("REPLICAOF")
                .with("NEW_HOST", "127.0.0.1")
                .with("NEW_PORT", promoted.port())
                .on(old);
        manual.next("CLIENT UNPAUSE").on(old);
        manual.next("CONFIG REWRITE").on(old);
        sentinel(manual, "SET")
                .with("OLD_VALUE", RedisDeployment.DOWN_AFTER_MILLIS)
                .onEach(sentinels);

        old.await("master_link_status:up", "INFO", "replication");
        assertThat(redis.primaries()).containsExactly(promoted);
    }

    private static Command sentinel(ManualCommands manual, String subcommand) {
        return manual.next("SENTINEL " + subcommand).with("mymaster", RedisSentinels.MASTER);
    }

    private static boolean replicasHaveCaughtUp(String info) {
        List<String> offsets =
                OFFSET.matcher(info).results().map(found -> found.group(1)).toList();
        return offsets.size() > 1 && offsets.stream().allMatch(offsets.get(0)::equals);
    }

    /** Replaces the primaries of the topic and of the lock. */
    static void failOverCluster(RedisDeployment redis, ManualCommands manual) {
        List<RedisServer> replicas = Stream.of(STATE_KEY, LOCK_KEY)
                .map(key -> redis.cluster().initialMaster(SlotHash.getSlot(key)))
                .distinct()
                .map(redis.cluster()::addReplica)
                .toList();
        redis.start(NODES);
        Command failover = manual.next("CLUSTER FAILOVER");
        Command role = manual.next("INFO replication");
        for (RedisServer replica : replicas) {
            AtomicLong repeatNanos = new AtomicLong(System.nanoTime());
            eventually(replica + " is a primary")
                    .atMost(PROCEDURE_TIMEOUT)
                    .pollInterval(Duration.ofMillis(50))
                    .pollInSameThread()
                    .until(() -> {
                        boolean promoted = String.valueOf(role.on(replica)).contains("role:master");
                        if (!promoted && System.nanoTime() - repeatNanos.get() >= 0) {
                            failover.on(replica);
                            repeatNanos.set(System.nanoTime() + FAILOVER_ABANDONED.toNanos());
                        }
                        return promoted;
                    });
            redis.awaitWork();
        }
    }

    /** Moves every slot with keys to a new primary and back, and removes that primary. */
    static void reshard(RedisDeployment redis) {
        redis.start(NODES);
        RedisCluster cluster = redis.cluster();
        RedisServer added = cluster.addMaster();
        Map<Integer, RedisServer> owners = new LinkedHashMap<>();
        for (RedisServer primary : cluster.masters()) {
            texts(primary.call("KEYS", "*")).forEach(key -> owners.put(SlotHash.getSlot(key), primary));
        }
        assertThat(owners).containsKeys(SlotHash.getSlot(STATE_KEY), SlotHash.getSlot(LOCK_KEY));

        owners.forEach((slot, owner) -> cluster.moveSlot(slot, owner, added));
        redis.awaitWork();
        owners.forEach((slot, owner) -> cluster.moveSlot(slot, added, owner));
        cluster.remove(added);
    }

    // --- data --------------------------------------------------------------------------------------------------------

    /**
     * The test itself is the holder that never releases. The manual states that it may overlap with the next holder, so
     * the history receives only the start of its hold.
     */
    static void removeStuckLock(RedisDeployment redis) {
        redis.start(NODES);
        LockOptions options = LockOptions.defaults().withLease(Duration.ofSeconds(10));
        try (SyncBackend backend = redis.settings("stuck").openBackend();
                SyncService service = SyncService.using(backend);
                SyncLocks locks = SyncLocks.using(service);
                LockGrant stuck =
                        locks.tryLock(Load.LOCK, PROCEDURE_TIMEOUT, options).orElseThrow()) {
            long now = System.nanoTime();
            redis.history().add(new Load.Hold("stuck", stuck.token().version(), now, now));
            ResourceKind inventory = locks.inventory();
            Resource lock = eventually("both nodes wait for the lock")
                    .atMost(PROCEDURE_TIMEOUT)
                    .pollInterval(Duration.ofMillis(50))
                    .pollInSameThread()
                    .until(
                            () -> inventory
                                    .find(Load.LOCK, ResourceQuery.defaults())
                                    .orElseThrow(),
                            found -> found.details().get("waiterCount").equals(2));

            inventory.perform(Action.of("locks", lock, lock.actions().get(0)));

            redis.awaitWork();
            eventually("the holder has noticed the loss")
                    .atMost(PROCEDURE_TIMEOUT)
                    .pollInterval(Duration.ofMillis(50))
                    .pollInSameThread()
                    .until(() -> !stuck.isValid());
        }
    }

    static void deleteTopic(RedisDeployment redis, ManualCommands manual) {
        redis.start(NODES);
        try (SyncBackend backend = redis.settings("owner").openBackend();
                SyncService service =
                        SyncService.builder(backend).timeout(PROCEDURE_TIMEOUT).build()) {
            service.map(Topic.of("room:42", String.class)).put("guest", "Ada", LeaseOptions.ttl(PROCEDURE_TIMEOUT));
        }
        RedisServer server = redis.primaries().get(0);
        assertThat(texts(server.call("KEYS", "*{room:42}*"))).hasSizeGreaterThan(3);

        manual.next("UNLINK").on(server);

        redis.awaitWork();
        assertThat(texts(server.call("KEYS", "*{room:42}*"))).isEmpty();
    }

    private static List<String> texts(@Nullable Object reply) {
        return ((List<?>) Objects.requireNonNull(reply))
                .stream().map(String::valueOf).toList();
    }
}
