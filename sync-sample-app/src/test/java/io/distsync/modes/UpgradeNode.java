package io.distsync.modes;

import static io.distsync.testsupport.wait.Waits.eventually;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.backend.kafka.KafkaSyncBackend;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.modes.Observation.Kind;
import io.lettuce.core.RedisURI;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * A process that runs an {@link UpgradeLoad} with the release on its class path. Each line of its input is a
 * {@link Command}. At the end of the input, it closes the service.
 */
public final class UpgradeNode {

    /** Longer than any step of an upgrade takes on a slow machine, so that no call has a reason to fail. */
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);

    /** Long enough that a slow machine keeps its leader. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);

    /** Low enough that a new member starts from a snapshot of the published release. */
    private static final int SNAPSHOT_THRESHOLD_BYTES = 1 << 20;

    enum Command {
        FILL_MAP,
        RESUME_MAP,
        PAUSE_MAP,
        AUDIT_MAP,
        DRAIN,
        RESIGN
    }

    private final SimpleCommandLinePropertySource options;

    private UpgradeNode(String[] arguments) {
        options = new SimpleCommandLinePropertySource(arguments);
    }

    /**
     * Arguments: those of a {@link Store}, {@code --node} with a name that no other process has had, and {@code --entries} with the
     * size of the map.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            LoggerFactory.getLogger("uncaught").error("{} has failed", thread, failure);
            Kind.PROBLEM.report("exception", 0, failure);
        });
        reportUnreadableData();
        new UpgradeNode(arguments).run();
        System.exit(0);
    }

    private void run() throws IOException, InterruptedException {
        try (SyncBackend backend = openBackend();
                SyncService service =
                        SyncService.builder(backend).timeout(CALL_TIMEOUT).build()) {
            DistributedSync<?> view = service.sync(UpgradeLoad.TALLY);
            eventually()
                    .atMost(Jvm.PATIENCE)
                    .dontCatchUncaughtExceptions()
                    .until(() -> view.status().isCurrent()
                            && (!(backend instanceof RaftSyncBackend raft)
                                    || raft.status().ready()));
            for (Class<?> type : List.of(SyncService.class, backend.getClass())) {
                Kind.UP.report(
                        UpgradeLoad.NODE,
                        0,
                        type.getProtectionDomain().getCodeSource().getLocation());
            }
            UpgradeMap map = new UpgradeMap(option("node"), service, Integer.parseInt(option("entries")));
            map.follow();
            UpgradeLoad load = new UpgradeLoad(option("node"), service, map);
            load.start();
            runCommands(load, map);
            if (backend instanceof RaftSyncBackend raft) {
                takeSnapshot(raft);
            }
        }
    }

    /** Makes the next release start from a snapshot of this one. A large state seldom reaches the threshold. */
    private void takeSnapshot(RaftSyncBackend raft) {
        eventually()
                .dontCatchUncaughtExceptions()
                .ignoreExceptions()
                .untilAsserted(() -> raft.takeSnapshot(
                                option("sync.raft.name"), raft.status().term())
                        .toCompletableFuture()
                        .join());
    }

    private static void runCommands(UpgradeLoad load, UpgradeMap map) throws IOException, InterruptedException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            Command command = Command.valueOf(line);
            switch (command) {
                case FILL_MAP -> map.fill();
                case RESUME_MAP -> map.resume();
                case PAUSE_MAP -> map.pause();
                case AUDIT_MAP -> map.audit();
                case DRAIN -> load.drain();
                case RESIGN -> load.resign();
            }
            Kind.COMPLETED.report(UpgradeLoad.NODE, 0, command);
        }
    }

    private SyncBackend openBackend() {
        return switch (Store.Mode.valueOf(option("sync.mode"))) {
            case REDIS -> redis().build();
            case KAFKA ->
                KafkaSyncBackend.builder(redis(), Map.of("bootstrap.servers", option("spring.kafka.bootstrap-servers")))
                        .topics(Set.of(UpgradeLoad.TALLY.name(), UpgradeMap.TOPIC.name()))
                        .build();
            case JDBC ->
                JdbcSyncBackend.builder(new DriverManagerDataSource(option("spring.datasource.url")))
                        .build();
            case RAFT ->
                RaftSyncBackend.builder(Path.of(option("sync.raft.directory")))
                        .name(option("sync.raft.name"))
                        .members(Stream.of(option("sync.raft.members").split(","))
                                .map(member -> member.split("=", 2))
                                .collect(Collectors.toMap(member -> member[0], member -> member[1])))
                        .electionTimeout(ELECTION_TIMEOUT)
                        .requestTimeout(ELECTION_TIMEOUT.multipliedBy(5))
                        .snapshotThresholdBytes(SNAPSHOT_THRESHOLD_BYTES)
                        .build();
        };
    }

    private RedisSyncBackend.Builder redis() {
        return RedisSyncBackend.builder(
                RedisURI.create(option("spring.data.redis.host"), Integer.parseInt(option("spring.data.redis.port"))));
    }

    private String option(String name) {
        return Objects.requireNonNull(options.getProperty(name), name);
    }

    /** Reports the log events about data that the library cannot read. */
    private static void reportUnreadableData() {
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (String.valueOf(event.getKeyValuePairs()).matches(".*(foreign|undecodable).*")) {
                    Kind.PROBLEM.report("log", 0, event.getFormattedMessage());
                }
            }
        };
        appender.start();

        ((Logger) LoggerFactory.getLogger("io.distsync")).addAppender(appender);
    }
}
