package io.distsync.benchmarks;

import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures delivery latency and server load with 10,000 subscribed topics. A child process updates the topics
 * round-robin, 1,000 times per second, without waiting for replies. Latency counts from the scheduled time of an update
 * to the listener call. Runs one iteration, because JMH sums counters across iterations.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Fork(
        value = 1,
        jvmArgsAppend = {"-Xms1g", "-Xmx1g"})
@Warmup(iterations = 0) // see WarmUp
@Measurement(iterations = 1)
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls start
public class RedisTopics {

    private static final long TIMEOUT_SECONDS = 120;
    private static final int MAX_IN_FLIGHT = 256;

    @Param
    public TopicsWay way;

    @Param("NONE")
    public Durability durability;

    @Param("10000")
    public int topics;

    @Param("1000")
    public int perSecond;

    @Param("30000")
    public int updates;

    private RedisServer server;
    private SharedTopics client;
    private Peer writer;
    private long sent;
    private AtomicLongArray lastCounter;
    private volatile Deliveries deliveries;
    private double openMillis;
    private double scriptsToOpen;
    private int slowWhileOpening;

    /** Stores a first state in each topic, subscribes to all topics and warms up. */
    @Setup
    public void start(WarmUp warmUp) {
        server = RedisServer.start(durability, ServerStats.OPTIONS);
        writer = Peer.start(TopicWriter.class, way.name(), server.uri(), Integer.toString(topics));
        client = way.open(new Servers(server.uri(), null, null), topics);
        lastCounter = new AtomicLongArray(topics);
        write(topics, 0);
        ServerStats.slowCalls(server, "storing the first states");
        open();
        warmUp.repeat(() -> write(updates, 0).await());
        ServerStats.slowCalls(server, "warming up");
    }

    private void open() {
        ServerStats before = ServerStats.of(server);
        long begin = System.nanoTime();
        CompletableFuture<?>[] opened = IntStream.range(0, topics)
                .mapToObj(topic -> client.follow(topic, this::onState).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(opened).join();
        deliveries.await();
        openMillis = (System.nanoTime() - begin) / 1e6;
        scriptsToOpen = (double) ServerStats.of(server).since(before).scriptCalls() / topics;
        slowWhileOpening = ServerStats.slowCalls(server, "opening");
    }

    @Benchmark
    public void update(Figures figures) {
        ServerStats before = ServerStats.of(server);
        Deliveries all = write(updates, TimeUnit.SECONDS.toNanos(1) / perSecond);
        all.await();
        ServerStats work = ServerStats.of(server).since(before);
        figures.of(all);
        figures.of(work, updates);
        figures.openMillis = openMillis;
        figures.scriptsToOpen = scriptsToOpen;
        figures.slowCallsOpening = slowWhileOpening;
        figures.connections = ServerStats.connections(server);
        figures.slowCalls = ServerStats.slowCalls(server, "measuring");
    }

    /** Runs a round in the writer process and waits until all its updates have completed. */
    private Deliveries write(int count, long paceNanos) {
        TopicWriter.Round round = new TopicWriter.Round(sent, count, System.nanoTime(), paceNanos);
        Deliveries expected = new Deliveries(round);
        deliveries = expected;
        writer.begin(round.toString());
        writer.awaitDone();
        sent += count;
        return expected;
    }

    /**
     * Records a delivery. Topic and counter identify the update, which exposes duplicates, gaps and late deliveries.
     */
    private void onState(int topic, long counter) {
        long now = System.nanoTime();
        Deliveries current = deliveries;
        if (counter == lastCounter.get(topic) + 1) {
            lastCounter.set(topic, counter);
            current.onState((counter - 1) * topics + topic, now);
        } else {
            current.markOutOfOrder();
        }
    }

    private long updatesOf(int topic) {
        return (sent - topic + topics - 1) / topics;
    }

    @TearDown
    public void check() {
        try {
            for (int from = 0; from < topics; from += MAX_IN_FLIGHT) {
                CompletableFuture.allOf(IntStream.range(from, Math.min(topics, from + MAX_IN_FLIGHT))
                                .mapToObj(topic -> client.counter(topic)
                                        .thenAccept(counter -> Checks.requireEqual(
                                                "counter of topic " + topic, counter, updatesOf(topic)))
                                        .toCompletableFuture())
                                .toArray(CompletableFuture<?>[]::new))
                        .join();
            }
            for (int topic = 0; topic < topics; topic++) {
                Checks.requireEqual(
                        "last delivered counter of topic " + topic, lastCounter.get(topic), updatesOf(topic));
            }
        } finally {
            writer.close();
            client.close();
            server.close();
        }
    }

    /** The delivery latencies of one round. */
    private static final class Deliveries {

        private final TopicWriter.Round round;
        private final AtomicLongArray nanos;
        private final CountDownLatch pending;
        private volatile boolean outOfOrder;

        Deliveries(TopicWriter.Round round) {
            this.round = round;
            this.nanos = new AtomicLongArray(round.count());
            this.pending = new CountDownLatch(round.count());
        }

        void onState(long update, long now) {
            long index = update - round.first();
            if (index < 0 || index >= round.count() || now < round.due((int) index)) {
                outOfOrder = true;
                return;
            }
            nanos.set((int) index, now - round.due((int) index));
            pending.countDown();
        }

        void markOutOfOrder() {
            outOfOrder = true;
        }

        void await() {
            try {
                boolean all = pending.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                Checks.require("each state is delivered once, in order and not before it is due", !outOfOrder);
                Checks.require("all states are delivered; missing: " + pending.getCount(), all);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }

        double[] sortedMicros() {
            return IntStream.range(0, round.count())
                    .mapToDouble(index -> nanos.get(index) / 1e3)
                    .sorted()
                    .toArray();
        }
    }

    /** The server figures include all scripts and all clients. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class Figures {

        public double openMillis;
        public double scriptsToOpen;
        public double p50Micros;
        public double p99Micros;
        public double maxMicros;
        public double connections;
        public double scriptsPerUpdate;
        public double microsPerScript;
        public double processorMicrosPerUpdate;
        public double slowCalls;
        public double slowCallsOpening;

        private void of(Deliveries deliveries) {
            double[] micros = deliveries.sortedMicros();
            p50Micros = micros[(int) (0.5 * (micros.length - 1))];
            p99Micros = micros[(int) (0.99 * (micros.length - 1))];
            maxMicros = micros[micros.length - 1];
        }

        private void of(ServerStats work, int updates) {
            scriptsPerUpdate = (double) work.scriptCalls() / updates;
            microsPerScript = work.microsPerScript();
            processorMicrosPerUpdate = work.processorMicros() / updates;
        }
    }
}
