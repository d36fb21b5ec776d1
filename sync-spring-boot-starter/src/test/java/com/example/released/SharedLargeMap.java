package com.example.released;

import static com.example.released.Transcript.await;
import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.patientBackend;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.run;

import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.SyncTopic;
import io.distsync.backend.Scope;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.boot.Previous;
import io.distsync.boot.SyncListener;
import io.distsync.version.Version;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Bean;

/** Reads a map of many small entries through two replicas, two listener methods and a lambda, which share one copy. */
@Program(releases = "0.4.0", heap = 80, retainedHeap = 45, redisMemory = 31)
public class SharedLargeMap {

    @SyncTopic("devices")
    record Device(String owner, String key) {}

    private static final int ENTRIES = 50_000;
    private static final int COMMIT = 250;
    private static final String KEY = "k".repeat(100);
    private static final String LAST = "device-" + (ENTRIES - 1);

    private final Map<String, Integer> calls = new ConcurrentHashMap<>();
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

    @Bean
    static RedisSyncBackend syncBackend() {
        return patientBackend();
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
        count("method", id, device);
    }

    @SyncListener
    void withPrevious(String id, @Nullable Device device, @Previous @Nullable Device previous) {
        count("previous", id, device);
    }

    private void count(String channel, String id, @Nullable Device device) {
        int count = calls.merge(channel, 1, Integer::sum);
        if (id.equals(LAST)) {
            print(channel, "call " + count + " has " + (device == null ? null : device.owner()));
        }
    }

    private void read() {
        devices.follow(
                Scope.entries(),
                Version.ABSENT,
                changes -> changes.forEach(change ->
                        count("lambda", change.key(), change.versioned().value())));
        await("call 50000 has owner-49999", "method", "previous", "lambda");
        devices.remove(LAST);
        await("call 50001 has null", "method", "previous", "lambda");
        replicas.forEach(replica -> print(
                "result",
                replica.size() + " "
                        + replica.get("device-7").map(device -> device.value().owner())));
    }
}
