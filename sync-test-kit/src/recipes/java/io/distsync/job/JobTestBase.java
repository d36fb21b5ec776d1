package io.distsync.job;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.RecipeConformance;
import io.distsync.RecipeNodes;
import io.distsync.ServiceFixture;
import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.shard.Shard;
import io.distsync.shard.SyncShards;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/**
 * The nodes and clocks of a job test. Each attempt is checked against all earlier ones, so every test also verifies
 * that no two attempts are valid at once and that tokens increase.
 *
 * <p>A test moves three clocks separately: the wall clocks with {@link #moveTo}, the timers of the nodes with {@link
 * #timers}, and the leases of the store with {@code nodes.advance}. Wall times are seconds after {@link #ORIGIN}, and
 * each test starts at second 30.
 */
public abstract class JobTestBase extends RecipeConformance {

    static final Instant ORIGIN = Instant.parse("2030-01-01T00:00:00Z");
    static final String JOB = "report";

    /** A time that elapses only if a test moves a clock. */
    static final Duration LEASE = Duration.ofMinutes(10);

    static final JobOptions OPTIONS = JobOptions.defaults().withLease(LEASE);
    static final JobOptions CATCH_UP_ALL = OPTIONS.withCatchUp(JobOptions.ALL);
    static final JobSchedule EVERY_100 = every(100);
    static final JobTask NO_WORK = run -> {};

    final VirtualTime timers = new VirtualTime();
    final List<JobRun> runs = new CopyOnWriteArrayList<>();
    volatile Instant now = at(30);
    volatile boolean storeHasClock = true;

    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final List<JobConnection> connections = new ArrayList<>();
    private final List<Blocker> blockers = new ArrayList<>();
    private Instant driftSince = ORIGIN;
    private int driftMillis;

    /** Creates the store for one test. It may contain topics of other tests. */
    protected abstract ServiceFixture createStore() throws Exception;

    @Override
    protected final ServiceFixture createFixture() throws Exception {
        ServiceFixture store = createStore();
        return new ServiceFixture() {
            @Override
            public SyncBackend connect() {
                JobConnection connection =
                        new JobConnection(store.connect(), () -> storeHasClock ? Optional.of(now) : Optional.empty());
                connections.add(connection);
                return connection;
            }

            @Override
            public Map<ServiceFixture.Capability, String> missing() {
                return store.missing();
            }

            @Override
            public SyncService.Builder configure(SyncService.Builder builder) {
                return store.configure(builder).timeout(CALL_TIMEOUT);
            }

            @Override
            public void advance(Duration time) {
                store.advance(time);
            }

            @Override
            public void loseEverything(String topic) {
                store.loseEverything(topic);
            }

            @Override
            public void close() {
                store.close();
            }
        };
    }

    @AfterEach
    void verifyAttempts() {
        blockers.forEach(Blocker::open);
        connections.forEach(JobConnection::heal);
        assertThat(violations).isEmpty();
    }

    static Instant at(long second) {
        return ORIGIN.plusSeconds(second);
    }

    /** Returns a calendar that is due at each multiple of the period. */
    static JobSchedule every(long seconds) {
        return JobSchedule.of("every " + seconds, time -> at((Math.floorDiv(secondOf(time), seconds) + 1) * seconds));
    }

    private static long secondOf(Instant time) {
        return time.getEpochSecond() - ORIGIN.getEpochSecond();
    }

    /**
     * Waits while the timers creep forward, so that a short back-off ends. They gain less than a second on the wall
     * clocks, because a node would take more for a jump of its clock.
     */
    void awaitWithTimers(Callable<Boolean> condition) {
        if (!now.equals(driftSince)) {
            driftSince = now;
            driftMillis = 0;
        }
        eventually()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    timers.advance(Duration.ofMillis(driftMillis++ < 900 ? 1 : 0));
                    return condition.call();
                });
    }

    /** Moves the wall clocks and the timers together. */
    void passTimeUntil(long second) {
        Duration step = Duration.ofMillis(500);
        for (Instant next = now.plus(step); !next.isAfter(at(second)); next = next.plus(step)) {
            now = next;
            timers.advance(step);
        }
    }

    /** Sets all wall clocks, and waits until the given nodes have done all that is due. */
    void moveTo(long second, Node... awaited) {
        now = at(second);
        settle(awaited);
    }

    /** A commit of one node can give work to another one, so the nodes must be idle for a round without commits. */
    void settle(Node... awaited) {
        int before;
        do {
            before = commitEvents();
            CompletableFuture<Void> idle = CompletableFuture.allOf(
                    Stream.of(awaited).map(node -> node.jobs.whenIdle()).toArray(CompletableFuture[]::new));
            awaitWithTimers(idle::isDone);
            idle.join();
        } while (awaited.length > 1 && commitEvents() != before);
    }

    private int commitEvents() {
        return connections.stream()
                .mapToInt(connection -> connection.commitsSent.get() + connection.commitsEnded.get())
                .sum();
    }

    /** Asserts the due times of all attempts so far, in the order of their starts. */
    void assertRan(long... seconds) {
        assertThat(runs)
                .extracting(JobRun::due)
                .containsExactlyElementsOf(
                        LongStream.of(seconds).mapToObj(JobTestBase::at).toList());
    }

    /** Starts a node that has scheduled {@link #JOB}. */
    Node start(JobSchedule schedule, JobOptions options) {
        return new Node().schedule(JOB, schedule, options, NO_WORK);
    }

    /** Schedules {@link #JOB} on the node, and returns at second 100, when the first attempt is blocked. */
    Blocker startBlockedRun(Node node, JobOptions options) {
        Blocker blocker = new Blocker();
        node.schedule(JOB, EVERY_100, options, blocker);
        now = at(100);
        node.lookAtClock();
        blocker.awaitRun();
        return blocker;
    }

    /** Cuts off a node and expires its leases, first on the node and then in the store. */
    void crash(Node node) {
        node.connection.cut();
        timers.advance(LEASE);
        nodes.advance(LEASE.plusSeconds(1));
    }

    /** Returns a task that records and verifies each attempt before it does the work. */
    JobTask recorded(JobTask work) {
        return run -> {
            for (JobRun other : runs) {
                boolean rivals = other.job().equals(run.job())
                        && other.shard().map(Shard::index).equals(run.shard().map(Shard::index));
                if (rivals && (other.isValid() || other.token().compareTo(run.token()) >= 0)) {
                    violations.add(run + " conflicts with " + other);
                }
            }
            runs.add(run);
            work.run(run);
        };
    }

    final class Node extends RecipeNodes.Node {

        final JobConnection connection = connections.get(connections.size() - 1);
        final SyncShards shards = SyncShards.builder(service()).owner(name()).build();
        final SyncJobs jobs;

        /** The wall clock of this node minus that of the store. */
        volatile Duration skew = Duration.ZERO;

        Node() {
            this(builder -> builder);
        }

        Node(UnaryOperator<SyncJobs.Builder> settings) {
            super(nodes);
            jobs = settings.apply(SyncJobs.builder(service())
                            .namespace(nodes.unique("jobs"))
                            .node(name())
                            .clock(() -> now.plus(skew))
                            .time(timers)
                            .scheduler(timers))
                    .build();
        }

        Node withSkew(Duration value) {
            skew = value;
            return this;
        }

        /** Schedules a job and waits until the node is idle. The timers stand still, so the first due time is exact. */
        Node schedule(String job, JobSchedule schedule, JobOptions options, JobTask work) {
            jobs.schedule(job, schedule, options, recorded(work));
            assertThat(jobs.whenIdle()).succeedsWithin(BOUND);
            return this;
        }

        /** Makes the node notice a moved wall clock, without waiting for the runs. */
        void lookAtClock() {
            var unused = jobs.whenIdle();
        }

        /** Fetches the status of the only job. */
        JobStatus status() {
            List<JobStatus> all = jobs.fetchStatus();
            assertThat(all).hasSize(1);
            return all.get(0);
        }

        /** Returns the outcomes of {@link #JOB}, oldest first. */
        List<JobOutcome> outcomes() {
            List<JobOutcome> outcomes = new ArrayList<>();
            jobs.history(JOB).forEach(record -> outcomes.add(0, record.outcome()));
            return outcomes;
        }

        @Override
        protected void closeRecipe() {
            jobs.close();
            shards.close();
        }
    }

    /** A task whose first call hangs, and ignores interrupts, until the test opens it. */
    final class Blocker implements JobTask {

        private final CompletableFuture<JobRun> blocked = new CompletableFuture<>();
        private final CountDownLatch opened = new CountDownLatch(1);
        private volatile boolean interrupted;

        Blocker() {
            blockers.add(this);
        }

        @Override
        public void run(JobRun run) {
            boolean first = blocked.complete(run);
            while (first && opened.getCount() > 0) {
                try {
                    opened.await();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        }

        JobRun awaitRun() {
            awaitWithTimers(blocked::isDone);
            return blocked.join();
        }

        void awaitInterrupt() {
            eventually()
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> interrupted);
        }

        void open() {
            opened.countDown();
        }
    }
}
