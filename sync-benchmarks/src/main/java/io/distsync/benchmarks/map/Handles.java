package io.distsync.benchmarks.map;

import io.distsync.DistributedSync;
import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Measures the bytes that a node with entry handles receives for each change. */
final class Handles {

    private static final int WARM_UP_CHANGES = 20;
    private static final int CHANGES = 200;

    private final Fixture fixture;
    private final Servers servers;
    private final SyncMap<String> map;
    private long written;

    Handles(Fixture fixture, Servers servers, SyncMap<String> map) {
        this.fixture = fixture;
        this.servers = servers;
        this.map = map;
    }

    /** Returns the bytes per change for each of the ascending numbers of handles. */
    List<Double> measure(List<Integer> numbers) {
        Entries.fill(map, 0, numbers.get(numbers.size() - 1), LeaseOptions::none);
        List<Double> bytes = new ArrayList<>();
        numbers.forEach(number -> fixture.runAndClose(() -> bytes.add(bytesPerChange(number))));
        return bytes;
    }

    private double bytesPerChange(int number) {
        SyncMap<String> reader = fixture.service(servers.reader()).map(Entries.HANDLED);
        List<DistributedSync<String>> handles = IntStream.range(0, number)
                .mapToObj(each -> reader.sync(Entries.key(each)))
                .toList();
        handles.forEach(handle ->
                Checks.eventually("the handle is current", () -> handle.status().isCurrent()));
        change(handles, WARM_UP_CHANGES);
        long before = servers.bytesReceived();
        change(handles, CHANGES);
        return (servers.bytesReceived() - before) / (double) CHANGES;
    }

    /** Each change arrives before the next one starts, so that no reply carries several changes. */
    private void change(List<DistributedSync<String>> handles, int changes) {
        for (int i = 0; i < changes; i++) {
            int number = i * handles.size() / changes;
            String value = Entries.value(--written); // No entry has started with a negative number.
            map.put(Entries.key(number), value);
            Checks.eventually(
                    "the handle has the change",
                    () -> value.equals(handles.get(number).get()));
        }
    }
}
