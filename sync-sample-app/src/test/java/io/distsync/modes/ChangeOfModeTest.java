package io.distsync.modes;

import static io.distsync.modes.ShopApplication.backUp;
import static io.distsync.modes.ShopApplication.port;
import static io.distsync.modes.ShopApplication.restoring;
import static io.distsync.modes.ShopApplication.start;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.election.SyncElections;
import io.distsync.event.EventHandler;
import io.distsync.event.EventHandlerOptions;
import io.distsync.job.JobOutcome;
import io.distsync.job.JobRecord;
import io.distsync.job.JobSchedule;
import io.distsync.job.JobStatus;
import io.distsync.job.SyncJobs;
import io.distsync.lease.FencingToken;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.modes.ShopApplication.FirstSight;
import io.distsync.modes.Store.Mode;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ApplicationContext;

/** Moves the data of all recipes between real stores, through the endpoint and {@code sync.restore.file}. */
@ServerTest
class ChangeOfModeTest {

    @TempDir
    Path directory;

    /** @param tokens were held during the backup, or were issued after it */
    private record Backup(Path file, List<FencingToken> tokens) {}

    @Test
    void dataMovesFromRedisToRaft() throws Exception {
        assertRestores(writeBackup(Mode.REDIS), Mode.RAFT);
    }

    @FullBuildTest
    @ParameterizedTest
    @CsvSource({"REDIS, REDIS JDBC", "RAFT, REDIS RAFT JDBC", "JDBC, REDIS RAFT JDBC KAFKA", "KAFKA, RAFT"})
    void dataMovesBetweenAllOtherPairs(Mode source, String targets) throws Exception {
        Backup backup = writeBackup(source);
        for (String target : targets.split(" ", -1)) {
            assertRestores(backup, Mode.valueOf(target));
        }
    }

    private Backup writeBackup(Mode mode) throws Exception {
        try (Store store = new Store(mode, directory);
                var node = start(store.arguments("a"));
                Shop shop = new Shop(node.getBean(SyncService.class))) {
            shop.write();
            SyncJobs jobs = schedule(node);
            eventually().until(() -> jobs.history("report").size() == 1);
            jobs.pause("report");
            assertThat(handle(node, shop)).hasSize(26);
            assertThat(cache(node).get("tea", key -> "cached")).isEqualTo("cached");
            List<FencingToken> tokens = new ArrayList<>(shop.hold());

            Path file = backUp(port(node), directory.resolve(mode + ".backup"));

            tokens.add(node.getBean(SyncLocks.class).withLock("later", BOUND, LockGrant::token));
            return new Backup(file, tokens);
        }
    }

    private void assertRestores(Backup backup, Mode mode) throws IOException {
        try (Store store = new Store(mode, directory);
                var node = start(store.arguments("a"), restoring(backup.file()));
                Shop shop = new Shop(node.getBean(SyncService.class))) {
            assertThat(node.getBean(FirstSight.class)).isEqualTo(new FirstSight("open", 7));
            shop.assertContinues();
            SyncJobs jobs = schedule(node);
            assertThat(jobs.history("report")).extracting(JobRecord::outcome).containsExactly(JobOutcome.SUCCEEDED);
            assertThat(jobs.fetchStatus()).extracting(JobStatus::state).containsExactly(JobStatus.State.PAUSED);
            assertThat(handle(node, shop)).containsExactly(1_000L);
            assertThat(cache(node).get("tea", key -> "loaded")).isEqualTo("loaded");
            assertThat(Collections.min(shop.hold())).isGreaterThan(Collections.max(backup.tokens()));
        }
    }

    private static SyncJobs schedule(ApplicationContext node) {
        SyncJobs jobs = node.getBean(SyncJobs.class);
        jobs.schedule("report", JobSchedule.fixedDelay(Duration.ofDays(1)), run -> {});
        return jobs;
    }

    private static SyncCache<String, String> cache(ApplicationContext node) {
        return node.getBean(SyncCaches.class).cache("products", String.class);
    }

    /** Runs an event handler to the end of the store, and returns the amounts that it has received. */
    private static List<Long> handle(ApplicationContext node, Shop shop) {
        List<Long> amounts = new CopyOnWriteArrayList<>();
        try (EventHandler handler = shop.events.blockingHandler(
                "mail",
                EventHandlerOptions.fromBeginning(),
                (event, token) -> amounts.add(event.data().amount()))) {
            handler.start(node.getBean(SyncElections.class));
            assertThat(handler.whenProcessed(shop.events.position())).succeedsWithin(BOUND);
        }
        return amounts;
    }

    @FullBuildTest
    @ParameterizedTest
    @CsvSource({"REDIS, RAFT", "RAFT, JDBC"})
    void dataOfTheLastReleaseMoves(Mode source, Mode target) throws Exception {
        Path file = directory.resolve("released.backup");
        try (Store store = new Store(source, directory);
                Jvm writer = Jvm.released(
                        directory,
                        source == Mode.REDIS
                                ? "redis://127.0.0.1:" + store.port()
                                : store.directory("a").toString())) {
            assertThat(writer.awaitExit()).as(writer.output()).isZero();
            assertThat(writer.output()).containsPattern("Written by .*sync-core-7b9415ca.jar");
            try (var node =
                    start(store.arguments("a"), source == Mode.REDIS ? "--sync.prefix=shop:" : "--sync.prefix=")) {
                backUp(port(node), file);
            }
        }
        try (Store store = new Store(target, directory);
                var node = start(store.arguments("a"), restoring(file));
                Shop shop = new Shop(node.getBean(SyncService.class))) {
            assertThat(node.getBean(FirstSight.class)).isEqualTo(new FirstSight("open", 7));
            shop.assertContinues();
        }
    }

    /** The accounts need several pages, so only the log can bring them to one revision. */
    @FullBuildTest
    @ParameterizedTest
    @CsvSource({"REDIS, JDBC", "JDBC, RAFT", "RAFT, REDIS"})
    void backupUnderLoadIsConsistent(Mode source, Mode target) throws Exception {
        Path file = directory.resolve("loaded.backup");
        long acknowledged;
        try (Store store = new Store(source, directory);
                var node = start(store.arguments("a"));
                Shop shop = new Shop(node.getBean(SyncService.class));
                Transfers transfers = new Transfers(node.getBean(SyncService.class), shop)) {
            shop.project();
            eventually().until(() -> transfers.count() > 100);
            acknowledged = transfers.count();
            backUp(port(node), file);
            assertThat(transfers.count()).as("transfers during the backup").isGreaterThan(acknowledged);
        }
        try (Store store = new Store(target, directory);
                var node = start(store.arguments("a"), restoring(file));
                Shop shop = new Shop(node.getBean(SyncService.class))) {
            Transfers.assertBalanced(node.getBean(SyncService.class), acknowledged);
            assertThat(shop.project().whenProcessed(shop.events.position())).succeedsWithin(BOUND);
            assertThat(shop.sums.get("till").orElseThrow())
                    .isEqualTo(shop.events.version("till"))
                    .isGreaterThanOrEqualTo(acknowledged);
        }
    }
}
