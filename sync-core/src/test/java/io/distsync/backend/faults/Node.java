package io.distsync.backend.faults;

import static io.distsync.backend.faults.FaultRun.LEDGER;
import static io.distsync.backend.faults.FaultRun.MIXED;
import static io.distsync.backend.faults.FaultRun.SUMS;
import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.MapReplica;
import io.distsync.NothingLeftBehind;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.FaultRun.Settings;
import io.distsync.testsupport.net.FaultProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** One node of a {@link FaultRun}: a service with its proxy and its recording listeners. */
final class Node {

    private static final long SLOW_LISTENER_DELAY_NANOS = Duration.ofMillis(1).toNanos();

    private final String name;
    private final FaultProxy proxy;
    private final SyncBackend backend;
    private final SyncService service;
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong turns = new AtomicLong();
    private final Map<String, Topic<Ledger>> topics = new LinkedHashMap<>();
    private final Map<String, DistributedSync<Ledger>> handles = new LinkedHashMap<>();
    private final Map<String, List<StateRecorder>> recorders = new LinkedHashMap<>();
    private final SyncMap<Long> sums;
    private final MapReplica<Long> sumsReplica;
    private final SumsRecorder sumsRecorder;

    Node(String name, FaultProxy proxy, SyncBackend backend, Settings settings, NothingLeftBehind nothingLeftBehind) {
        this.name = name;
        this.proxy = proxy;
        this.backend = backend;
        service = SyncService.builder(
                        nothingLeftBehind.watch(ObservedTurns.of(backend, topic -> turns.incrementAndGet())))
                .name(name)
                .timeout(settings.timeout())
                .defaultRetention(settings.retention())
                .listenerBuffer(settings.listenerBuffer())
                .build();
        topics.put(LEDGER, Topic.of(LEDGER, Ledger.class).withInitial(() -> Ledger.EMPTY));
        MIXED.forEach(topic -> topics.put(topic, Topic.of(topic, Ledger.class).withInitial(() -> Ledger.EMPTY)));
        topics.forEach((topic, type) -> handles.put(topic, service.sync(type)));
        sums = service.map(Topic.of(SUMS, Long.class));
        sumsReplica = sums.replica();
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

    SyncService service() {
        return service;
    }

    Topic<Ledger> topic(String topic) {
        return Objects.requireNonNull(topics.get(topic));
    }

    SyncMap<Long> sumsMap() {
        return sums;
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
        return backend;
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
