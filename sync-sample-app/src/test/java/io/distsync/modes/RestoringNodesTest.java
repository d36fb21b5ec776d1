package io.distsync.modes;

import static io.distsync.modes.ShopApplication.backUp;
import static io.distsync.modes.ShopApplication.port;
import static io.distsync.modes.ShopApplication.restoring;
import static io.distsync.modes.ShopApplication.start;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backup.SyncBackups;
import io.distsync.boot.jdbc.SyncTransactions;
import io.distsync.error.RejectedException;
import io.distsync.modes.ShopApplication.FirstSight;
import io.distsync.modes.Store.Mode;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Starts, kills and stops nodes that restore a backup. */
@ServerTest
@FullBuildTest
class RestoringNodesTest {

    private static final int BULK_TOPICS = 100;
    private static final String BULK = "x".repeat(200_000);

    @TempDir
    static Path directory;

    private static Path file;

    @BeforeAll
    static void writeBackup() throws Exception {
        try (Store store = new Store(Mode.REDIS, directory);
                var node = start(store.arguments("a"));
                Shop shop = new Shop(node.getBean(SyncService.class))) {
            shop.write();
            IntStream.range(0, BULK_TOPICS)
                    .forEach(i -> node.getBean(SyncService.class).send(bulk(i), BULK));
            file = backUp(port(node), directory.resolve("shop.backup"));
        }
    }

    private static Topic<String> bulk(int number) {
        return Topic.of("bulk-" + number, String.class);
    }

    private static void assertWhole(ApplicationContext node) {
        SyncService service = node.getBean(SyncService.class);
        assertThat(IntStream.range(0, BULK_TOPICS))
                .allMatch(
                        i -> service.fetchLatest(bulk(i)).orElseThrow().value().equals(BULK));
        try (Shop shop = new Shop(service)) {
            shop.assertContinues();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "RAFT", "JDBC"})
    @ExtendWith(OutputCaptureExtension.class)
    void oneOfThreeNodesImports(Mode mode, CapturedOutput output) throws IOException {
        List<String> names = List.of("a", "b", "c");
        try (Store store = new Store(mode, directory)) {
            store.expect(names);
            try (Jvm b = Jvm.shop(directory, store.arguments("b"), restoring(file));
                    Jvm c = Jvm.shop(directory, store.arguments("c"), restoring(file));
                    Jvm a = Jvm.shop(directory, store.arguments("a"), restoring(file))) {
                StringBuilder logs = new StringBuilder();
                for (Jvm node : List.of(a, b, c)) {
                    node.awaitStart();
                    assertThat(node.output()).contains("Starting with configuration");
                    logs.append(node.output());
                }
                assertThat(logs).containsOnlyOnce("Restoring backup");
                a.kill();
                try (var node = start(store.arguments("a"), restoring(file))) {
                    assertThat(node.getBean(FirstSight.class)).isEqualTo(new FirstSight("open", 7));
                    assertWhole(node);
                }
                assertThat(output).contains("Remove sync.restore.file");
            }
        }
    }

    /** The long wait for leases keeps the restore unfinished, even if the kill comes late. */
    private static Jvm startEndlessRestore(List<String> store) throws IOException {
        return Jvm.shop(directory, store, "--sync.restore.file=" + file, "--sync.restore.lease-wait=1h");
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "JDBC"})
    void killedRestoreIsRefusedUntilItIsContinued(Mode mode) throws IOException {
        try (Store store = new Store(mode, directory);
                FaultProxy proxy = FaultProxy.to(store.port())) {
            proxy.loseRepliesTo("bulk-50", Integer.MAX_VALUE);
            try (Jvm victim = startEndlessRestore(store.arguments("a", proxy.port()))) {
                eventually().atMost(Jvm.PATIENCE).until(() -> proxy.faults() > 0);
                assertThat(victim.output()).contains("writing the store").doesNotContain("waiting until the leases");
            }
            proxy.loseReplies(0);

            assertThatThrownBy(() -> start(store.arguments("a")).close()).hasStackTraceContaining("unfinished restore");

            proxy.refuse(true);
            try (var early = start(store.arguments("a", proxy.port()), "--sync.config.import-timeout=100ms")) {
                proxy.refuse(false);
                assertRefusesCalls(early);
                if (mode == Mode.JDBC) {
                    assertThatThrownBy(() -> new TransactionTemplate(early.getBean(PlatformTransactionManager.class))
                                    .executeWithoutResult(status -> early.getBean(SyncTransactions.class)
                                            .current()
                                            .update(Shop.VISITS, visits -> visits + 1)))
                            .hasMessageContaining("unfinished restore");
                }
                start(store.arguments("b"), restoring(file)).close();
                assertWhole(early);
            }
        }
    }

    private static void assertRefusesCalls(ApplicationContext node) {
        assertThatThrownBy(() -> node.getBean(SyncService.class).send(Shop.VISITS, 0L))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("unfinished restore");
    }

    @Test
    void killedRaftMemberRefusesUntilItContinues() throws IOException {
        try (Store store = new Store(Mode.RAFT, directory)) {
            try (Jvm victim = startEndlessRestore(store.arguments("a"))) {
                victim.awaitOutput("writing the store");
            }
            // The start fails only if the member leads in time.
            assertThatThrownBy(() -> {
                        try (var node = start(store.arguments("a"))) {
                            node.getBean(SyncService.class).send(Shop.VISITS, 0L);
                        }
                    })
                    .hasStackTraceContaining("unfinished restore");
            try (var node = start(store.arguments("a"), restoring(file))) {
                assertWhole(node);
            }
        }
    }

    @Test
    void sigtermEndsARestore() throws IOException {
        try (Store store = new Store(Mode.RAFT, directory)) {
            store.expect(List.of("a", "b", "c"));
            try (Jvm lonely = Jvm.shop(
                    directory, store.arguments("a"), "--sync.restore.file=" + file, "--sync.restore.timeout=1h")) {
                lonely.awaitOutput("The start waits until the store has the backup");
                lonely.process().destroy();
                lonely.awaitExit();
                assertThat(lonely.output()).contains("stopped during the restore");
            }
        }
    }

    @Test
    void verificationEndsTheProcessWithItsResult() throws IOException {
        try (Jvm good = Jvm.shop(directory, List.of("--sync.restore.verify=" + file))) {
            assertThat(good.awaitExit()).isZero();
            assertThat(good.output())
                    .contains(
                            "is a complete backup",
                            SyncBackups.verify(file).id().toString())
                    .doesNotContain("Using mode");
        }
        Path cut = Files.write(directory.resolve("cut.backup"), Arrays.copyOf(Files.readAllBytes(file), 100_000));
        try (Jvm bad = Jvm.shop(directory, List.of("--sync.restore.verify=" + cut))) {
            assertThat(bad.awaitExit()).isOne();
            assertThat(bad.output()).contains("Could not use the backup", "truncated");
        }
    }
}
