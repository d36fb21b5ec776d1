package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.NothingLeftBehind;
import io.distsync.backend.faults.FaultRun.Settings;
import io.distsync.testsupport.net.FaultProxy;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a fault scenario: starts a {@link FaultRun}, injects the faults and checks the guarantees.
 *
 * <p>Each scenario runs once, and a failure reports its seed. {@code -Dsync.test.faults.rounds=<n>} runs each scenario
 * n times, each time with a new server and seed. {@code -Dsync.test.faults.seed=<seed>} sets the first seed. A seed
 * determines the calls of the workers and the connections that fail, but not the interleaving of threads and processes.
 *
 * <p>{@code -Dsync.test.faults.release=0.8.0} runs one or two of the three nodes on that release. The seed selects them.
 */
abstract class FaultTestBase {

    private static final Logger log = LoggerFactory.getLogger(FaultTestBase.class);

    private static final int ROUNDS = Integer.getInteger("sync.test.faults.rounds", 1);
    static final Duration OUTAGE = Duration.ofSeconds(3);
    static final Duration SHORTER_THAN_THE_OUTAGE = Duration.ofSeconds(2);

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    /** Injects faults while the workers run. */
    interface Fault {
        void inject(FaultRun run, Random random) throws Exception;
    }

    /** Starts a store that keeps every acknowledged write. */
    abstract Store startStore();

    /** Describes the backend of a node, which connects through the proxy. */
    abstract NodeBackend connect(FaultProxy proxy, Settings settings);

    final void runScenario(Settings settings, FaultImpact impact, Fault fault) throws Exception {
        runScenario(this::startStore, settings, impact, fault);
    }

    final void runScenario(Supplier<Store> stores, Settings settings, FaultImpact impact, Fault fault)
            throws Exception {
        for (long seed : seeds()) {
            try (Store store = stores.get()) {
                runScenario(store, proxy -> connect(proxy, settings), settings, impact, fault, seed);
            }
        }
    }

    final void runScenario(
            Store store,
            Function<FaultProxy, NodeBackend> backends,
            Settings settings,
            FaultImpact impact,
            Fault fault,
            long seed)
            throws Exception {
        try (FaultRun run = new FaultRun(store, backends, settings, nothingLeftBehind, seed)) {
            run.start();
            awaitGroup(run);
            fault.inject(run, new Random(seed));
            finish(run, impact);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
    }

    /** Waits until a node sends several commits in one request, if the suite observes that. */
    void awaitGroup(FaultRun run) {}

    /** Checks backend-specific guarantees after the workers have stopped. */
    void checkBackendGuarantees(FaultRun run, FaultImpact impact) {}

    static List<Long> seeds() {
        long first = Long.getLong("sync.test.faults.seed", new Random().nextLong());
        return LongStream.range(first, first + ROUNDS).boxed().toList();
    }

    /** Runs more writes after the fault, checks the guarantees and closes the run. Ignores a closed run. */
    final void finish(FaultRun run, FaultImpact impact) {
        if (run.isClosed()) {
            return;
        }
        if (run.isRunning()) {
            long turns = run.turns();
            run.awaitEachNode(30);
            run.awaitTurnAfter(turns);
            awaitGroup(run);
        }
        log.info("{}: {}; {} turns", run.nodes(), GuaranteeChecker.check(run, impact), run.turns());
        checkBackendGuarantees(run, impact);
        run.close();
        eventually().untilAsserted(() -> assertThat(run.store().clients()).isEmpty());
    }

    static Node randomNode(FaultRun run, Random random) {
        return run.nodes().get(random.nextInt(run.nodes().size()));
    }

    static int faults(FaultRun run) {
        return run.nodes().stream().mapToInt(node -> node.proxy().faults()).sum();
    }

    static void awaitFaults(FaultRun run, int wanted) {
        eventually().until(() -> faults(run) >= wanted);
    }

    /** Waits until a listener on every node has been reset. */
    static void awaitResets(FaultRun run) {
        eventually().until(() -> run.nodes().stream().allMatch(node -> node.resets() > 0));
    }

    static CompletableFuture<Void> after(Duration delay) {
        return CompletableFuture.runAsync(
                () -> {}, CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS));
    }

    static void awaitOpen(CountDownLatch gate) {
        try {
            assertThat(gate.await(BOUND.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
