package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.put;
import static io.distsync.backend.raft.TestCluster.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.NothingLeftBehind;
import io.distsync.backend.raft.RaftStartupException.Reason;
import io.distsync.backend.raft.internal.disk.Address;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ServerTest
class RaftStartupTest {

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final TestCluster cluster = new TestCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Ratis would wait for that thread while it holds the lock that the thread needs. */
    @Test
    void cacheEvictionEndsBeforeTheLogCloses() {
        try (TestCluster single = new TestCluster("a").startAll()) {
            String member = single.group("a").self().id();
            Thread eviction = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().startsWith(member)
                            && thread.getName().contains("cacheEviction"))
                    .findFirst()
                    .orElseThrow();
            List<Boolean> alive = new CopyOnWriteArrayList<>();

            try (LogHook hook = LogHook.on("{}: shutdown", () -> alive.add(eviction.isAlive()))) {
                single.stop("a");
                assertThat(hook.calls()).isPositive();
            }

            assertThat(alive).containsOnly(false);
        }
    }

    @Test
    @DisplayName("A4: a single node needs only a directory and keeps its state across a restart")
    void singleNodeNeedsNoSetup() {
        Path directory = cluster.directory("new/nested");
        assertThat(RaftSyncBackend.readOffline(directory, "topic").head()).isEqualTo(Version.ABSENT);
        assertThat(directory).doesNotExist();
        try (RaftSyncBackend node = RaftSyncBackend.builder(directory).build()) {
            assertThat(node.status().ready()).isTrue();
            put(node, "key", "1");
        }
        try (RaftSyncBackend node = RaftSyncBackend.builder(directory).build()) {
            assertThat(value(node, "key")).isEqualTo("1");
        }
        assertThat(String.valueOf(Thread.getDefaultUncaughtExceptionHandler())).doesNotContain("ratis");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void onlyTheOwnerCanReadANewDirectoryOrTheLogInAGivenOne() throws IOException {
        Path created = cluster.directory("created");
        Path given = Files.createDirectories(cluster.directory("given"));

        RaftSyncBackend.builder(created).build().close();
        RaftSyncBackend.builder(given).build().close();

        for (Path directory : List.of(created, given.resolve("ratis"))) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
                    .isEqualTo("rwx------");
        }
    }

    @Test
    @DisplayName("A7: a member refuses a directory that is in use, foreign, incomplete or of an unknown format")
    void unsuitableDirectoryIsRefused() throws IOException {
        put(cluster.start("a"), "key", "1");
        assertRefused(
                cluster.builder("a"),
                Reason.DIRECTORY_LOCKED,
                cluster.directory("a").toRealPath().toString());
        cluster.stop("a");

        assertRefused(cluster.builder("a").cluster("other"), Reason.OTHER_CLUSTER, "'distsync', not to 'other'");
        assertRefused(cluster.builder("a").name("b"), Reason.OTHER_MEMBER, "'a', not to 'b'");

        Path identity = cluster.directory("a").resolve("identity");
        byte[] original = Files.readAllBytes(identity);
        Files.write(identity, new byte[] {99});
        assertRefused(cluster.builder("a"), Reason.DIRECTORY_UNUSABLE, "unknown directory format 99");
        Files.delete(identity);
        assertRefused(cluster.builder("a"), Reason.DIRECTORY_UNUSABLE, "'identity' is missing");
        assertThatThrownBy(() -> RaftSyncBackend.readOffline(cluster.directory("a"), "topic"))
                .hasMessageContaining("'identity' is missing");
        Files.write(identity, original);
        TestCluster.delete(cluster.openSegmentFile("a"));
        assertRefused(cluster.builder("a"), Reason.DIRECTORY_UNUSABLE, "the Raft log is missing");
        cluster.erase("a/ratis");
        assertThatThrownBy(() -> RaftSyncBackend.readOffline(cluster.directory("a"), "topic"))
                .hasMessageContaining("the Raft log is missing");
        assertRefused(cluster.builder("a"), Reason.DIRECTORY_UNUSABLE, "the Raft log is missing");
    }

    @Test
    @DisplayName("A7: a port in use fails the start and leaves the first member running")
    void portInUseIsRefused() {
        String address = cluster.assignAddress("a");
        RaftSyncBackend first = cluster.start("a");

        assertRefused(cluster.builder("b").members(Map.of("b", address)), Reason.ADDRESS_UNAVAILABLE, address);

        put(first, "key", "1");
    }

    @Test
    @DisplayName("A8: a member refuses to listen beyond loopback without TLS")
    void exposedPortNeedsTls() {
        String bind = "0.0.0.0:" + Address.parse(cluster.assignAddress("a")).port();

        assertRefused(cluster.builder("a").bindAddress(bind), Reason.TLS_REQUIRED, bind);
        assertThat(cluster.directory("a")).doesNotExist();
    }

    /** The refusal precedes any lookup of these names. */
    @ParameterizedTest
    @ValueSource(strings = {"shop_b_1", "b.shop_default", "b-", "b.1shop"})
    void hostToWhichNoMemberCanConnectIsRefused(String host) {
        String own = cluster.assignAddress("a");
        String address = host + ":7400";
        Map<String, String> members = Map.of("a", own, "b", address);

        assertRefused(cluster.builder("a").members(members), Reason.ADDRESS_UNAVAILABLE, address);
        assertRefused(
                cluster.builder("b").members(members).bindAddress(own), Reason.ADDRESS_UNAVAILABLE, "network alias");
        assertRefused(cluster.builder("c").listener(address).bindAddress(own), Reason.ADDRESS_UNAVAILABLE, address);
    }

    @Test
    void clusterThatExistsIgnoresAHostToWhichItCannotConnect() {
        cluster.assignAddress("a");
        put(cluster.start("a"), "key", "1");
        cluster.stop("a");
        cluster.voters.put("b", "shop_b_1:7400");

        RaftSyncBackend founder = cluster.start("a");

        assertThat(value(founder, "key")).isEqualTo("1");
        assertThatThrownBy(() -> TestCluster.answer(founder.addMember("b", "shop_b_1:7400")))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("network alias");
    }

    @Test
    void invalidSettingsAreRejectedBeforeAnyIo() {
        assertInvalid(builder -> builder.name("a~b"), "'a~b'");
        assertInvalid(builder -> builder.members(Map.of("a", "localhost")), "host:port");
        assertInvalid(builder -> builder.members(Map.of("a", "localhost:65536")), "65535");
        assertInvalid(builder -> builder.members(Map.of("a", "localhost:1", "b", "LOCALHOST:1")), "own address");
        assertInvalid(
                builder ->
                        builder.members(Map.of("b", TestCluster.freeAddress())).build(),
                "[b], but is 'a'");
        assertInvalid(builder -> builder.listener(TestCluster.freeAddress()).build(), "needs members");
        assertInvalid(builder -> builder.maxPayloadBytes((8 << 20) + 1), "8388608");
        assertInvalid(builder -> builder.electionTimeout(Duration.ZERO), "electionTimeout");
        assertThat(cluster.directory("a")).doesNotExist();
    }

    private void assertInvalid(Consumer<RaftSyncBackend.Builder> setting, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> setting.accept(cluster.builder("a")))
                .withMessageContaining(message);
    }

    private void assertRefused(RaftSyncBackend.Builder builder, Reason reason, String message) {
        assertThatThrownBy(() -> cluster.start(builder))
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        RaftStartupException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }
}
