package io.distsync.backend.faults;

import static io.distsync.backend.faults.RaftDeployment.FOUNDERS;

import io.distsync.backend.faults.NodeSettings.Setting;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import java.io.IOException;

/** Performs the {@link BackupProcedures} on Redis and Raft. */
final class FileBackups {

    private FileBackups() {}

    static void underNewPrefix(RedisDeployment redis) throws IOException {
        redis.start(RedisDeployment.NODES);
        BackupProcedures.backUpAndRestore(
                redis, () -> redis.configure(settings -> settings.with(Setting.PREFIX, "restored:")));
    }

    static void intoNewDirectories(RaftDeployment cluster) throws IOException {
        cluster.form();
        BackupProcedures.backUpAndRestore(cluster, () -> {
            for (String name : FOUNDERS) {
                cluster.discard(cluster.directory(name));
                cluster.list(name);
            }
        });
    }

    static void fromRedisToRaft(RaftDeployment cluster) throws IOException {
        try (RedisServer redis = RedisServer.start(Durability.NONE)) {
            for (String name : FOUNDERS) {
                cluster.configure(name, Setting.STORE, RedisNodeStore.class.getName());
                cluster.configure(name, Setting.REDIS_URI, redis.uri());
                cluster.configure(name, Setting.PREFIX, "shop:");
            }
            cluster.form();
            BackupProcedures.changeMode(
                    cluster,
                    () -> FOUNDERS.forEach(
                            name -> cluster.configure(name, Setting.STORE, RaftNodeStore.class.getName())));
        }
    }
}
