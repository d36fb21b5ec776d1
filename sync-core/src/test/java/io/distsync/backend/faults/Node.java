package io.distsync.backend.faults;

import static io.distsync.backend.faults.FaultRun.SUMS;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.MapReplica;
import io.distsync.NothingLeftBehind;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.FaultRun.Settings;
import io.distsync.backend.faults.NodeService.DirectCalls;
import io.distsync.testsupport.net.FaultProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** One node of a {@link FaultRun}: a service with its proxy and its recording listeners. */
final class Node {

    private static final long SLOW_LISTENER_DELAY_NANOS = Duration.ofMillis(1).toNanos();

    private static final Map<Release, ReleaseLoader> LOADERS = new ConcurrentHashMap<>();

    private final String name;
    private final FaultProxy proxy;
    private final NodeService service;
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong turns = new AtomicLong();
    private final Map<String, DistributedSync<Ledger>> handles = new LinkedHashMap<>();
    private final Map<String, List<StateRecorder>> recorders = new LinkedHashMap<>();
    private final MapReplica<Long> sumsReplica;
    private final SumsRecorder sumsRecorder;

    Node(
            String name,
            Release release,
            FaultProxy proxy,
            NodeBackend backend,
            Settings settings,
            NothingLeftBehind nothingLeftBehind) {
        this.name = name;
        this.proxy = proxy;
        Consumer<String> onTurn = topic -> turns.incrementAndGet();
        if (release.equals(Release.current())) {
            service = new DirectCalls(name, backend, settings, onTurn, nothingLeftBehind::watch);
        } else {
            service = LOADERS.computeIfAbsent(release, ReleaseLoader::new)
                    .create(
                            NodeService.class,
                            DirectCalls.class,
                            name,
                            backend,
                            settings,
                            onTurn,
                            UnaryOperator.identity());
            assertThat(service.classes())
                    .extracting(type -> type.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .getPath())
                    .allMatch(jar -> jar.endsWith("-" + release + ".jar"), "belongs to " + release);
        }
        FaultRun.topics().forEach(topic -> handles.put(topic, service.sync(topic)));
        sumsReplica = service.sumsReplica();
        sumsRecorder = new SumsRecorder(name + ", " + SUMS);
    }

    /** Registers the listeners. Must run before the first write, so that the listeners receive every change. */
    void registerListeners() {
        eventually().until(this::isCurrent);
        handles.forEach((topic, handle) -> {
            List<StateRecorder> listening = List.of(
                    new StateRecorder(name + ", " + topic, true, () -> {}),
                    new StateRecorder(
                            name + ", " + topic + ", slow",
                            true,
                            () -> LockSupport.parkNanos(SLOW_LISTENER_DELAY_NANOS)));
            listening.forEach(recorder -> handle.onChange(Delivery.EVERY, recorder));
            recorders.put(topic, listening);
        });
        sumsReplica.onChange(sumsRecorder);
    }

    /** Adds a listener that starts at the current state of the topic. */
    StateRecorder listen(String topic, String kind, Runnable delay) {
        StateRecorder recorder = new StateRecorder(name + ", " + topic + ", " + kind, false, delay);
        handle(topic).onChange(Delivery.EVERY, recorder);
        List<StateRecorder> more = new ArrayList<>(recorders(topic));
        more.add(recorder);
        recorders.put(topic, more);
        return recorder;
    }

    NodeService service() {
        return service;
    }

    long acknowledged() {
        return acknowledged.get();
    }

    /** Returns the number of turns that the store has granted to this node. */
    long turns() {
        return turns.get();
    }

    void countAcknowledged() {
        acknowledged.incrementAndGet();
    }

    FaultProxy proxy() {
        return proxy;
    }

    SyncBackend backend() {
        return service.backend();
    }

    DistributedSync<Ledger> handle(String topic) {
        return Objects.requireNonNull(handles.get(topic));
    }

    List<StateRecorder> recorders(String topic) {
        return Objects.requireNonNull(recorders.get(topic));
    }

    SumsRecorder sumsRecorder() {
        return sumsRecorder;
    }

    Map<String, Long> sums() {
        Map<String, Long> held = new LinkedHashMap<>();
        sumsReplica.entries().forEach((key, versioned) -> held.put(key, versioned.value()));
        return held;
    }

    boolean isCurrent() {
        return handles.values().stream().allMatch(handle -> handle.status().isCurrent())
                && sumsReplica.status().isCurrent();
    }

    /** Returns the number of resets that the listeners received, including those caused by overflow. */
    int resets() {
        return recorders.values().stream()
                        .flatMap(List::stream)
                        .mapToInt(StateRecorder::resets)
                        .sum()
                + sumsRecorder.resets();
    }

    @Override
    public String toString() {
        return name;
    }
}
