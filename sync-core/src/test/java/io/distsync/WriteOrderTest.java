package io.distsync;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.History;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backend.support.ReferenceParts;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.internal.backend.SimulatedConnection;
import io.distsync.internal.concurrent.Futures;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Makes blocking and asynchronous writes of every kind on several nodes, whose commits are refused, lost and delayed. The log must then explain
 * each outcome, in the order of S33. A seed fixes the calls and the rates of faults, but not the interleaving of the threads.
 */
@SlowTest
class WriteOrderTest {

    private static final Topic<Long> TOPIC =
            Topic.of("order", Long.class).withRetention(TopicOptions.Retention.everything());
    private static final int CALLS_PER_THREAD = 30;
    private static final Version UNKNOWN_VERSION = new Version(1, 1, 1);

    private enum Outcome {
        APPLIED,
        CONFLICT,
        NOT_APPLIED,
        UNKNOWN
    }

    /** One write. It stores its id, and its changes carry that id as a header. */
    private final class Call {
        final long id = clock.incrementAndGet();
        final long headBefore = head();
        final int node;
        final int thread;
        final List<String> keys = new ArrayList<>();
        final Map<String, Version> checks = new HashMap<>();
        final List<Change> stored = new ArrayList<>();
        boolean hasFunction;
        volatile Map<String, Optional<Long>> seen = Map.of();
        volatile Map<String, Optional<Long>> writes = Map.of();
        long returned;
        long headAfter;
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();

        Call(int node, int thread) {
            this.node = node;
            this.thread = thread;
        }

        long first() {
            return stored.get(0).version().revision();
        }

        long last() {
            return stored.isEmpty()
                    ? 0
                    : stored.get(stored.size() - 1).version().revision();
        }
    }

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final ScheduledExecutorService network = Executors.newSingleThreadScheduledExecutor();
    private final ReferenceParts parts = new ReferenceParts();
    private final AtomicLong clock = new AtomicLong();
    private final AtomicInteger travelling = new AtomicInteger();
    private final Map<Long, Call> calls = new ConcurrentHashMap<>();
    private final Map<Thread, Call> current = new ConcurrentHashMap<>();
    private final Map<String, NavigableMap<Long, Change>> history = new HashMap<>();

    @AfterEach
    void close() {
        network.shutdownNow();
        store.close();
    }

    static LongStream seeds() {
        long first = Long.getLong("sync.test.seed", 0);
        return LongStream.range(first, first + Integer.getInteger("sync.test.order.seeds", 24));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @DisplayName("S25, S26, S33, S52: the log explains each outcome, and no write overtakes one that it must follow")
    void logExplainsEachOutcome(long seed) throws Exception {
        Random random = new Random(seed * 7_919 + 1);
        boolean isRough = seed % 3 == 0;
        double faults = new double[] {0, 0.05, 0.3}[random.nextInt(3)];
        int keys = new int[] {1, 3, 8, 40}[random.nextInt(4)];
        List<SyncService> nodes = new ArrayList<>();
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            nodes.add(SyncService.builder(faulty(new Random(random.nextLong()), faults, seed % 4 > 0))
                    .timeout(isRough ? Duration.ofMillis(10 + random.nextInt(40)) : BOUND)
                    .maxConflicts(1_000)
                    .tracing(namingCalls())
                    .build());
        }
        ExecutorService threads =
                random.nextBoolean() ? Executors.newCachedThreadPool() : FunctionStressTest.virtualThreadsIfAvailable();
        try {
            List<Future<?>> callers = new ArrayList<>();
            for (int i = 2 + random.nextInt(7); i > 0; i--) {
                int thread = i;
                Random own = new Random(random.nextLong());
                callers.add(threads.submit(() ->
                        IntStream.range(0, CALLS_PER_THREAD).forEach(n -> call(nodes, thread, own, keys, isRough))));
            }
            callers.forEach(caller -> assertThat(caller).succeedsWithin(BOUND));
            calls.values().forEach(call -> assertThat(call.outcome).succeedsWithin(BOUND));
            eventually()
                    .until(() -> nodes.stream().allMatch(node -> node.status().pendingUpdates() == 0));
            eventually().until(() -> travelling.get() == 0);
        } finally {
            threads.shutdownNow();
            nodes.forEach(SyncService::close);
            nodes.forEach(node -> node.backend().close());
        }

        readLog();
        calls.values().forEach(call -> verify(call, isRough));
    }

    // --- the calls --------------------------------------------------------------------------------------------------

    private void call(List<SyncService> nodes, int thread, Random random, int keys, boolean isRough) {
        Call call = new Call(thread % nodes.size(), thread);
        calls.put(call.id, call);
        current.put(Thread.currentThread(), call);
        boolean isAsync = random.nextInt(5) < 3;
        CompletableFuture<Boolean> passes;
        try {
            passes = write(nodes.get(call.node).map(TOPIC), call, () -> "k" + random.nextInt(keys), random, isAsync);
        } catch (RuntimeException e) {
            passes = CompletableFuture.failedFuture(e);
        }
        call.outcome = passes.handle((passed, failure) -> {
            call.headAfter = head();
            Throwable cause = failure == null ? null : Futures.unwrap(failure);
            assertThat(cause == null
                            || cause instanceof OutcomeUnknownException
                            || (isRough && cause instanceof NotAppliedException))
                    .as("failure %s", cause)
                    .isTrue();
            if (cause != null) {
                return cause instanceof OutcomeUnknownException ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
            }
            return passed ? Outcome.APPLIED : Outcome.CONFLICT;
        });
        call.returned = clock.incrementAndGet();
    }

    private CompletableFuture<Boolean> write(
            SyncMap<Long> map, Call call, Supplier<String> anyKey, Random random, boolean isAsync) {
        String key = anyKey.get();
        int kind = random.nextInt(12);
        int effect = random.nextInt(10);
        call.keys.add(key);
        call.writes = Map.of(key, kind == 0 ? Optional.empty() : Optional.of(call.id));
        if (kind == 0) {
            return (isAsync ? map.removeAsync(key) : CompletableFuture.completedFuture(map.remove(key)))
                    .thenApply(existed -> true);
        } else if (kind == 1) {
            return (isAsync ? map.putAsync(key, call.id) : CompletableFuture.completedFuture(map.put(key, call.id)))
                    .thenApply(put -> true);
        } else if (kind < 4) {
            String other = anyKey.get();
            Version expected = effect < 4 ? Version.ABSENT : versionOf(other);
            call.keys.add(other);
            call.checks.put(other, expected);
            Consumer<CommitBuilder<Long>> commit =
                    builder -> builder.expect(other, expected).put(key, call.id);
            return (isAsync ? map.commitAsync(commit) : CompletableFuture.completedFuture(map.commit(commit)))
                    .thenApply(CommitOutcome::isCommitted);
        } else if (kind < 6) {
            Version expected = effect == 0 ? UNKNOWN_VERSION : versionOf(key);
            call.checks.put(key, expected);
            return (isAsync
                            ? map.compareAndSetAsync(key, expected, call.id)
                            : CompletableFuture.completedFuture(map.compareAndSet(key, expected, call.id)))
                    .thenApply(CasResult::isCommitted);
        }
        call.hasFunction = true;
        call.keys.addAll(kind < 9 ? List.of() : List.of(anyKey.get(), anyKey.get()));
        Consumer<Map<String, Long>> function = entries -> change(entries, call, effect);
        return (isAsync
                        ? map.updateAllAsync(call.keys, function)
                        : CompletableFuture.completedFuture(map.updateAll(call.keys, function)))
                .thenApply(entries -> true);
    }

    /** Leaves, removes, creates if absent, or replaces the entries. It only reads a third one. */
    private static void change(Map<String, Long> entries, Call call, int effect) {
        Map<String, Optional<Long>> seen = new HashMap<>();
        Map<String, Optional<Long>> writes = new HashMap<>();
        for (String key : call.keys.stream().distinct().toList()) {
            seen.put(key, Optional.ofNullable(entries.get(key)));
            if (effect == 2 && entries.remove(key) != null) {
                writes.put(key, Optional.empty());
            } else if (seen.size() < 3 && (effect > 2 || (effect == 1 && !entries.containsKey(key)))) {
                entries.put(key, call.id);
                writes.put(key, Optional.of(call.id));
            }
        }
        call.seen = seen;
        call.writes = writes;
    }

    private SyncTracing namingCalls() {
        return new SyncTracing() {
            @Override
            public Span call(String topic, String operation) {
                Map<String, String> id =
                        Map.of("call", Long.toString(requireNonNull(current.get(Thread.currentThread())).id));
                return new Span() {
                    @Override
                    public Map<String, String> headers() {
                        return id;
                    }
                };
            }
        };
    }

    /** Refuses a commit, loses it, loses its reply, or delivers it after the node has given that attempt up. */
    private SyncBackend faulty(Random random, double faults, boolean honoursParts) {
        SyncBackend lossy = new ForwardingSyncBackend(store) {
            @Override
            public boolean acceptsParts() {
                return honoursParts;
            }

            @Override
            public CompletionStage<CommitResult> commit(Commit commit) {
                int fault = random.nextDouble() < faults ? random.nextInt(4) : -1;
                if (fault == 0) {
                    return CompletableFuture.failedFuture(new BackendUnavailableException("refused"));
                }
                CompletableFuture<CommitResult> reply = new CompletableFuture<>();
                if (fault != 1) {
                    travelling.incrementAndGet();
                    var unused = network.schedule(
                            () -> {
                                Function<Commit, CommitResult> whole = each -> Nodes.join(store.commit(each));
                                reply.complete(honoursParts ? parts.commit(commit, whole) : whole.apply(commit));
                                travelling.decrementAndGet();
                            },
                            random.nextInt(fault == 3 ? 15_000 : 300),
                            TimeUnit.MICROSECONDS);
                }
                return fault < 0 ? reply : CompletableFuture.failedFuture(new OutcomeUnknownException("no reply"));
            }
        };
        return new SimulatedConnection(lossy, Duration.ofNanos(1 + random.nextInt(200_000)));
    }

    private long head() {
        return store.read(TOPIC.name(), Selection.none())
                .toCompletableFuture()
                .join()
                .head()
                .revision();
    }

    private Version versionOf(String key) {
        return store.read(TOPIC.name(), Selection.keys(key)).toCompletableFuture().join().entries().stream()
                .map(Entry::version)
                .findAny()
                .orElse(Version.ABSENT);
    }

    // --- the checker ------------------------------------------------------------------------------------------------

    private void readLog() {
        History log = Nodes.join(store.history(TOPIC.name(), Version.ABSENT, 100_000));
        for (Change change : ((History.Changes) log).changes()) {
            Call call = requireNonNull(
                    calls.get(Long.valueOf(requireNonNull(change.headers().get("call")))));
            long revision = change.version().revision();
            assertThat(call.stored.isEmpty() || call.last() == revision - 1)
                    .as("call %d is applied in one piece", call.id)
                    .isTrue();
            assertThat(call.stored)
                    .as("call %d is applied once", call.id)
                    .noneMatch(own -> own.key().equals(change.key()));
            call.stored.add(change);
            history.computeIfAbsent(change.key(), key -> new TreeMap<>()).put(revision, change);
        }
    }

    private void verify(Call call, boolean isRough) {
        Outcome outcome = call.outcome.join();
        String name = "call " + call.id + " of " + call.keys + ", " + outcome + (isRough ? ", rough" : "");
        if (!call.stored.isEmpty()) {
            assertThat(outcome).as("%s is stored", name).isIn(Outcome.APPLIED, Outcome.UNKNOWN);
            assertThat(isExplainedAt(call, call.first() - 1))
                    .as("%s has seen the entries that it replaces", name)
                    .isTrue();
            assertThat(call.stored.stream().collect(Collectors.toMap(Change::key, WriteOrderTest::valueOf)))
                    .as(name)
                    .isEqualTo(call.writes);
        }
        if (outcome == Outcome.APPLIED || outcome == Outcome.CONFLICT) {
            long earliest = calls.values().stream()
                    .filter(earlier -> mustFollow(call, earlier))
                    .mapToLong(Call::last)
                    .reduce(call.headBefore, Math::max);
            long latest = call.stored.isEmpty() ? call.headAfter : call.first() - 1;
            assertThat(earliest).as("%s overtakes no earlier call", name).isLessThanOrEqualTo(latest);
            assertThat(LongStream.rangeClosed(earliest, latest))
                    .as("a moment explains %s", name)
                    .anyMatch(head -> isExplainedAt(call, head));
        }
    }

    /** A call without effect is ordered only with the writes of the keys that it has seen. */
    private static boolean mustFollow(Call call, Call earlier) {
        if (earlier.node != call.node || earlier.returned > call.id || earlier.outcome.join() != Outcome.APPLIED) {
            return false;
        }
        if (call.stored.isEmpty()) {
            Collection<String> seen = call.outcome.join() == Outcome.CONFLICT ? call.checks.keySet() : call.keys;
            return earlier.stored.stream().anyMatch(change -> seen.contains(change.key()));
        }
        return !Collections.disjoint(earlier.keys, call.keys)
                || (earlier.thread == call.thread && !earlier.hasFunction && !call.hasFunction);
    }

    /** Returns whether the state at this revision explains the outcome. */
    private boolean isExplainedAt(Call call, long head) {
        boolean passes = call.checks.entrySet().stream()
                .allMatch(check -> check.getValue()
                        .equals(entryAt(check.getKey(), head)
                                .map(Change::version)
                                .orElse(Version.ABSENT)));
        if (call.outcome.join() == Outcome.CONFLICT) {
            return !passes;
        }
        boolean needsNoChange = call.writes.entrySet().stream()
                .allMatch(write -> write.getValue().isEmpty()
                        && entryAt(write.getKey(), head).isEmpty());
        return passes
                && (needsNoChange || !call.stored.isEmpty())
                && call.seen.entrySet().stream()
                        .allMatch(seen -> seen.getValue()
                                .equals(entryAt(seen.getKey(), head).flatMap(WriteOrderTest::valueOf)));
    }

    private Optional<Change> entryAt(String key, long head) {
        return Optional.ofNullable(history.getOrDefault(key, new TreeMap<>()).floorEntry(head))
                .map(Map.Entry::getValue)
                .filter(change -> !change.isTombstone());
    }

    private static Optional<Long> valueOf(Change change) {
        return Optional.ofNullable(change.payload())
                .map(payload -> Long.valueOf(new String(payload.bytes(), StandardCharsets.US_ASCII)));
    }
}
