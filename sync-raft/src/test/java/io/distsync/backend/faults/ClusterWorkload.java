package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Versioned;
import io.distsync.backend.faults.LedgerChecker.LoggedChange;
import io.distsync.backend.faults.LedgerModel.Input;
import io.distsync.backend.faults.LedgerModel.Output;
import io.distsync.backend.faults.LedgerModel.Stored;
import io.distsync.backend.faults.MemberOperations.Result;
import io.distsync.backend.raft.StateHash;
import io.distsync.error.NotAppliedException;
import io.distsync.error.SyncException;
import io.distsync.testsupport.history.Operation;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes, reads and follows a new topic on every member of a {@link ProcessCluster} while a test injects faults. The
 * test's JVM records the history, so the history survives the members and has a single clock.
 */
final class ClusterWorkload implements AutoCloseable {

    /*
     * Threads. Each member has two writers, a reader and a sampler of its state. The reader has its own thread, so it
     * still reads while the writers wait for a majority. The calls start at a fixed rate. That keeps the history small,
     * and makes the writers of all members collide, so that they take turns.
     * Two more threads make the calls of assertCallsFail(), which thus need not wait for earlier calls to time out.
     */

    private static final Logger log = LoggerFactory.getLogger(ClusterWorkload.class);
    private static final int TASKS_PER_MEMBER = 6;
    private static final int CALL_PERIOD_MILLIS = 200;
    private static final int SAMPLE_PERIOD_MILLIS = 500;

    /** Releases may hash the same state differently, so only samples of the same release are comparable. */
    private record Position(Release release, long index) {}

    private final ProcessCluster cluster;
    private final String topic = "ledger-" + UUID.randomUUID();
    private final AtomicLong clock = new AtomicLong();
    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final Set<StateRecorder> recorders = ConcurrentHashMap.newKeySet();
    private final Map<Position, String> hashes = new ConcurrentHashMap<>();
    private final ScheduledExecutorService threads;
    private int clients;

    ClusterWorkload(ProcessCluster cluster) {
        this.cluster = cluster;
        threads = Executors.newScheduledThreadPool(
                TASKS_PER_MEMBER * cluster.names().size());

        for (String member : cluster.names()) {
            repeat(member, new Client(member, clients++)::write, CALL_PERIOD_MILLIS);
            repeat(member, new Client(member, clients++)::write, CALL_PERIOD_MILLIS);
            repeat(member, new Client(member, clients++)::read, CALL_PERIOD_MILLIS);
            repeat(member, () -> sample(member), SAMPLE_PERIOD_MILLIS);
        }
    }

    String topic() {
        return topic;
    }

    /** Waits until each member has acknowledged several writes that began after this call. */
    void awaitWrites(List<String> members) {
        long start = clock.get();
        members.forEach(member -> eventually(member + " acknowledges writes")
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(SyncException.class)
                .until(() ->
                        callsSince(start, member).filter(Call::isAcknowledged).count() >= 3));
    }

    /** Waits until the members have contended so much that one of them took a turn. */
    void awaitTurn() {
        eventually("the members take turns")
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(SyncException.class)
                .until(() -> cluster.names().stream()
                        .anyMatch(member -> cluster.on(member).hasHadTurn(topic)));
    }

    /** Waits for a read and a write on each member that began after this call, and asserts that all such calls fail. */
    void assertCallsFail(List<String> members) {
        long start = clock.get();
        for (String member : members) {
            for (Runnable call :
                    List.<Runnable>of(new Client(member, clients++)::write, new Client(member, clients++)::read)) {
                threads.execute(() -> runIfAlive(cluster.member(member), call));
            }
        }
        for (String member : members) {
            eventually(member + " answers a read and a write")
                    .pollInterval(Duration.ofMillis(50))
                    .ignoreExceptionsInstanceOf(SyncException.class)
                    .until(() -> callsSince(start, member)
                                    .map(call -> call.id().isEmpty())
                                    .distinct()
                                    .count()
                            == 2);
            assertThat(callsSince(start, member))
                    .allSatisfy(call -> assertThat(call.failure()).isInstanceOf(SyncException.class));
        }
    }

    /** Waits until all members work again, stops the calls, and asserts all guarantees. */
    void verify() {
        awaitWrites(cluster.names());
        close();
        eventually("all calls have ended")
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(SyncException.class)
                .until(threads::isTerminated);
        List<LoggedChange> changes = new ArrayList<>();
        eventually("the members converge")
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(SyncException.class)
                .ignoreExceptions()
                .untilAsserted(() -> changes.addAll(assertConverged()));
        new LedgerChecker(
                        List.copyOf(calls),
                        FaultImpact.NO_LOSS,
                        (guarantee, details) -> violations.add(guarantee + ": " + details))
                .check(topic, changes, List.copyOf(recorders));
        assertThat(violations).as("violated guarantees").isEmpty();
        log.info(
                "{} calls, {} writes acknowledged, {} not applied, {} unknown",
                calls.size(),
                calls.stream().filter(Call::isAcknowledged).count(),
                calls.stream()
                        .filter(call -> call.failure() instanceof NotAppliedException)
                        .count(),
                calls.stream().filter(Call::isUnknown).count());
    }

    /** Returns the topic's log, after comparing it with the log, the view and the listener of each member. */
    private List<LoggedChange> assertConverged() {
        assertThat(cluster.names().stream()
                        .map(member -> sample(member).index())
                        .distinct())
                .as("applied indexes")
                .hasSize(1);
        List<LoggedChange> changes = cluster.on(cluster.names().get(0)).log(topic);
        LoggedChange last = changes.get(changes.size() - 1);
        Versioned<Ledger> stored = new Versioned<>(Objects.requireNonNull(last.ledger()), last.version(), true);
        for (String member : cluster.names()) {
            assertThat(cluster.on(member).isCurrent(topic))
                    .as("%s is current", member)
                    .isTrue();
            assertThat(cluster.on(member).view(topic)).as("view of %s", member).isEqualTo(stored);
            assertThat(cluster.member(member).listen(topic).last())
                    .as("listener of %s", member)
                    .isEqualTo(stored);
            assertThat(cluster.on(member).log(topic)).as("log of %s", member).isEqualTo(changes);
        }
        return changes;
    }

    private StateHash sample(String member) {
        RemoteMember process = cluster.member(member);
        StateHash state = process.operations().stateHash();
        String other = hashes.putIfAbsent(new Position(process.release(), state.index()), state.hash());
        if (other != null && !other.equals(state.hash())) {
            violations.add(member + " has " + state + ", but an earlier sample at this index has " + other);
        }
        return state;
    }

    private Stream<Call> callsSince(long start, String member) {
        return calls.stream()
                .filter(call -> call.worker().equals(member) && call.operation().called() > start);
    }

    private void repeat(String member, Runnable task, int periodMillis) {
        var unused = threads.scheduleAtFixedRate(
                () -> runIfAlive(cluster.member(member), task), 0, periodMillis, TimeUnit.MILLISECONDS);
    }

    private void runIfAlive(RemoteMember member, Runnable task) {
        try {
            if (member.process().isAlive()) {
                recorders.add(member.listen(topic));
                task.run();
            }
        } catch (SyncException e) {
            log.debug("The member ended during a call outside the history", e);
        } catch (RuntimeException e) {
            violations.add("untyped failure: " + e);
        }
    }

    @Override
    public void close() {
        threads.shutdown();
    }

    /** Makes one call at a time on one member. */
    private final class Client {

        private final String member;
        private final int number;
        private Version seen = Version.ABSENT;
        private int writes;

        Client(String member, int number) {
            this.member = member;
            this.number = number;
        }

        void write() {
            writes++;
            String id = member + number + ":" + writes;
            switch ((number + writes) % 4) {
                case 0 -> call(new Input.Send(id), target -> target.send(topic, id));
                case 1 ->
                    call(new Input.CompareAndSet(seen.revision(), id), target -> target.compareAndSet(topic, seen, id));
                default -> call(new Input.Update(member, id), target -> target.update(topic, member, id));
            }
        }

        void read() {
            call(new Input.Read(), target -> target.read(topic));
        }

        private void call(Input input, Function<MemberOperations, Result> request) {
            long start = System.nanoTime();
            long called = clock.incrementAndGet();
            try {
                Result result = request.apply(cluster.on(member));
                seen = result.state().version();
                Operation<Input, Output> answered =
                        Operation.answered(number, input, output(input, result), called, clock.incrementAndGet());
                calls.add(new Call(topic, member, answered, result.written() ? seen : null, since(start), null));
            } catch (SyncException e) {
                calls.add(new Call(topic, member, Operation.unanswered(number, input, called), null, since(start), e));
            }
        }
    }

    private static Output output(Input input, Result result) {
        Versioned<Ledger> state = result.state();
        Stored stored = new Stored(state.present(), state.version().revision(), state.value());
        return input instanceof Input.CompareAndSet && !result.written() ? new LedgerModel.Rejected(stored) : stored;
    }

    private static Duration since(long startNanos) {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }
}
