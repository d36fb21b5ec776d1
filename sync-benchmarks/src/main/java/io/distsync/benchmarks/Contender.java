package io.distsync.benchmarks;

import io.distsync.testsupport.kafka.KafkaBroker;
import io.distsync.testsupport.kafka.KafkaProcess;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** The JMH state that holds the measured client, a dedicated Redis server and, if needed, a Kafka broker. */
@State(Scope.Benchmark)
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls start
public class Contender {

    /** Overrides the short session timeout of test brokers, which can expire while the broker waits for a CPU. */
    static final String LONG_SESSION_TIMEOUT = "broker.session.timeout.ms=9000";

    @Param
    public Way way;

    @Param("NONE")
    public Durability durability;

    /** The address of a running Kafka broker. If empty, the benchmark starts a dedicated broker. */
    @Param("")
    public String broker;

    private final LongAdder updates = new LongAdder();
    private final List<SharedState> clients = new ArrayList<>();
    private RedisServer server;
    private @Nullable KafkaBroker kafka;
    private SharedState state;

    @Setup
    public void start() {
        server = RedisServer.start(durability);
        kafka = way.needsBroker() && broker.isEmpty() ? KafkaProcess.launchToMeasure(LONG_SESSION_TIMEOUT) : null;
        state = open();
    }

    /** Opens another client of the same state. The client is closed after the run. */
    SharedState open() {
        SharedState opened = way.open(new Servers(uri(), kafka == null ? broker : kafka.bootstrapServers(), null));
        clients.add(opened);
        opened.awaitConnected();
        return opened;
    }

    String uri() {
        return server.uri();
    }

    void increment() {
        state.increment();
    }

    /** Waits until all counted updates are published. */
    void awaitPublished() {
        state.awaitPublished(updates.sum());
    }

    /** Records completed updates. The total is compared with the stored counter after the run. */
    void count(long done) {
        updates.add(done);
    }

    @TearDown
    public void check() {
        try {
            state.check(updates.sum());
        } finally {
            clients.forEach(SharedState::close);
            server.close();
            if (kafka != null) {
                kafka.close();
            }
        }
    }
}
