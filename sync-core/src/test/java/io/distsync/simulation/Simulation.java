package io.distsync.simulation;

import static io.distsync.simulation.Timeline.NANOS_PER_MILLI;
import static java.util.stream.Collectors.joining;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.distsync.internal.concurrent.Randomness;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Several nodes and their store in virtual time. The first violation of a guarantee stops the time, and fails the test with the seed
 * and the history. An error in the library's log counts as a violation.
 */
public final class Simulation implements AutoCloseable {

    private static final int REPORTED_LINES = 60;

    public final Random random;
    public final Sizes sizes;
    public final Timeline time;
    public final SimulationLog log;
    public final SimulatedStore store;
    public final List<SimulatedNode> nodes = new ArrayList<>();

    /** The warnings that the library has logged, without their arguments. */
    public final List<String> warnings = new ArrayList<>();

    final Set<Situation> reached = EnumSet.noneOf(Situation.class);

    /** The timeout of the nodes that start from now on. */
    Duration timeout = SimulatedNode.TIMEOUT;

    private final long seed;
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distsync");
    private final Level formerLevel = logger.getLevel();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            onLogged(event);
        }
    };
    private BiConsumer<ClusterFault, SimulatedNode> onEffect = (fault, node) -> {};
    private @Nullable String violation;
    private boolean violationIsThrown;

    /** Creates a cluster with the {@linkplain Sizes#ORDINARY ordinary sizes}. */
    public Simulation(long seed) {
        this(seed, random -> Sizes.ORDINARY);
    }

    Simulation(long seed, Function<RandomGenerator, Sizes> drawSizes) {
        this.seed = seed;
        random = new Random(new SplittableRandom(seed).nextLong()); // Close seeds of Random begin with close values.
        sizes = drawSizes.apply(random);
        time = new Timeline(random);
        log = new SimulationLog(time);
        store = new SimulatedStore(this);
        Randomness.seed(random);
        appender.start();
        logger.addAppender(appender);
        logger.setAdditive(false);
        logger.setLevel(Level.WARN);
    }

    // --- nodes ------------------------------------------------------------------------------------------------------

    public SimulatedNode start(String name, Consumer<SimulatedNode> application) {
        log.note("", name, "starts");
        SimulatedNode node = new SimulatedNode(this, name, application);
        nodes.add(node);
        application.accept(node);
        return node;
    }

    public void startThree(Consumer<SimulatedNode> application) {
        List.of("a", "b", "c").forEach(name -> start(name, application));
    }

    /** Kills the node, and starts the application in its place after the downtime. */
    public void replace(SimulatedNode node, long downMillis, Consumer<SimulatedNode> application) {
        if (!node.process.isDead()) {
            log.note("", node.name, "ends");
            node.kill();
            after(downMillis, () -> {
                nodes.remove(node);
                start(node.name, application).skewMillis = node.skewMillis;
            });
        }
    }

    /** Runs the shutdown hook of the node before it is replaced. */
    public void shutDown(SimulatedNode node, long downMillis, Consumer<SimulatedNode> application) {
        node.process.after(0, () -> {
            var unused = node.shutdownHook.get().thenRun(() -> replace(node, downMillis, application));
        });
    }

    public SimulatedNode node(String name) {
        return nodes.stream().filter(node -> node.name.equals(name)).findFirst().orElseThrow();
    }

    public SimulatedNode anyNode() {
        return nodes.get(random.nextInt(nodes.size()));
    }

    /** Sets the receiver of each message that a fault has delayed or dropped. */
    public void onEffect(BiConsumer<ClusterFault, SimulatedNode> receiver) {
        onEffect = receiver;
    }

    void reportEffect(ClusterFault fault, SimulatedNode node) {
        onEffect.accept(fault, node);
    }

    // --- time -------------------------------------------------------------------------------------------------------

    /** Returns the wall clock of the store. */
    public long now() {
        return time.epochMillis();
    }

    public long between(long min, long max) {
        return random.nextLong(min, max + 1);
    }

    long latency() {
        return between(1, sizes.latencyMillis());
    }

    public void after(long millis, Runnable task) {
        time.schedule(millis * NANOS_PER_MILLI, task);
    }

    public void run(long millis) {
        advance(() -> false, millis);
    }

    /** Advances the time until the condition holds, and fails if that takes longer than the limit. */
    public void runUntil(BooleanSupplier condition, long limitMillis) {
        advance(condition, limitMillis);
        check(condition.getAsBoolean(), "", "test", "has waited %d ms in vain", limitMillis);
        throwViolation();
    }

    /** Advances the time until the condition holds or the limit is reached. */
    public void advance(BooleanSupplier condition, long limitMillis) {
        try {
            time.runUntil(() -> violation != null || condition.getAsBoolean(), limitMillis);
        } catch (IllegalStateException e) {
            check(false, "", "test", "%s", e.getMessage());
            violationIsThrown = true;
            throw new AssertionError(violation, e);
        }
        throwViolation();
    }

    // --- checks -----------------------------------------------------------------------------------------------------

    /**
     * Records a violation unless the guarantee holds. This method does not throw, because the library would catch the exception.
     *
     * @param problem a format that begins with the number of the guarantee, if it has one
     */
    public void check(boolean holds, String topic, String actor, String problem, @Nullable Object... arguments) {
        if (!holds && violation == null) {
            log.note(topic, actor, "VIOLATION " + problem, arguments);
            violation = report(topic);
        }
    }

    public void reach(Situation situation) {
        reached.add(situation);
    }

    private String report(String topic) {
        List<String> lines = log.about(topic, REPORTED_LINES).toList();
        Path file = Path.of("target", "simulation", "seed-" + seed + ".log").toAbsolutePath();
        try {
            Files.createDirectories(file.getParent());
            Files.write(file, log.all().toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return "Seed %d: %s%nRepeat it with -Dsync.test.seed=%d. The whole history is in %s%n%s%n%s"
                .formatted(
                        seed,
                        lines.get(lines.size() - 1).strip(),
                        seed,
                        file,
                        sizes,
                        lines.stream().collect(joining(System.lineSeparator())));
    }

    private void throwViolation() {
        if (violation != null && !violationIsThrown) {
            violationIsThrown = true;
            throw new AssertionError(violation);
        }
    }

    /** A mailbox only logs its exceptions. The errors of a job's tasks and clocks are expected, as are those of killed threads. */
    private void onLogged(ILoggingEvent event) {
        IThrowableProxy cause = event.getThrowableProxy();
        if (event.getLevel().equals(Level.WARN)) {
            warnings.add(event.getMessage());
        } else if (!UndecodableWorkload.causes(event.getFormattedMessage())
                && !event.getLoggerName().startsWith("io.distsync.job")
                && (cause == null || !cause.getClassName().equals(SimulatedProcess.KilledException.class.getName()))) {
            check(false, "", "log", "%s %s", event.getFormattedMessage(), ThrowableProxyUtil.asString(cause));
        }
    }

    /** Ends the threads of the nodes, and fails if a violation has not been reported yet. */
    @Override
    public void close() {
        try {
            nodes.forEach(SimulatedNode::kill);
            time.runUntil(() -> false, 0);
        } finally {
            logger.setLevel(formerLevel);
            logger.setAdditive(true);
            logger.detachAppender(appender);
            Randomness.seed(null);
        }
        throwViolation();
    }
}
