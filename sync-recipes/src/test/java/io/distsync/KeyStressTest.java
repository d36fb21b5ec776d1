package io.distsync;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.ScriptedBackend.Fault;
import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.codec.Codec;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.backend.SimulatedConnection;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Mixes the writes of two nodes to a few keys with slow and failing functions, removals, expiries, lock holders, timeouts, interrupts, a lost
 * connection and {@code close()}. Each write stores its number, so the changes of the store are the model for its outcome. The seed decides the
 * calls of each thread, but not their interleaving.
 */
@SlowTest
@Timeout(120)
class KeyStressTest {

    private static final int CALLERS = 16;
    private static final int CALLS = 2_500;
    private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f");
    private static final String LOCKED = "locked";
    private static final Topic<Stamp> TOPIC = Topic.of("stamps", Stamp.class);

    /** @param replaced the write that the function has seen, 0 for an absent entry, or -1 without a function */
    record Stamp(long write, long replaced, int thread) {}

    private enum Outcome {
        APPLIED,
        NOT_APPLIED,
        UNKNOWN
    }

    private record Call(List<String> keys, CompletableFuture<Outcome> outcome) {}

    private static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final AtomicLong writes = new AtomicLong();
    private final Map<Long, Call> calls = new ConcurrentHashMap<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final Queue<Change> changes = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final AtomicInteger holderRuns = new AtomicInteger();

    /** The writes that holders have removed. */
    private final Set<Long> removedByHolders = ConcurrentHashMap.newKeySet();

    static LongStream seeds() {
        long first = Long.getLong("sync.test.seed", 0);
        return LongStream.range(first, first + Long.getLong("sync.test.functions.seeds", 4));
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @DisplayName("S33, S50, L22: no write is lost, repeated or reordered, no caller hangs, and no key stays reserved")
    void mixedCalls(long seed) throws Exception {
        Random random = new Random(seed);
        ScriptedBackend flaky = new ScriptedBackend(recorded(), 1 << 20);
        Duration delay = Duration.ofNanos(seed % 2 * 200_000);
        ExecutorService platform = Executors.newCachedThreadPool();
        ExecutorService virtual = FunctionStressTest.virtualThreadsIfAvailable();
        try (SyncBackend first = new SimulatedConnection(flaky, delay);
                SyncBackend second = new SimulatedConnection(new ScriptedBackend(recorded(), 1 << 20), delay);
                SyncService hasty = SyncService.builder(first)
                        .timeout(Duration.ofMillis(20 + random.nextInt(40)))
                        .build();
                SyncService patient = SyncService.builder(second)
                        .timeout(BOUND.multipliedBy(2))
                        .shutdownGrace(Duration.ZERO)
                        .build();
                SyncLocks hastyLocks = SyncLocks.using(hasty);
                SyncLocks patientLocks = SyncLocks.using(patient)) {
            List<Future<?>> callers = new ArrayList<>();
            for (int i = 0; i < CALLERS; i++) {
                Caller caller = i % 2 == 0
                        ? new Caller(i, hasty.map(TOPIC), hastyLocks, new Random(random.nextLong()), CALLS)
                        : new Caller(
                                i, patient.map(TOPIC), patientLocks, new Random(random.nextLong()), Long.MAX_VALUE);
                callers.add((i % 4 < 2 ? platform : virtual).submit(caller::run));
            }
            for (int third = 1; third <= 2; third++) {
                int goal = CALLS * third / 3;
                eventually().until(() -> writes.get() > goal);
                flaky.next(Fault.replyLost(), Fault.requestLost());
                flaky.cut();
                eventually().until(() -> writes.get() > goal + 50);
                flaky.heal();
            }

            IntStream.range(0, CALLERS / 2)
                    .forEach(i -> assertThat(callers.get(2 * i)).succeedsWithin(BOUND));
            eventually("no key stays reserved").until(() -> hasty.status().pendingUpdates() == 0);
            closeNow(patient);
            callers.forEach(caller -> assertThat(caller).succeedsWithin(BOUND));
            calls.values().forEach(call -> assertThat(call.outcome).succeedsWithin(BOUND));
        } finally {
            platform.shutdownNow();
            virtual.shutdownNow();
        }

        assertThat(violations).isEmpty();
        assertThat(holderRuns).hasPositiveValue();
        compareWithTheStore();
    }

    private static void closeNow(SyncService node) {
        node.close();
    }

    /** Records the changes of each commit. The store expires entries by itself. */
    private SyncBackend recorded() {
        return new ForwardingSyncBackend(store) {
            @Override
            public CompletionStage<CommitResult> commit(Commit commit) {
                return super.commit(commit).whenComplete((result, failure) -> {
                    if (result instanceof CommitResult.Committed committed
                            && commit.topic().equals(TOPIC.name())) {
                        committed.outcomes().stream().filter(Objects::nonNull).forEach(changes::add);
                    }
                });
            }
        };
    }

    private void compareWithTheStore() {
        PayloadFormat<Stamp> format = Codec.json().format(Stamp.class);
        Map<Version, Long> writeAt = new HashMap<>();
        Map<Long, List<String>> storedKeys = new HashMap<>();
        Map<String, Long> lastOfThread = new HashMap<>();
        for (Change change : new TreeMap<>(changes.stream()
                        .collect(Collectors.toMap(Change::version, same -> same, (one, repeated) -> one)))
                .values()) {
            if (!change.isTombstone()) {
                Stamp stamp =
                        format.decode(Objects.requireNonNull(change.payload()).bytes());
                writeAt.put(change.version(), stamp.write);
                storedKeys
                        .computeIfAbsent(stamp.write, absent -> new ArrayList<>())
                        .add(change.key());
                assertThat(stamp.replaced)
                        .as("the input of write %d", stamp.write)
                        .isIn(-1L, writeAt.getOrDefault(change.previous(), 0L));
                if (Objects.requireNonNull(calls.get(stamp.write)).outcome.join() == Outcome.APPLIED) {
                    assertThat(stamp.write)
                            .as("the order of one thread on one key")
                            .isGreaterThanOrEqualTo(lastOfThread.getOrDefault(stamp.thread + change.key(), 0L));
                    lastOfThread.put(stamp.thread + change.key(), stamp.write);
                }
            }
        }
        calls.forEach((write, call) -> {
            List<String> stored = storedKeys.getOrDefault(write, List.of());
            Outcome outcome = call.outcome.join();
            boolean isApplied = outcome == Outcome.APPLIED || (outcome == Outcome.UNKNOWN && !stored.isEmpty());
            assertThat(stored).as("write %d, %s", write, outcome).isEqualTo(isApplied ? call.keys : List.of());
        });
        assertThat(storedKeys).hasSizeGreaterThan(CALLS / 10);
    }

    private final class Caller {

        private final int id;
        private final SyncMap<Stamp> map;
        private final SyncLocks locks;
        private final Random random;
        private final long lastWrite;
        private volatile boolean isClosed;

        Caller(int id, SyncMap<Stamp> map, SyncLocks locks, Random random, long lastWrite) {
            this.id = id;
            this.map = map;
            this.locks = locks;
            this.random = random;
            this.lastWrite = lastWrite;
        }

        void run() {
            threads.add(Thread.currentThread());
            while (!isClosed && writes.get() < lastWrite) {
                try {
                    callOnce();
                } catch (RuntimeException e) {
                    var unused = outcomeOf(e);
                }
                Thread.interrupted();
                if (random.nextInt(50) == 0) {
                    threads.get(random.nextInt(threads.size())).interrupt();
                }
            }
        }

        private void callOnce() {
            long write = writes.incrementAndGet();
            int index = random.nextInt(KEYS.size());
            String key = random.nextInt(12) == 0 ? LOCKED : KEYS.get(index);
            List<String> pair = List.of(key, KEYS.get((index + 1 + random.nextInt(2)) % KEYS.size()));
            Stamp blind = new Stamp(write, -1, id);
            UnaryOperator<Optional<Stamp>> function = newFunction(write);
            Consumer<Map<String, Stamp>> both = entries -> pair.forEach(each -> entries.put(
                    each, function.apply(Optional.ofNullable(entries.get(each))).orElseThrow()));
            switch (random.nextInt(16)) {
                case 0 -> block(write, List.of(key), () -> map.put(key, blind, LeaseOptions.ttl(Duration.ofMillis(3))));
                case 1 -> map.remove(key);
                case 2 -> block(write, pair, () -> map.commit(commit -> pair.forEach(each -> commit.put(each, blind))));
                case 3 -> start(write, List.of(key), map.computeAsync(key, function));
                case 4 -> start(write, pair, map.updateAllAsync(pair, both));
                case 5, 6, 7 -> block(write, pair, () -> map.updateAll(pair, both));
                case 8 -> locks.tryLock("lock", Duration.ofMillis(20)).ifPresent(this::removeAsHolder);
                default -> block(write, List.of(key), () -> map.compute(key, function));
            }
        }

        private UnaryOperator<Optional<Stamp>> newFunction(long write) {
            boolean isSlow = random.nextInt(60) == 0;
            boolean fails = random.nextInt(30) == 0;
            return before -> {
                if (isSlow) {
                    LockSupport.parkNanos(Duration.ofMillis(4).toNanos());
                }
                if (fails) {
                    throw new Refusal();
                }
                return Optional.of(new Stamp(write, before.map(Stamp::write).orElse(0L), id));
            };
        }

        /** Others write the key without the lock, but no run may see what an earlier holder has removed. */
        private void removeAsHolder(LockGrant grant) {
            try (grant) {
                AtomicLong removed = new AtomicLong();
                map.compute(LOCKED, before -> {
                    holderRuns.incrementAndGet();
                    removed.set(before.map(Stamp::write).orElse(0L));
                    if (before.isPresent() && removedByHolders.contains(removed.get()) && grant.isValid()) {
                        violations.add("a holder has seen the removed write " + removed);
                    }
                    return Optional.empty();
                });
                if (grant.isValid()) {
                    removedByHolders.add(removed.get());
                }
            }
        }

        private void block(long write, List<String> keys, Supplier<?> call) {
            CompletableFuture<?> result;
            try {
                result = CompletableFuture.completedFuture(call.get());
            } catch (RuntimeException e) {
                result = CompletableFuture.failedFuture(e);
            }
            start(write, keys, result);
        }

        private void start(long write, List<String> keys, CompletableFuture<?> result) {
            calls.put(
                    write,
                    new Call(
                            keys,
                            result.handle((value, failure) -> failure == null ? Outcome.APPLIED : outcomeOf(failure))));
        }

        private Outcome outcomeOf(Throwable failure) {
            if (failure instanceof ServiceClosedException) {
                isClosed = true;
            }
            if (!(failure instanceof NotAppliedException
                    || failure instanceof OutcomeUnknownException
                    || failure instanceof Refusal)) {
                violations.add("unexpected " + failure);
            }
            return failure instanceof OutcomeUnknownException ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
        }
    }
}
