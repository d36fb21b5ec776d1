package io.distsync.backend.faults;

import static io.distsync.backend.faults.ShardMemberProcess.COUNT;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Processes.Report;
import io.distsync.backend.faults.Servers.Mode;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Divides shards among real processes and injects each fault in turn. Each process reaches Redis through its own proxy.
 * {@code -Dsync.test.shards.rounds} repeats the faults.
 */
@ServerTest
@FullBuildTest
class ShardProcessTest {

    private static final int ROUNDS = Integer.getInteger("sync.test.shards.rounds", 1);

    private final Processes processes = new Processes();
    private final Map<Long, FaultProxy> proxies = new HashMap<>();
    private final List<Long> members = new ArrayList<>();

    @AfterEach
    void stop() {
        processes.close();
        proxies.values().forEach(FaultProxy::close);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @DisplayName(
            "H2: no shard has two owners while processes pause, hang, die and lose their connection, and Redis restarts")
    void faults(Store.Kind mode) {
        try (Store servers = mode.start(Durability.ALWAYS)) {
            Scenario scenario = new Scenario(servers);
            scenario.launch();
            for (int round = 0; round < ROUNDS; round++) {
                scenario.launch();
                scenario.isolate(processes::pause, processes::resume);
                scenario.isolate(pid -> proxy(pid).hold(), pid -> proxy(pid).release());
                scenario.hangAndRestartStore();
                scenario.remove(processes::kill);
                scenario.remove(processes::terminate);
            }
            processes.killAll();

            assertValidityNeverOverlapped();
            assertTokensNeverDecreased(servers.written(ShardMemberProcess.GUARDED));
        }
    }

    private FaultProxy proxy(long pid) {
        return Objects.requireNonNull(proxies.get(pid));
    }

    /** The processes share the machine's monotonic clock, so the order by time must be the order by token. */
    private void assertValidityNeverOverlapped() {
        assertTokensNeverDecreased(processes
                .reports("VALID")
                .sorted(Comparator.comparingLong(report -> Long.parseLong(word(report.detail(), 1))))
                .map(report -> word(report.detail(), 0) + " " + report.subject())
                .toList());
    }

    private static void assertTokensNeverDecreased(List<String> shardsAndTokens) {
        assertThat(shardsAndTokens.stream().collect(Collectors.groupingBy(line -> word(line, 0))))
                .hasSize(COUNT)
                .allSatisfy((shard, lines) -> assertThat(lines).isSorted());
    }

    private static String word(String line, int index) {
        return line.split(" ", -1)[index];
    }

    /** Each fault hits the oldest member. */
    private final class Scenario {

        private final Store servers;

        Scenario(Store servers) {
            this.servers = servers;
        }

        void launch() {
            FaultProxy proxy = FaultProxy.to(servers.port());
            List<String> arguments = new ArrayList<>(servers.arguments());
            arguments.set(0, String.valueOf(proxy.port()));
            long pid = processes.launch(ShardMemberProcess.class, arguments);
            proxies.put(pid, proxy);
            members.add(pid);
        }

        void isolate(LongConsumer fault, LongConsumer repair) {
            List<Report> before = awaitBalance();
            long victim = members.remove(0);
            fault.accept(victim);
            List<Report> after = awaitBalance();
            repair.accept(victim);
            members.add(victim);
            assertLostTokensAreRefused(victim, before, after);
        }

        void hangAndRestartStore() {
            List<Report> before = awaitBalance();
            long victim = members.get(0);
            processes.write(victim, "hang");
            processes.await(victim, "hang", BOUND);
            launch();
            List<Report> after = awaitBalance();
            servers.kill();
            servers.start();
            assertLostTokensAreRefused(victim, before, after);
        }

        void remove(LongConsumer fault) {
            awaitBalance();
            fault.accept(members.remove(0));
            awaitBalance();
        }

        private void assertLostTokensAreRefused(long pid, List<Report> before, List<Report> after) {
            assertThat(before)
                    .filteredOn(start -> start.pid() == pid && !after.contains(start))
                    .isNotEmpty()
                    .allSatisfy(start -> {
                        processes.write(pid, start.subject());
                        assertThat(processes
                                        .await(pid, "write-" + start.subject(), BOUND)
                                        .detail())
                                .isEqualTo("false");
                        eventually().until(() -> processes.count("STOPPED", start.subject()) == 1);
                    });
        }

        /** Waits until the members have equal shares, and returns the latest start of each shard. */
        private List<Report> awaitBalance() {
            return eventually()
                    .until(
                            this::latestStarts,
                            starts -> members.stream()
                                    .allMatch(pid -> starts.stream()
                                                    .filter(start -> start.pid() == pid)
                                                    .count()
                                            == COUNT / members.size()));
        }

        private List<Report> latestStarts() {
            return List.copyOf(processes
                    .reports("STARTED")
                    .collect(Collectors.toMap(
                            Report::detail,
                            start -> start,
                            BinaryOperator.maxBy(Comparator.comparing(Report::subject))))
                    .values());
        }
    }
}
