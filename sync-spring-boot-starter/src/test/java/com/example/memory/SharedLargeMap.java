package com.example.memory;

import static com.example.memory.Measurement.onOtherNode;
import static com.example.memory.Measurement.run;
import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.SyncTopic;
import io.distsync.backend.Scope;
import io.distsync.boot.Previous;
import io.distsync.boot.SyncListener;
import io.distsync.version.Version;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads a map of many small entries through two replicas, two listener methods and a lambda, which share one copy. */
@Measured
public class SharedLargeMap {

    @SyncTopic("devices")
    record Device(String owner, String key) {}

    private static final int ENTRIES = 50_000;
    private static final int COMMIT = 250;
    private static final int LISTENERS = 3;
    private static final String KEY = "k".repeat(100);

    private final AtomicInteger calls = new AtomicInteger();
    private final SyncMap<Device> devices;
    private final List<MapReplica<Device>> replicas;

    SharedLargeMap(SyncMap<Device> devices) {
        this.devices = devices;
        this.replicas = List.of(devices.replica(), devices.replica());
    }

    public static void main(String[] arguments) {
        onOtherNode(SharedLargeMap::register);
        run(SharedLargeMap.class, SharedLargeMap::read);
    }

    private static void register(SyncService node) {
        for (int from = 0; from < ENTRIES; from += COMMIT) {
            IntStream ids = IntStream.range(from, from + COMMIT);
            node.map(Device.class)
                    .commit(commit -> ids.forEach(id -> commit.put("device-" + id, new Device("owner-" + id, KEY))));
        }
    }

    @SyncListener
    void plain(String id, @Nullable Device device) {
        calls.incrementAndGet();
    }

    @SyncListener
    void withPrevious(String id, @Nullable Device device, @Previous @Nullable Device previous) {
        calls.incrementAndGet();
    }

    private void read() {
        devices.follow(Scope.entries(), Version.ABSENT, changes -> calls.addAndGet(changes.size()));
        eventually().until(() -> calls.get() == LISTENERS * ENTRIES);
        devices.remove("device-0");
        eventually().until(() -> calls.get() == LISTENERS * (ENTRIES + 1));
        eventually().until(() -> replicas.stream().allMatch(replica -> replica.size() == ENTRIES - 1));
    }
}
