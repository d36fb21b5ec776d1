package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.FeedStatus;
import io.distsync.NothingLeftBehind;
import io.distsync.SyncService;
import io.distsync.backend.Change.Cause;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.Processes.Report;
import io.distsync.backend.faults.Servers.Mode;
import io.distsync.counter.SyncCounters;
import io.distsync.error.SyncException;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.ServiceSnapshot;
import io.distsync.registry.ServiceView;
import io.distsync.registry.SyncRegistry;
import io.distsync.registry.balance.Balancer;
import io.distsync.registry.balance.JobCounts;
import io.distsync.registry.balance.LoadBalancer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Real processes register as instances of a service and run jobs on each other, while the test process watches the
 * registry. The scenarios pause, kill, terminate and replace processes, and restart Redis with and without its data.
 *
 * <p>{@code -Dsync.test.registry.faults} sets the number of faults in {@link #manyFaults}. Kafka mode uses half as
 * many, but at least two.
 *
 * <p>The class exceeds 400 lines because every scenario, fault and assertion updates or reads one model of the expected
 * instances and jobs.
 */
@ServerTest
@FullBuildTest
class RegistryProcessTest {

    private static final Logger log = LoggerFactory.getLogger(RegistryProcessTest.class);

    private static final Duration LEASE = InstanceProcess.LEASE;

    /** Several JVMs that start together on a busy machine can need more than a minute before they connect. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    /** The delay that a busy machine may add to a guaranteed time limit. */
    private static final Duration TOLERANCE = Duration.ofSeconds(3);

    private static final int FAULTS = Integer.getInteger("sync.test.registry.faults", 2);

    private enum Fault {
        CRASH,
        RESTART,
        PAUSE,
        REPLACE,
        DATA_LOSS,
        TERMINATE
    }

    /** The number of reports and snapshots received up to some moment. */
    private record Checkpoint(int reports, int snapshots) {}

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final Processes processes = new Processes();

    /** The pids of the processes that the registry should list, by instance id. */
    private final Map<String, Long> alive = new TreeMap<>();

    private final Map<String, String> jobs = new TreeMap<>();

    /** The instance id of every running process, by pid. Includes replaced processes, whose jobs still count. */
    private final Map<Long, String> running = new TreeMap<>();

    private final List<ServiceSnapshot> snapshots = new CopyOnWriteArrayList<>();
    private Store servers;
    private SyncBackend backend;
    private SyncService service;
    private SyncRegistry registry;
    private SyncCounters counters;
    private ServiceView view;
    private JobCounts counts;

    private void start(Store.Kind mode, Durability durability) {
        servers = mode.start(durability);
        backend = nothingLeftBehind.watch(servers.open());
        service = SyncService.using(backend);
        registry = SyncRegistry.using(service);
        counters = InstanceProcess.counters(service);
        counts = JobCounts.shared(counters.leased(InstanceProcess.SERVICE));
        view = registry.instances(InstanceProcess.SERVICE);
        assertThat(view.whenCurrent()).succeedsWithin(BOUND);
        view.onChange((before, now) -> snapshots.add(now));
    }

    @AfterEach
    void stop() {
        processes.close();
        counters.close();
        registry.close();
        service.close();
        backend.close();
        servers.close();
    }

    // --- scenarios ---------------------------------------------------------------------------------------------------

    @ParameterizedTest
    @EnumSource(Mode.class)
    @DisplayName("R1: a killed process is removed when its lease expires, and the others stay listed")
    void killed(Store.Kind mode) {
        start(mode, Durability.ALWAYS);
        register("a", "b");
        long begin = System.nanoTime();
        kill("a");
        Duration removalTime = Duration.ofNanos(System.nanoTime() - begin);
        log.info(
                "Instance removed {} ms after the kill, with a lease of {} ms",
                removalTime.toMillis(),
                LEASE.toMillis());
        assertThat(removalTime)
                .isLessThan(LEASE.plus(Servers.SWEEP.multipliedBy(2)).plus(TOLERANCE));
        assertThat(changes("a")).containsExactly(Cause.WRITE, Cause.EXPIRED);
        assertThat(changes("b")).containsExactly(Cause.WRITE);
        awaitAllViewsComplete();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @DisplayName("R1: a process that shuts down gracefully is removed immediately")
    void terminated(Store.Kind mode) {
        start(mode, Durability.ALWAYS);
        register("a", "b");
        terminate("a");
        assertThat(changes("a")).as("deleted before the lease expired").containsExactly(Cause.WRITE, Cause.DELETE);
        assertThat(changes("b")).containsExactly(Cause.WRITE);
        awaitAllViewsComplete();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @DisplayName("R2: a replaced process does not register again, even if it was paused during the replacement")
    void replaced(Store.Kind mode) {
        start(mode, Durability.ALWAYS);
        register("one");
        long first = replace("one");
        processes.terminate(first);
        eventually().until(() -> !processes.isAlive(first));
        assertThat(changes("one")).containsExactly(Cause.WRITE, Cause.WRITE);

        long second = pause("one");
        register("one");
        processes.resume(second);
        awaitStatus(second, "REPLACED");
        awaitRenewals();
        assertThat(changes("one")).containsExactly(Cause.WRITE, Cause.WRITE, Cause.EXPIRED, Cause.WRITE);
        awaitListed();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @DisplayName("R3: a process that is paused beyond its lease is removed, and registers again when it resumes")
    void pausedBeyondLease(Store.Kind mode) {
        start(mode, Durability.ALWAYS);
        register("a", "b");
        resume("a", pause("a"));
        awaitRenewals();
        assertThat(changes("a")).containsExactly(Cause.WRITE, Cause.EXPIRED, Cause.WRITE);
        assertThat(changes("b")).containsExactly(Cause.WRITE);
        awaitAllViewsComplete();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @DisplayName("R5: after Redis restarts empty, all processes register again and no view drops them meanwhile")
    void restartedEmpty(Store.Kind mode) {
        start(mode, Durability.NONE);
        register("a", "b", "c", "dead");
        awaitAllViewsComplete();
        processes.kill(forget("dead"));
        Checkpoint checkpoint = checkpoint();
        servers.kill();
        servers.start();
        awaitListed();
        awaitAllViewsComplete();
        assertNoInstanceDropped(checkpoint);
        assertThat(changes("dead")).as("changes that survived the restart").isEmpty();
        alive.values().forEach(pid -> awaitStatus(pid, "REGISTERED"));
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @DisplayName("R9: during a Redis outage longer than the lease, a view keeps its instances and reports stale")
    void longOutage(Store.Kind mode) {
        start(mode, Durability.ALWAYS);
        register("a", "b");
        awaitAllViewsComplete();
        Checkpoint checkpoint = checkpoint();
        ServiceSnapshot list = view.snapshot();
        long begin = System.nanoTime();
        servers.kill();
        eventually().until(() -> view.status() instanceof FeedStatus.Stale);
        awaitSince(begin, LEASE.multipliedBy(2));
        assertThat(view.status()).isInstanceOf(FeedStatus.Stale.class);
        assertThat(view.snapshot()).isSameAs(list);
        servers.start();
        awaitListed();
        assertNoInstanceDropped(checkpoint);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @DisplayName("R35: the jobs of a killed or paused process stop counting, and other jobs still count")
    void jobsOfFailedProcesses(Store.Kind mode) {
        start(mode, Durability.ALWAYS);
        jobs.put("caller", "busy,busy,busy");
        jobs.put("other", "idle");
        register("busy", "idle", "other", "caller");
        Balancer balancer = Balancer.of(
                () -> view.matching(each -> !jobs.containsKey(each.id())), LoadBalancer.leastConnections(counts));
        assertThat(Objects.requireNonNull(balancer.choose()).id()).isEqualTo("idle");
        kill("caller");
        assertThat(counts.of(InstanceProcess.instance("busy")).getAsInt()).isZero();
        assertThat(counts.of(InstanceProcess.instance("idle")).getAsInt()).isEqualTo(1);
        assertThat(Objects.requireNonNull(balancer.choose()).id()).isEqualTo("busy");
        long paused = pause("other");
        assertThat(counts.total()).isZero();
        resume("other", paused);
        assertThat(counts.total()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @DisplayName("R5: after process and store faults, all live processes are listed with correct job counts")
    void manyFaults(Store.Kind mode) {
        start(mode, Durability.ALWAYS);
        jobs.putAll(Map.of("a", "b,c", "b", "c,c,c", "c", "a"));
        register("a", "b", "c");
        Map<Fault, Integer> injected = new EnumMap<>(Fault.class);
        Fault[] kinds = Fault.values();
        int faults = mode == Mode.REDIS ? FAULTS : Math.max(2, FAULTS / 2);
        for (int i = 0; i < faults; i++) {
            inject(kinds[i % kinds.length], List.of("a", "b", "c").get(i / kinds.length % 3));
            injected.merge(kinds[i % kinds.length], 1, Integer::sum);
        }
        awaitAllViewsComplete();
        log.info(
                "Injected {}; received {} snapshots and {} reports",
                injected,
                snapshots.size(),
                processes.reports().size());
    }

    private void inject(Fault fault, String id) {
        awaitAllViewsComplete(); // a new process may still be about to report an outdated view
        Checkpoint checkpoint = checkpoint();
        switch (fault) {
            case CRASH -> {
                kill(id);
                register(id);
            }
            case PAUSE -> resume(id, pause(id));
            case TERMINATE -> {
                terminate(id);
                register(id);
            }
            case REPLACE -> {
                long before = replace(id);
                processes.kill(before);
                running.remove(before);
                awaitListed();
            }
            case RESTART -> {
                servers.kill();
                servers.start();
                awaitListed();
                assertNoInstanceDropped(checkpoint);
            }
            case DATA_LOSS -> {
                var unused = ((Servers) servers).redis().call("FLUSHALL");
                servers.kill();
                servers.start();
                awaitListed();
                assertNoInstanceDropped(checkpoint);
            }
        }
    }

    // --- process control ---------------------------------------------------------------------------------------------

    /** Starts processes with these ids, and waits until they are listed. */
    private void register(String... ids) {
        for (String id : ids) {
            long pid = processes.launch(InstanceProcess.class, servers.arguments(id, jobs.getOrDefault(id, "")));
            alive.put(id, pid);
            running.put(pid, id);
        }
        for (String id : ids) {
            Report unused = processes.await(Objects.requireNonNull(alive.get(id)), id, START_TIMEOUT);
        }
        awaitListed();
    }

    /**
     * Starts a second process with the id, waits until the first reports its replacement, and returns the first pid.
     */
    private long replace(String id) {
        long before = Objects.requireNonNull(alive.get(id));
        register(id);
        awaitStatus(before, "REPLACED");
        return before;
    }

    private void kill(String id) {
        processes.kill(forget(id));
        awaitListed();
    }

    private void terminate(String id) {
        processes.terminate(forget(id));
        awaitListed();
    }

    /** Pauses a process, waits until it is no longer listed, and returns its pid. */
    private long pause(String id) {
        long pid = forget(id);
        processes.pause(pid);
        awaitListed();
        return pid;
    }

    private void resume(String id, long pid) {
        processes.resume(pid);
        alive.put(id, pid);
        running.put(pid, id);
        awaitListed();
        awaitStatus(pid, "REGISTERED");
    }

    private long forget(String id) {
        long pid = Objects.requireNonNull(alive.remove(id));
        running.remove(pid);
        return pid;
    }

    // --- observations ------------------------------------------------------------------------------------------------

    private static void awaitSince(long begin, Duration time) {
        eventually().until(() -> System.nanoTime() - begin > time.toNanos());
    }

    /** Waits for one lease period, during which every registration must be renewed. */
    private static void awaitRenewals() {
        awaitSince(System.nanoTime(), LEASE);
    }

    /**
     * Waits until the view and the store list exactly the live processes, and the job counts match the running ones.
     */
    private void awaitListed() {
        eventually().ignoreExceptionsInstanceOf(SyncException.class).untilAsserted(() -> {
            assertThat(view.all().stream()
                            .collect(Collectors.toMap(
                                    ServiceInstance::id,
                                    each -> Long.valueOf(Objects.requireNonNull(
                                            each.metadata().get(InstanceProcess.PID))))))
                    .isEqualTo(alive);
            assertThat(view.status().isCurrent()).isTrue();
            assertThat(observedJobs()).isEqualTo(expectedJobs());
            assertThat(registry.fetch(InstanceProcess.SERVICE).all()).isEqualTo(view.all());
        });
    }

    private Map<String, Integer> observedJobs() {
        return targets()
                .distinct()
                .collect(Collectors.toMap(
                        id -> id, id -> counts.of(InstanceProcess.instance(id)).getAsInt()));
    }

    private Map<String, Integer> expectedJobs() {
        Map<String, Integer> all = targets().distinct().collect(Collectors.toMap(id -> id, id -> 0));
        running.values().stream()
                .flatMap(id -> InstanceProcess.jobs(jobs.getOrDefault(id, "")).stream())
                .forEach(id -> all.merge(id, 1, Integer::sum));
        return all;
    }

    private Stream<String> targets() {
        return jobs.values().stream().flatMap(each -> InstanceProcess.jobs(each).stream());
    }

    private void awaitAllViewsComplete() {
        String all = String.join(",", alive.keySet());
        eventually()
                .untilAsserted(() -> assertThat(alive.values())
                        .allSatisfy(pid -> assertThat(lastDetail(pid, "SEES")).isEqualTo(all)));
    }

    private void awaitStatus(long pid, String status) {
        eventually().untilAsserted(() -> assertThat(lastDetail(pid, "STATUS")).isEqualTo(status));
    }

    /** Returns the detail of a process's latest report of the event. */
    private String lastDetail(long pid, String event) {
        return processes
                .reports(event)
                .filter(line -> line.pid() == pid)
                .map(Report::detail)
                .reduce("nothing yet", (first, second) -> second);
    }

    private Checkpoint checkpoint() {
        return new Checkpoint(processes.reports().size(), snapshots.size());
    }

    /** Asserts that no view, in this or any child process, has dropped a live instance since the checkpoint. */
    private void assertNoInstanceDropped(Checkpoint before) {
        assertThat(processes.reports().stream()
                        .skip(before.reports())
                        .filter(line -> line.event().equals("SEES")))
                .allSatisfy(line -> assertThat(line.detail().split(",")).containsAll(alive.keySet()));
        assertThat(snapshots.stream().skip(before.snapshots()))
                .allSatisfy(list ->
                        assertThat(list.all()).extracting(ServiceInstance::id).containsAll(alive.keySet()));
    }

    /** Returns the causes of the logged changes of an instance's entry. */
    private List<Cause> changes(String id) {
        try (SyncBackend store = servers.openDirect()) {
            return StoreReader.changes(store, "registry:" + InstanceProcess.SERVICE).stream()
                    .filter(change -> change.key().equals(id))
                    .map(change -> change.cause())
                    .toList();
        }
    }
}
