package io.distsync.backend.faults;

import static io.distsync.backend.faults.RedisDeployment.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.ManualCommands.Command;
import io.distsync.testsupport.redis.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The steps of the runbook's backups and of its restore, for servers with {@code appendonly yes}. */
final class RedisBackups {

    private static final String SNAPSHOT = "dump.rdb";
    private static final String APPEND_ONLY = "appendonlydir";

    private final RedisDeployment redis;
    private final ManualCommands manual;
    private final List<RedisServer> primaries;
    private final List<RedisServer> replicas;

    private RedisBackups(RedisDeployment redis, ManualCommands manual) {
        this.redis = redis;
        this.manual = manual;
        primaries = redis.primaries();
        replicas = redis.replicas();
    }

    static void snapshot(RedisDeployment redis, ManualCommands manual) throws IOException {
        new RedisBackups(redis, manual).restoreSnapshot();
    }

    static void appendOnlyFiles(RedisDeployment redis, ManualCommands manual) throws IOException {
        new RedisBackups(redis, manual).restoreAppendOnlyFiles();
    }

    private void restoreSnapshot() throws IOException {
        redis.start(NODES);
        long began = System.nanoTime();
        repeatOnEach(manual.next("BGSAVE"), primaries, "Background saving started");
        repeatOnEach(
                manual.next("INFO persistence"), primaries, "rdb_bgsave_in_progress:0", "rdb_last_bgsave_status:ok");
        backUp(SNAPSHOT);
        restore(began, SNAPSHOT, "--appendonly", "no");
    }

    private void restoreAppendOnlyFiles() throws IOException {
        redis.start(NODES);
        long began = System.nanoTime();
        manual.next("CONFIG SET").onEach(primaries);
        repeatOnEach(manual.next("INFO persistence"), primaries, "aof_rewrite_in_progress:0");
        backUp(APPEND_ONLY);
        manual.next("CONFIG SET").with("OLD_VALUE", 100).onEach(primaries);
        restore(began, APPEND_ONLY);
    }

    private void backUp(String file) throws IOException {
        for (RedisServer primary : primaries) {
            Deployment.copy(primary.directory().resolve(file), backup(primary, file));
        }
    }

    private void restore(long backupBegan, String file, String... startOptions) throws IOException {
        redis.awaitWork();
        redis.stopAll();
        Command shutdown = manual.next("SHUTDOWN");
        Stream.of(redis.sentinels(), replicas, primaries).flatMap(List::stream).forEach(shutdown::stop);
        replaceFiles(file);
        redis.history().permitLoss(backupBegan, System.nanoTime());

        primaries.forEach(primary -> primary.startWith(startOptions));
        verifyData();
        manual.next("CONFIG SET appendonly").onEach(primaries);
        repeatOnEach(
                manual.next("INFO persistence"),
                primaries,
                "aof_rewrite_in_progress:0",
                "aof_rewrite_scheduled:0",
                "aof_last_bgrewrite_status:ok");
        restartPrimaries();
        replicas.forEach(RedisServer::start);
        repeatOnEach(manual.next("INFO replication"), replicas, "master_link_status:up");
        redis.sentinels().forEach(RedisServer::start);
        redis.start(NODES);
    }

    private void replaceFiles(String file) throws IOException {
        for (RedisServer server :
                Stream.concat(primaries.stream(), replicas.stream()).toList()) {
            redis.discard(server.directory().resolve(SNAPSHOT));
            redis.discard(server.directory().resolve(APPEND_ONLY));
        }
        for (RedisServer primary : primaries) {
            Deployment.copy(backup(primary, file), primary.directory().resolve(file));
        }
    }

    private void verifyData() {
        repeatOnEach(manual.next("INFO persistence"), primaries, "loading:0");
        Command size = manual.next("DBSIZE");
        assertThat(primaries.stream().map(size::on))
                .as("restored keys")
                .anyMatch(keys -> keys instanceof Long count && count > 0);
        // A primary of a cluster rejects commands for its keys until it has reached the others.
        manual.next("HGET").repeat(ownerOf("shop:kv:{app_state}"), head -> !head.equals("null"));
    }

    private RedisServer ownerOf(String key) {
        return primaries.stream()
                .filter(server -> List.of(key).equals(server.call("KEYS", key)))
                .findAny()
                .orElseThrow(() -> new AssertionError("no primary has the key " + key));
    }

    /** This is no step of the manual. It shows that the restored data survive a crash with the normal configuration. */
    private void restartPrimaries() {
        primaries.forEach(RedisServer::kill);
        primaries.forEach(RedisServer::start);
    }

    private Path backup(RedisServer primary, String file) {
        return redis.path("backup-" + primary.port()).resolve(file);
    }

    private static void repeatOnEach(Command command, List<RedisServer> servers, String... texts) {
        servers.forEach(server -> command.repeat(server, texts));
    }
}
