package io.distsync.backend.raft;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs one cluster for a test class and its nested classes. At the end, all members must have the same state. */
final class SharedCluster implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback {

    static final Duration SWEEP = Duration.ofMillis(100);

    final TestClock clock;

    private final int size;
    private final AtomicInteger clients = new AtomicInteger();
    private @Nullable TestCluster cluster;
    private int depth;

    SharedCluster(int size, TestClock clock) {
        this.size = size;
        this.clock = clock;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        if (depth++ == 0) {
            start();
        }
    }

    /**
     * Replaces a cluster that has dropped an idle topic. The first commit to any new topic is then {@code TooOld}, but
     * the suites expect a store without that history.
     */
    @Override
    public void beforeEach(ExtensionContext context) {
        ReplicatedStore store = get().members().get(0).node().store();
        if (TestCluster.retrying(store::current).topics().snapshot().droppedEpoch() != 0) {
            stop();
            start();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (--depth == 0) {
            stop();
        }
    }

    private void start() {
        cluster = new TestCluster(Stream.of("a", "b", "c").limit(size).toArray(String[]::new));
        cluster.with(builder -> builder.time(clock).sweep(SWEEP).snapshotThresholdBytes(2 << 20))
                .startAll();
    }

    private void stop() {
        try (TestCluster finished = get()) {
            finished.awaitConvergence();
        } finally {
            cluster = null;
        }
    }

    TestCluster get() {
        return requireNonNull(cluster);
    }

    /** Returns the members in turn, so that the clients of one test use different members. */
    Store nextStore() {
        return get().members().get(clients.getAndIncrement() % size).node().store();
    }

    RaftFixture fixture() {
        return new RaftFixture(this);
    }
}
