package io.distsync.modes;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.ChildJvm;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Exit and SIGTERM of real processes. The limits leave room for a loaded machine, but not for waits that add up. */
@FullBuildTest
@DisabledOnOs(OS.WINDOWS)
class WorkerProcessTest {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    private static final int TERMINATED = 143;
    private static final Duration LIMIT = Duration.ofSeconds(15);
    private static final String ALL = "--parts=job,handler,recipes";

    private final List<Process> processes = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void kill() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @ParameterizedTest
    @CsvSource({"recipes, true, 0", "'job,handler', false, 0", "'job,handler,failure', true, 1"})
    void exitsUnlessWorkKeepsItAlive(String parts, boolean keepAlive, int code) throws Exception {
        Worker worker = start("local", "--parts=" + parts, "--sync.lifecycle.keep-alive=" + keepAlive);
        assertThat(worker.process().waitFor()).as(worker.output()).isEqualTo(code);
        assertThat(worker.output()).contains(code == 0 ? "main returns" : "the runner fails");
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis", "kafka", "jdbc", "raft"})
    @DisplayName("Y1: no thread of a store's client keeps the JVM alive")
    void exitsWithoutASignal(String mode) throws Exception {
        switch (mode) {
            case "jdbc" -> {
                PostgresServer postgres = PostgresServer.shared();
                assertExits(
                        mode,
                        "--spring.datasource.url=" + PostgresServer.url(postgres.port(), postgres.createDatabase()));
            }
            case "raft" ->
                assertExits(
                        mode,
                        "--sync.raft.members=a=127.0.0.1:" + Ports.free(),
                        "--sync.raft.name=a",
                        "--sync.raft.directory=" + directory.resolve("a"));
            default -> {
                try (RedisServer redis = RedisServer.start(RedisServer.Durability.NONE);
                        EmbeddedKafka kafka = mode.equals("kafka") ? EmbeddedKafka.launch() : null) {
                    assertExits(
                            mode,
                            "--spring.data.redis.url=" + redis.uri(),
                            "--spring.kafka.bootstrap-servers=" + (kafka == null ? "" : kafka.bootstrapServers()));
                }
            }
        }
    }

    private void assertExits(String mode, String... store) throws Exception {
        Worker worker = start(
                mode,
                Stream.concat(Stream.of(ALL, "--sync.lifecycle.keep-alive=false"), Stream.of(store))
                        .toArray(String[]::new));

        worker.awaitEndOfMain();

        assertThat(worker.process().waitFor(45, TimeUnit.SECONDS))
                .as(worker.output())
                .isTrue();
        assertThat(worker.process().exitValue()).as(worker.output()).isZero();
    }

    @Test
    void blockedCallbacksShareTheDeadline() throws Exception {
        start(
                        "local",
                        "--parts=handler,blocked",
                        "--sync.lifecycle.shutdown-timeout=6s",
                        "--sync.lifecycle.readiness-timeout=0s")
                .terminateAfter(() -> {});
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void stopsWithoutRedis(boolean frozen) throws Exception {
        try (RedisServer redis = RedisServer.start(RedisServer.Durability.NONE)) {
            start("redis", ALL, "--spring.data.redis.url=" + redis.uri())
                    .terminateAfter(frozen ? redis::pause : redis::kill);
        }
    }

    @Test
    void stopsWithoutKafka() throws Exception {
        try (RedisServer redis = RedisServer.start(RedisServer.Durability.NONE);
                EmbeddedKafka kafka = EmbeddedKafka.launch()) {
            start(
                            "kafka",
                            ALL,
                            "--spring.data.redis.url=" + redis.uri(),
                            "--spring.kafka.bootstrap-servers=" + kafka.bootstrapServers())
                    .terminateAfter(() -> {
                        kafka.stop();
                        redis.pause();
                    });
        }
    }

    @Test
    void stopsWithoutPostgres() throws Exception {
        PostgresServer postgres = PostgresServer.shared();
        try (FaultProxy proxy = FaultProxy.to(postgres.port())) {
            start(
                            "jdbc",
                            ALL + ",pool",
                            "--spring.datasource.url=" + PostgresServer.url(proxy.port(), postgres.createDatabase()))
                    .terminateAfter(proxy::hold);
        }
    }

    @Test
    void stopsWithoutRaftMajority() throws Exception {
        String members = "--sync.raft.members=a=127.0.0.1:" + Ports.free() + ",b=127.0.0.1:" + Ports.free();
        Worker other = start(
                "raft", "--parts=", members, "--sync.raft.name=b", "--sync.raft.directory=" + directory.resolve("b"));
        start("raft", ALL, members, "--sync.raft.name=a", "--sync.raft.directory=" + directory.resolve("a"))
                .terminateAfter(() -> {
                    other.awaitAliveAfterMain();
                    assertThat(new ProcessBuilder(
                                            "sh",
                                            "-c",
                                            "kill -STOP " + other.process().pid())
                                    .start()
                                    .waitFor())
                            .isZero();
                });
    }

    private Worker start(String mode, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ChildJvm.shortLived(256));
        command.addAll(List.of(
                "-cp",
                System.getProperty("java.class.path"),
                WorkerApplication.class.getName(),
                "--spring.config.name=worker",
                "--sync.shards.groups.work.count=2",
                "--sync.mode=" + mode));
        command.addAll(List.of(arguments));
        Path log = directory.resolve(processes.size() + ".log");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        processes.add(process);
        return new Worker(process, log);
    }

    private interface Fault {
        void inject() throws Exception;
    }

    private record Worker(Process process, Path log) {

        String output() throws IOException {
            return Files.readString(log);
        }

        void awaitEndOfMain() {
            eventually().atMost(START_TIMEOUT).until(() -> !process.isAlive() || output().contains("main returns"));
        }

        void awaitAliveAfterMain() throws Exception {
            awaitEndOfMain();
            assertThat(process.waitFor(2, TimeUnit.SECONDS)).as(output()).isFalse();
        }

        void terminateAfter(Fault fault) throws Exception {
            awaitAliveAfterMain();
            fault.inject();
            process.destroy();
            assertThat(process.waitFor()).isEqualTo(TERMINATED);
            Matcher closed = Pattern.compile("closed after (\\S+)").matcher(output());
            assertThat(closed.find()).as(output()).isTrue();
            assertThat(Duration.parse(closed.group(1))).as(output()).isLessThan(LIMIT);
            assertThat(output()).contains("The shutdown no longer waits");
        }
    }
}
