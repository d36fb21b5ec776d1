package io.distsync;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.error.RejectedException;
import io.distsync.internal.context.Dispatcher;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.Shedding;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.recipe.Callbacks;
import io.distsync.internal.thread.PinningPool;
import io.distsync.lock.SyncLocks;
import io.distsync.semaphore.SyncSemaphore;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.slf4j.LoggerFactory;

/**
 * Runs thousands of callers on virtual threads, if the JDK has them. Before JDK 24, a thread pins its carrier if it waits on a monitor or while it
 * holds one. On every JDK, checks that a caller would do so only for a lock that all callers take in this way; see {@link PinningPool}.
 */
@Timeout(300)
class VirtualThreadsTest {

    private static final Duration WORKLOAD_TIMEOUT = Duration.ofMinutes(2);
    private static final String CALLER = "caller";
    private static final Set<String> ALWAYS_PINNING = Set.of(
            PinningPool.class.getName(), "io.distsync.time.ThreadedScheduler", "io.distsync.backend.redis.Feeds");
    private static final int CALLERS = 5_000;
    private static final int WAITING = 1_000;
    private static final int LOCKING = 300;
    private static final int PERMITS = 3;
    private static final Topic<Counter> TOPIC =
            Topic.of("counter", Counter.class).withInitial(() -> Counter.ZERO);

    @Test
    @EnabledForJreRange(min = JRE.JAVA_21)
    void thousandsOfVirtualThreadsInLocalMode() throws Exception {
        try (LocalSyncBackend store = LocalSyncBackend.create()) {
            assertAllCallersFinish(store, virtualThreads());
        }
    }

    @ServerTest
    @Test
    @EnabledForJreRange(min = JRE.JAVA_21)
    void thousandsOfVirtualThreadsInRedisMode() throws Exception {
        try (RedisServer redis = RedisServer.start(Durability.NONE);
                SyncBackend store =
                        RedisSyncBackend.builder(RedisURI.create(redis.uri())).build()) {
            assertAllCallersFinish(store, virtualThreads());
        }
    }

    @ServerTest
    @Test
    void noCallerWouldPinItsCarrierForALongWait() throws Exception {
        Set<String> pinned = ConcurrentHashMap.newKeySet();
        AtomicLong samples = new AtomicLong();
        try (RedisServer redis = RedisServer.start(Durability.NONE);
                SyncBackend store =
                        RedisSyncBackend.builder(RedisURI.create(redis.uri())).build()) {
            Thread watching = new Thread(() -> watch(pinned, samples), "watching");
            watching.start();
            try {
                assertAllCallersFinish(
                        store, Executors.newFixedThreadPool(100, work -> new Thread(work, CALLER)), 2_000, 50, 60);
            } finally {
                watching.interrupt();
                watching.join();
            }
        }
        assertThat(samples).as("samples of waiting callers").hasPositiveValue();
        assertThat(pinned).isEmpty();
    }

    /** Before JDK 24, these callers deadlock if one of them leaves its carrier while it waits for the lock of an executor. */
    @Test
    @EnabledForJreRange(min = JRE.JAVA_21)
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void virtualThreadsListenAndLockWithoutADeadlock() throws Exception {
        int callers = 200;
        int rounds = 200;
        int topics = 20;
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SyncService service =
                        SyncService.builder(store).timeout(WORKLOAD_TIMEOUT).build();
                SyncLocks locks = SyncLocks.using(service)) {
            Callable<Void> caller = () -> {
                for (int round = 0; round < rounds; round++) {
                    try (DistributedSync<Counter> view = service.sync(TOPIC.withName("topic-" + round % topics))) {
                        view.onChange(change -> {});
                        view.update(state -> state.plus(1));
                    }
                    locks.withLock("lock-" + round, WORKLOAD_TIMEOUT, grant -> true);
                }
                return null;
            };
            for (Future<Void> each : virtualThreads().invokeAll(Collections.nCopies(callers, caller))) {
                each.get();
            }
            assertThat(service.sync(TOPIC.withName("topic-0")).get().value()).isEqualTo(callers * rounds / topics);
        }
    }

    @Test
    void callerKeepsItsCarrierInsideEachExecutor() {
        ExecutorService growing = Callbacks.growingPool("growing");
        ExecutorService limited = Callbacks.limitedPool("limited", 1);
        Dispatcher dispatcher = new Dispatcher("dispatcher-", new VirtualTime());
        try (Scheduler scheduler = Scheduler.threaded("scheduler")) {
            List<Executor> executors =
                    List.of(growing, limited, dispatcher, task -> scheduler.schedule(task, WORKLOAD_TIMEOUT));
            assertThat(executors).map(VirtualThreadsTest::countMonitorsInside).containsOnly(countHeldMonitors() + 1);
        } finally {
            growing.shutdown();
            limited.shutdown();
            dispatcher.close(WORKLOAD_TIMEOUT);
        }
    }

    /** Counts the monitors of the caller while a new executor creates its first thread. */
    private static int countMonitorsInside(Executor executor) {
        AtomicInteger monitors = new AtomicInteger(-1);
        ThreadLocal<Boolean> inherited = new InheritableThreadLocal<>() {
            @Override
            protected Boolean childValue(Boolean parent) {
                monitors.set(countHeldMonitors());
                return parent;
            }
        };
        inherited.set(true);
        executor.execute(() -> {});
        inherited.remove();
        return monitors.get();
    }

    /** The callback of a future may block. */
    @Test
    void closedDispatcherCompletesWithoutAMonitor() {
        List<Integer> heldMonitors = new ArrayList<>();
        Dispatcher dispatcher = new Dispatcher("dispatcher-", new VirtualTime());
        dispatcher.close(WORKLOAD_TIMEOUT);
        dispatcher.complete(() -> heldMonitors.add(countHeldMonitors()));
        assertThat(heldMonitors).containsExactly(countHeldMonitors());
    }

    /** A backend takes locks while it subscribes. That wait is too short for the samples. */
    @Test
    void viewSubscribesWithoutAMonitor() {
        List<Integer> heldMonitors = new ArrayList<>();
        try (SyncBackend store = observeSubscriptions(view -> heldMonitors.add(countHeldMonitors()));
                SyncService service = SyncService.builder(store).build()) {
            service.sync(TOPIC).close();
        }
        assertThat(heldMonitors).containsExactly(countHeldMonitors());
    }

    /** The application's threads leave their carriers while they wait for the lock of an appender. */
    @Test
    void viewsAndOverloadsAreLoggedWithoutAMonitor() {
        Map<Object, Integer> heldMonitors = new ConcurrentHashMap<>();
        var appender = new UnsynchronizedAppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent line) {
                heldMonitors.put(line.getKeyValuePairs().get(0).value, countHeldMonitors());
            }
        };
        Logger library = (Logger) LoggerFactory.getLogger("io.distsync");
        appender.start();
        library.addAppender(appender);
        try {
            provokeWarnings();
        } finally {
            library.detachAppender(appender);
        }
        assertThat(List.of(
                        LogEvent.STATE_LISTENER_ON_MAP,
                        LogEvent.VALUE_UNDECODABLE,
                        LogEvent.VIEW_RESET,
                        LogEvent.VIEW_REFUSED,
                        LogEvent.LOAD_SHEDDING))
                .map(event -> heldMonitors.get(event.definition().id()))
                .containsOnly(0);
    }

    private static void provokeWarnings() {
        List<ChangeListener> views = new ArrayList<>();
        try (SyncBackend store = observeSubscriptions(views::add);
                SyncService service = SyncService.using(store);
                SyncService other = SyncService.using(store);
                DistributedSync<Counter> state = service.sync(TOPIC)) {
            state.onChange(change -> {});
            service.map(TOPIC).put("entry", Counter.ZERO);
            other.map(Topic.of(TOPIC.name(), String.class)).put("entry", "no counter");
            ChangeListener view = views.get(0);
            view.onReset(Version.ABSENT, Version.ABSENT);
            synchronized (view) {
                ((FirstLoad.Owner) state).firstLoad().refuse(new RejectedException("too large"));
            }
            Shedding.on(store).record(TOPIC.name(), TimeSource.system());
        }
    }

    private static SyncBackend observeSubscriptions(Consumer<ChangeListener> observer) {
        return new ForwardingSyncBackend(LocalSyncBackend.create()) {
            @Override
            public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
                observer.accept(listener);
                return super.follow(topic, after, scope, listener);
            }
        };
    }

    private static int countHeldMonitors() {
        return HeldMonitors.classNames().size();
    }

    /** Samples the callers until the current thread is interrupted, and collects the callers that would be pinned. */
    private static void watch(Set<String> pinned, AtomicLong samples) {
        while (!Thread.currentThread().isInterrupted()) {
            for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(true, false)) {
                boolean waits = thread.getThreadState() == Thread.State.WAITING
                        || thread.getThreadState() == Thread.State.TIMED_WAITING;
                boolean isCaller = thread.getThreadName().equals(CALLER);
                if (waits && isCaller) {
                    samples.incrementAndGet();
                    if ((thread.getLockedMonitors().length > 0 && !awaitsPinningLock(thread))
                            || thread.getStackTrace()[0].getClassName().equals("java.lang.Object")
                            || thread.getStackTrace()[1].getClassName().equals("java.lang.Object")) {
                        pinned.add(thread.toString());
                    }
                }
            }
        }
    }

    private static boolean awaitsPinningLock(ThreadInfo thread) {
        return String.valueOf(thread.getLockName()).startsWith(ReentrantLock.class.getName())
                && Stream.of(thread.getLockedMonitors())
                        .anyMatch(monitor -> ALWAYS_PINNING.contains(
                                monitor.getLockedStackFrame().getClassName()));
    }

    private static void assertAllCallersFinish(SyncBackend store, ExecutorService callers) throws Exception {
        assertAllCallersFinish(store, callers, CALLERS, WAITING, LOCKING);
    }

    private static void assertAllCallersFinish(
            SyncBackend store, ExecutorService callers, int updating, int waiting, int locking) throws Exception {
        AtomicLong lastDelivered = new AtomicLong();
        try (SyncService service =
                        SyncService.builder(store).timeout(WORKLOAD_TIMEOUT).build();
                SyncLocks locks = SyncLocks.using(service);
                SyncSemaphores semaphores = SyncSemaphores.using(service);
                DistributedSync<Counter> view = service.sync(TOPIC)) {
            view.onChange(
                    Delivery.LATEST, change -> lastDelivered.set(change.value().value()));
            List<Future<?>> waits = new ArrayList<>();
            for (int i = 0; i < waiting; i++) {
                waits.add(callers.submit(() -> {
                    try (DistributedSync<Counter> own = service.sync(TOPIC.withName("gong"))) {
                        while (!own.versioned().present()) {
                            assertThat(own.changed(WORKLOAD_TIMEOUT)).isTrue();
                        }
                    }
                    return null;
                }));
            }
            List<Future<?>> work = new ArrayList<>();
            for (int i = 0; i < updating; i++) {
                work.add(callers.submit(() -> service.optimisticUpdate(TOPIC, state -> state.plus(1))));
            }
            int[] unguarded = new int[1];
            AtomicInteger inside = new AtomicInteger();
            AtomicInteger maxInside = new AtomicInteger();
            SyncSemaphore semaphore = semaphores.semaphore("slots", PERMITS);
            for (int i = 0; i < locking; i++) {
                work.add(callers.submit(() -> locks.withLock("job", WORKLOAD_TIMEOUT, grant -> ++unguarded[0])));
                work.add(callers.submit(() -> semaphore.withPermit(WORKLOAD_TIMEOUT, permit -> {
                    maxInside.accumulateAndGet(inside.incrementAndGet(), Math::max);
                    return inside.decrementAndGet();
                })));
            }
            for (Future<?> each : work) {
                each.get(WORKLOAD_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
            service.send(TOPIC.withName("gong"), Counter.of(1));
            for (Future<?> each : waits) {
                each.get(WORKLOAD_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
            assertThat(view.get().value()).isEqualTo(updating);
            assertThat(unguarded[0]).isEqualTo(locking);
            assertThat(maxInside).hasValueLessThanOrEqualTo(PERMITS);
            eventually().atMost(WORKLOAD_TIMEOUT).until(() -> lastDelivered.get() == updating);
        } finally {
            callers.shutdownNow();
            assertThat(callers.awaitTermination(WORKLOAD_TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        }
    }

    /** Uses reflection, because the tests are compiled for JDK 17. */
    private static ExecutorService virtualThreads() throws ReflectiveOperationException {
        return (ExecutorService)
                Executors.class.getMethod("newVirtualThreadPerTaskExecutor").invoke(null);
    }
}
