package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.Processes;
import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Servers;
import io.distsync.backend.faults.Servers.Mode;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backup.BackupOrigin;
import io.distsync.backup.SyncBackups;
import io.distsync.counter.SyncCounters;
import io.distsync.release.EventCommands.Loaded;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Limits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that this build restores everything from the backup file that a published release has written. */
@ServerTest
class BackupReleaseTest {

    static List<Release> releases() {
        return Release.since("0.2.0", Release.Library.CORE);
    }

    static List<Release> firstRelease() {
        return releases().subList(0, 1);
    }

    static List<Release> laterReleases() {
        return releases().stream().skip(1).toList();
    }

    @ParameterizedTest(name = "release {0}")
    @MethodSource("firstRelease")
    void backupIsRestoredCompletely(Release release, @TempDir Path folder) {
        String file = folder.resolve("shop.backup").toString();
        try (Servers source = Servers.start(Mode.REDIS, Durability.NONE);
                Servers target = Servers.start(Mode.REDIS, Durability.NONE);
                Processes processes = new Processes()) {
            Node published = NodeProcess.launch(processes, release, source.arguments());
            Node current = NodeProcess.launch(processes, Release.current(), target.arguments());
            KilledNode topics = KilledNode.of(release, published);
            KilledApplication application = KilledApplication.of(release, published);
            KilledWorker worker = KilledWorker.of(release, published);
            published.backUp(file);
            processes.kill(published.pid());

            current.restore(file);

            assertTopics(topics, current);
            assertRecipes(topics, current);
            assertApplication(application, current);
            worker.assertJobsContinueOn(current);
            worker.assertHandlerContinuesOn(current);
            worker.assertProjectionKeepsItsVersionOn(current);
            worker.assertEditedStreamsOn(current);
            worker.assertAuditTrailOn(current);
            assertThat(current.unreadable()).isEmpty();
        }
    }

    @ParameterizedTest(name = "release {0}")
    @MethodSource("laterReleases")
    @FullBuildTest
    void backupOfALaterReleaseIsRestoredCompletely(Release release, @TempDir Path folder) {
        backupIsRestoredCompletely(release, folder);
    }

    @Test
    @FullBuildTest
    void previousReleaseRestoresTheBackupOfThisBuild(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("shop.backup");
        try (SyncBackend source = LocalSyncBackend.create();
                SyncService service = SyncService.using(source);
                SyncCounters counters = SyncCounters.using(service);
                Servers target = Servers.start(Mode.REDIS, Durability.NONE);
                Processes processes = new Processes()) {
            counters.counter("orders").add(41);
            SyncBackups.of(source).withOrigin(new BackupOrigin("shop", "local")).backUp(file);
            Node published = NodeProcess.launch(processes, Release.previous(), target.arguments());

            published.restore(file.toString());

            assertThat(published.add("orders", 1)).isEqualTo(42);
        }
    }

    /** A release finds the keys of a map only through the name index, to which the script for puts adds new keys. */
    @Test
    @FullBuildTest
    void previousReleasePagesAndBacksUpTheKeysThatThisBuildHasPut(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("shop.backup");
        Map<String, Long> expected = new HashMap<>();
        try (Servers source = Servers.start(Mode.REDIS, Durability.NONE);
                SyncBackend redis = Backends.open(source.arguments());
                SyncService writer = SyncService.using(redis);
                SyncBackend target = LocalSyncBackend.create();
                SyncService reader = SyncService.using(target);
                Processes processes = new Processes()) {
            Node published = NodeProcess.launch(processes, Release.previous(), source.arguments());
            SyncMap<Long> map = writer.map(TopicNode.numbers("created"));
            for (long i = 0; i <= Limits.MAX_PAGE; i++) {
                map.put("键 " + i, i);
                map.putIfAbsent("key " + i, i);
                expected.putAll(Map.of("键 " + i, i, "key " + i, i));
            }

            eventually()
                    .untilAsserted(
                            () -> assertThat(published.replica("created")).isEqualTo(expected));
            published.backUp(file.toString());

            SyncBackups.of(target).load(file, topic -> true);
            assertThat(new HashMap<>(reader.map(TopicNode.numbers("created")).asMap()))
                    .isEqualTo(expected);
        }
    }

    /** A backup omits renewable leases, and the logs of topics with a limited retention. */
    private static void assertTopics(KilledNode killed, Node node) {
        String writer = killed.release().name();
        killed.topics()
                .forEach((sample, stored) -> assertThat(
                                node.read(writer, sample).entries())
                        .as("%s", sample)
                        .isEqualTo(stored.entries().stream()
                                .filter(entry -> entry.leaseId() == null)
                                .toList()));
        assertThat(node.read(writer, Sample.EVERYTHING))
                .isEqualTo(killed.topics().get(Sample.EVERYTHING));
    }

    private static void assertRecipes(KilledNode killed, Node node) {
        assertThat(node.add(killed.name("held"), 1)).isEqualTo(42);
        assertThat(node.availablePermits(killed.name("resized"))).isEqualTo(killed.resizedPermits());
        node.lock(killed.name("lost"), Duration.ofMinutes(10));
        assertThat(eventually().until(() -> node.lockToken(killed.name("lost")), Objects::nonNull))
                .isGreaterThan(killed.lostLock());
    }

    private static void assertApplication(KilledApplication killed, Node node) {
        int commands = KilledApplication.COMMANDS;
        assertThat(node.allEvents(killed.name("streams"))).isEqualTo(killed.events());
        assertThat(node.handle(killed.name("streams"), "account", "command 1", 10))
                .isTrue();
        assertThat(node.allEvents(killed.name("trimmed"))).isEqualTo(killed.retained());
        assertThat(node.load(killed.name("trimmed"), "account")).isEqualTo(new Loaded(10L * commands, commands, 2));
        assertThat(node.projected(killed.name("projected"))).isEqualTo(Map.of("a", 3L, "b", 5L));
        assertThat(node.revisions(killed.name("shop"), "prod")).isEqualTo(killed.revisions());
    }
}
