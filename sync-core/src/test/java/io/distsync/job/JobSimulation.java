package io.distsync.job;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.distsync.backend.Scope;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * A cluster in virtual time, whose history depends only on a seed. The jobs, the service, the leases, the transactions and the store
 * are the real ones. Processes, clocks, the network and the owners of shards are simulated. Closing asserts that the {@link
 * JobLedger} has seen no violation.
 */
final class JobSimulation implements AutoCloseable {

    final VirtualTime time = new VirtualTime();
    final LocalSyncBackend store =
            LocalSyncBackend.builder().time(time).scheduler(time).build();
    final List<SimulatedNode> nodes = new ArrayList<>();
    final Set<String> lockedFences = new HashSet<>();
    final List<String> warnings = new ArrayList<>();
    final JobFaults faults = new JobFaults(this);
    final JobLedger ledger = new JobLedger(time);
    final Random random;
    int storeRestarts;

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distsync");
    private final Level formerLevel = logger.getLevel();

    /** A mailbox only logs its exceptions, and the errors of tasks and clocks are expected here. */
    private final AppenderBase<ILoggingEvent> internalFailures = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel().equals(Level.WARN)) {
                warnings.add(event.getMessage());
            } else if (!event.getLoggerName().startsWith(SyncJobs.class.getPackageName())) {
                ledger.violation(event.getFormattedMessage() + ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
        }
    };

    JobSimulation(long seed) {
        random = new Random(seed);
        var unused = store.follow("sync.jobs:default", Version.ABSENT, Scope.entries(), ledger);
        internalFailures.start();
        logger.addAppender(internalFailures);
        logger.setAdditive(false);
        logger.setLevel(Level.WARN);
    }

    SimulatedNode start(String name, Consumer<SimulatedNode> application) {
        SimulatedNode node = new SimulatedNode(this, name, application);
        nodes.add(node);
        application.accept(node);
        return node;
    }

    void startThree(Consumer<SimulatedNode> application) {
        List.of("a", "b", "c").forEach(name -> start(name, application));
    }

    /** Kills the node, and starts the application in its place after the downtime. */
    void replace(SimulatedNode node, long downMillis, Consumer<SimulatedNode> application) {
        if (!node.process.isDead()) {
            node.kill();
            after(downMillis, () -> {
                nodes.remove(node);
                start(node.name, application).skewMillis = node.skewMillis;
            });
        }
    }

    /** Stops the jobs of the node before it is replaced. */
    void shutDown(SimulatedNode node, long downMillis, Consumer<SimulatedNode> application) {
        node.process.after(0, () -> {
            var unused = node.jobs.stop().thenRun(() -> replace(node, downMillis, application));
        });
    }

    SimulatedNode node(String name) {
        return nodes.stream().filter(node -> node.name.equals(name)).findFirst().orElseThrow();
    }

    SimulatedNode anyNode() {
        return nodes.get(random.nextInt(nodes.size()));
    }

    long now() {
        return time.epochMillis();
    }

    long between(long min, long max) {
        return random.nextLong(min, max + 1);
    }

    void after(long millis, Runnable task) {
        time.schedule(task, Duration.ofMillis(millis));
    }

    void run(long millis) {
        time.advance(Duration.ofMillis(millis));
    }

    /** Advances the time until the condition holds, and fails if that takes longer than the limit. */
    void runUntil(BooleanSupplier condition, long limitMillis) {
        long deadline = now() + limitMillis;
        while (!condition.getAsBoolean()) {
            if (now() > deadline || !time.advanceToNextTask()) {
                throw new AssertionError("the condition did not hold within " + limitMillis + " ms");
            }
        }
    }

    @Override
    public void close() {
        nodes.forEach(SimulatedNode::kill);
        run(0);
        logger.setLevel(formerLevel);
        logger.setAdditive(true);
        logger.detachAppender(internalFailures);
        ledger.assertNoViolation();
    }
}
