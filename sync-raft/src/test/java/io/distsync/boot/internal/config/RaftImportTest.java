package io.distsync.boot.internal.config;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.raft.SyncRaftAutoConfiguration;
import io.distsync.error.UndecodableStateException;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.servlet.TomcatServletWebServerAutoConfiguration;

@ServerTest
@FullBuildTest
class RaftImportTest extends ConfigApplications {

    private static final List<String> NAMES = List.of("a", "b", "c");

    private final String members =
            NAMES.stream().map(name -> name + "=127.0.0.1:" + Ports.free()).collect(Collectors.joining(","));

    @ImportAutoConfiguration(SyncRaftAutoConfiguration.class)
    static class WithRaft {}

    @ImportAutoConfiguration(TomcatServletWebServerAutoConfiguration.class)
    static class WithServer {}

    @Test
    @DisplayName("G16: all Raft members restart with a mandatory import, each with the newest valid version")
    void allMembersRestart() {
        List<App> before = startNewCluster();
        App writer = before.get(0);
        writer.set("pool.max-connections=20");
        writer.write(writer.change("default", "pool.max-connections=many").force());
        writer.write(writer.change("default", "pool.name=other").force());
        eventually()
                .until(() -> before.stream()
                        .allMatch(app ->
                                app.status().latest().equals(writer.status().latest())));
        stopApplications();

        List<App> after = startNewCluster();

        assertThat(after).extracting(app -> app.bean(Pool.class)).containsOnly(new Pool(20, "main", List.of()));
        after.get(1).set("pool.max-connections=30");
        eventually().until(() -> after.stream().allMatch(app -> app.pool().maxConnections() == 30));
    }

    @Test
    void newMemberStartsWithTheNewestValidVersion() {
        App writer = startNewCluster().get(0);
        writer.set("pool.max-connections=20");
        writer.write(writer.change("default", "pool.max-connections=many").force());

        App added = startMember("d", "sync.raft.listener-address=127.0.0.1:" + Ports.free());

        assertThat(added.bean(Pool.class).maxConnections()).isEqualTo(20);
    }

    @Test
    void damagedDirectoryFailsTheStartWithItsRemedy() throws IOException {
        String[] alone = {"--spring.config.import=sync:", "--sync.mode=raft", "--sync.raft.directory=" + directory};
        start(application(WithRaft.class), alone).set("pool.max-connections=20");
        stopApplications();
        Path segment;
        try (Stream<Path> files = Files.walk(directory)) {
            segment = files.filter(file -> file.toString().contains("log_inprogress_"))
                    .findAny()
                    .orElseThrow();
        }
        Files.write(segment, new byte[] {0, 0, 0, 0, 0, 0, 0, 0, 1}, StandardOpenOption.APPEND);

        Throwable failure = catchThrowable(() -> start(application(WithRaft.class), alone));
        Matcher remedy = Pattern.compile("sync.raft.discard-log-from=\\d+").matcher(String.valueOf(failure));

        assertThat(remedy.find()).as("the remedy in %s", failure).isTrue();
        App repaired = start(application(WithRaft.class).properties(remedy.group()), alone);
        assertThat(repaired.bean(Pool.class).maxConnections()).isEqualTo(20);
    }

    @Test
    void webApplicationStartsWithAnEmptyDirectory() {
        App app = start(
                application(WithRaft.class, WithServer.class).web(WebApplicationType.SERVLET),
                "--spring.config.import=sync:",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--sync.mode=raft",
                "--sync.raft.name=a",
                "--sync.raft.members=a=127.0.0.1:" + Ports.free(),
                "--sync.raft.directory=" + directory.resolve("a"));

        app.set("pool.max-connections=20");

        assertThat(app.pool().maxConnections()).isEqualTo(20);
    }

    @Test
    void undecodableDocumentFailsOnlyAMandatoryImport() {
        try (SyncBackend cluster = LocalSyncBackend.create();
                SyncService writer = SyncService.builder(cluster).build()) {
            writer.map(Topic.of("config:orders", String.class)).put("current/default", "no document");

            assertThatThrownBy(() -> startWithBackend(cluster, "sync:"))
                    .hasStackTraceContaining("Could not import the configuration of 'orders'")
                    .hasStackTraceContaining(UndecodableStateException.class.getName());
            assertThat(startWithBackend(cluster, "optional:sync:").pool().maxConnections())
                    .isEqualTo(10);
        }
    }

    private App startWithBackend(SyncBackend backend, String location) {
        return start(
                application().initializers(context -> context.getBeanFactory().registerSingleton("member", backend)),
                "--spring.config.import=" + location,
                "--sync.mode=raft",
                "--sync.raft.directory=" + directory.resolve("a"));
    }

    static class Reader {
        @Value("${pool.max-connections:10}")
        int connections;
    }

    @Test
    @DisplayName("G16: a member that has missed a change starts with the value of the cluster")
    void memberThatWasDownStartsWithTheChange() {
        List<App> members = startNewCluster();
        members.get(0).set("pool.max-connections=20");
        eventually().until(() -> members.get(2).pool().maxConnections() == 20);
        members.get(2).context().close();
        members.get(0).set("pool.max-connections=30");

        assertThat(startMember("c").bean(Reader.class).connections).isEqualTo(30);
    }

    @Test
    @DisplayName("G16: a member with a new disk waits for a majority")
    void memberWithoutDocumentsWaitsForAMajority() {
        startNewCluster().get(0).set("pool.max-connections=20");
        stopApplications();

        CompletableFuture<App> empty = startAsync("a", "sync.config.import-timeout=100ms", "test.disk=new");
        assertThat(empty).failsWithin(Duration.ofSeconds(5)).withThrowableOfType(TimeoutException.class);
        List.of(startAsync("b"), startAsync("c")).forEach(CompletableFuture::join);

        assertThat(empty.join().bean(Reader.class).connections).isEqualTo(20);
    }

    @Test
    void onlyAnOptionalImportStartsWithoutAMajority() {
        String[] impatient = {"sync.config.import-timeout=100ms", "sync.lifecycle.load-wait=0s"};

        assertThatThrownBy(() -> startMember("a", impatient))
                .hasStackTraceContaining("Could not import the configuration");
        assertThat(startMember("a", "sync.config.import-timeout=100ms", "test.import=optional:sync:")
                        .bean(Reader.class)
                        .connections)
                .isEqualTo(10);
    }

    private List<App> startNewCluster() {
        return NAMES.stream().map(this::startAsync).toList().stream()
                .map(CompletableFuture::join)
                .toList();
    }

    private CompletableFuture<App> startAsync(String name, String... properties) {
        return CompletableFuture.supplyAsync(() -> startMember(name, properties), task -> new Thread(task).start());
    }

    private App startMember(String name, String... properties) {
        return start(
                application(WithRaft.class, Reader.class).properties(properties),
                "--spring.config.import=${test.import:sync:}",
                "--sync.mode=raft",
                "--sync.raft.members=" + members,
                "--sync.raft.name=" + name,
                "--sync.raft.directory=" + directory.resolve(name) + "${test.disk:}");
    }
}
