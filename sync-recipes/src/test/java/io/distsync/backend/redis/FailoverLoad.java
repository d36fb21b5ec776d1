package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Nodes that increment one counter, watch it and compete for one lock while a test changes the servers. */
final class FailoverLoad implements AutoCloseable {

    static final Duration CALL_TIMEOUT = Duration.ofSeconds(90);

    record Count(long value) {}

    private static final Topic<Count> COUNT = Topic.of("count", Count.class).withInitial(() -> new Count(0));
    private static final LockOptions LOCK = LockOptions.defaults().withLease(Duration.ofSeconds(10));
    private static final long PACE_NANOS = Duration.ofMillis(5).toNanos();

    private final List<Node> nodes = new CopyOnWriteArrayList<>();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong unknown = new AtomicLong();
    private final AtomicLong timedOut = new AtomicLong();
    private final AtomicLong longestUpdateNanos = new AtomicLong();
    private final Set<LockGrant> holders = ConcurrentHashMap.newKeySet();
    private final Set<Object> tokens = ConcurrentHashMap.newKeySet();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private volatile boolean stopped;

    /** Starts a node, which takes over the backend. */
    void add(SyncBackend backend) {
        nodes.add(new Node(backend));
    }

    /** Waits until each node has completed further updates, and the lock has changed hands. */
    void awaitProgress() {
        int grants = tokens.size();
        for (Node node : nodes) {
            long before = node.updates.get();
            eventually().until(() -> node.updates.get() >= before + 10);
        }
        eventually().until(() -> tokens.size() >= grants + 2);
    }

    void awaitOutageOfAllNodes() {
        eventually()
                .until(() -> nodes.stream().allMatch(node -> node.backend.info().unreachableSince() != null));
    }

    /** Stops the load. Checks the counter, the views of all nodes and the lock. */
    void assertNothingLost() {
        stop();
        long stored = nodes.get(nodes.size() - 1)
                .service
                .fetchLatest(COUNT)
                .orElseThrow()
                .value()
                .value();
        assertThat(stored)
                .as("stored updates; %s", this)
                .isBetween(acknowledged.get(), acknowledged.get() + unknown.get());
        assertThat(violations).isEmpty();
        for (Node node : nodes) {
            eventually().until(() -> node.view.get().value() == stored);
        }
    }

    private void stop() {
        stopped = true;
        nodes.forEach(node -> eventually().until(() -> node.threads.stream().noneMatch(Thread::isAlive)));
    }

    @Override
    public void close() {
        stop();
        for (Node node : nodes) {
            node.view.close();
            node.locks.close();
            node.service.close();
            node.backend.close();
        }
    }

    @Override
    public String toString() {
        return "%s updates acknowledged, %s grants, %s calls timed out, %s unknown, longest update %d ms"
                .formatted(acknowledged, tokens.size(), timedOut, unknown, longestUpdateNanos.get() / 1_000_000);
    }

    private final class Node {

        final SyncBackend backend;
        final SyncService service;
        final SyncLocks locks;
        final DistributedSync<Count> view;
        final AtomicLong updates = new AtomicLong();
        final List<Thread> threads;

        Node(SyncBackend backend) {
            this.backend = backend;
            service = SyncService.using(backend);
            locks = SyncLocks.using(service);
            view = service.sync(COUNT);
            threads = List.of(new Thread(() -> repeat(this::update)), new Thread(() -> repeat(this::lock)));
            threads.forEach(Thread::start);
        }

        private void repeat(Runnable step) {
            while (!stopped) {
                try {
                    step.run();
                } catch (DeadlineExceededException | OutcomeUnknownException e) {
                    timedOut.incrementAndGet();
                } catch (RuntimeException e) {
                    violations.add("a call was refused: " + e);
                }
                LockSupport.parkNanos(PACE_NANOS);
            }
        }

        private void update() {
            long start = System.nanoTime();
            try {
                service.optimisticUpdate(COUNT, count -> new Count(count.value() + 1));
            } catch (OutcomeUnknownException e) {
                unknown.incrementAndGet();
                return;
            }
            acknowledged.incrementAndGet();
            updates.incrementAndGet();
            longestUpdateNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
        }

        private void lock() {
            locks.tryLock("job", Duration.ofMillis(200), LOCK).ifPresent(this::hold);
        }

        private void hold(LockGrant grant) {
            try (grant) {
                holders.add(grant);
                if (holders.stream().filter(LockGrant::isValid).count() > 1) {
                    violations.add("two valid holders: " + holders);
                }
                if (!tokens.add(grant.token())) {
                    violations.add("repeated token: " + grant.token());
                }
                LockSupport.parkNanos(4 * PACE_NANOS);
                holders.remove(grant);
            }
        }
    }
}
