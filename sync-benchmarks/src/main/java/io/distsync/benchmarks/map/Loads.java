package io.distsync.benchmarks.map;

import io.distsync.LeaseOptions;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.backend.Selection;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.runner.Heap;
import io.distsync.benchmarks.runner.Spread;
import io.distsync.version.Version;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Measures how a replica and its alternatives load a map. The same writer runs beside each contender, so that all have the same share of the processors. */
final class Loads {

    /**
     * The figures of one contender. They are the medians of the rounds, and the ratios refer to the plain read.
     *
     * @param passes the largest number of passes in a round, or 0 if the contender never repeats a pass
     */
    record Result(
            String contender,
            int entries,
            int passes,
            double commitsPerSecond,
            double seconds,
            double speedRatio,
            double heapBytes,
            double heapRatio) {}

    private record Turn(int passes, double commitsPerSecond, double seconds, double heapBytes) {}

    private record Contender(String name, Supplier<Turn> turn, List<Turn> turns) {

        Contender(String name, Supplier<Turn> turn) {
            this(name, turn, new ArrayList<>());
        }

        double median(ToDoubleFunction<Turn> figure) {
            return Spread.of(turns.stream().map(figure::applyAsDouble).toList()).median();
        }

        double medianRatio(Contender other, ToDoubleFunction<Turn> figure) {
            return Spread.of(IntStream.range(0, turns.size())
                            .mapToObj(round -> figure.applyAsDouble(turns.get(round))
                                    / figure.applyAsDouble(other.turns.get(round)))
                            .toList())
                    .median();
        }
    }

    private static final Duration LONGEST_LOAD = Duration.ofMinutes(5);

    private final Fixture fixture;
    private final Servers servers;
    private final SyncMap<String> map;
    private int entries;

    /** A value of the last contender's copy. A closed client may keep its copy for a moment, which would distort the next heap. */
    private WeakReference<String> lastCopy = new WeakReference<>(null);

    Loads(Fixture fixture, Servers servers, SyncMap<String> map) {
        this.fixture = fixture;
        this.servers = servers;
        this.map = map;
    }

    /** Adds entries to the map and to its plain counterpart until they have this size. */
    void growTo(int size) {
        Entries.fill(map, entries, size, LeaseOptions::none);
        while (entries < size) {
            Map<String, byte[]> batch = new LinkedHashMap<>();
            for (; entries < size && batch.size() < Servers.PAGE_SIZE; entries++) {
                batch.put(Entries.key(entries), Entries.FORMAT.encode(Entries.value(entries)));
            }
            servers.storePlain(batch);
        }
    }

    /** Returns the results of distsync, of the plain read and of the peers. Every second round reverses their order. */
    List<Result> measure(int rounds) {
        Contender plain = new Contender(servers.scanName(), this::scan);
        List<Contender> contenders = new ArrayList<>(List.of(new Contender("distsync", this::replica), plain));
        servers.peers().forEach(peer -> contenders.add(new Contender(peer.name(), () -> preload(peer))));
        List<Contender> order = new ArrayList<>(contenders);
        for (int round = 0; round < rounds; round++) {
            order.forEach(each ->
                    fixture.runAndClose(() -> each.turns().add(each.turn().get())));
            Collections.reverse(order);
        }
        return contenders.stream()
                .map(each -> new Result(
                        each.name(),
                        entries,
                        each.turns().stream().mapToInt(Turn::passes).max().orElseThrow(),
                        each.median(Turn::commitsPerSecond),
                        each.median(Turn::seconds),
                        plain.medianRatio(each, Turn::seconds),
                        each.median(Turn::heapBytes),
                        each.medianRatio(plain, Turn::heapBytes)))
                .toList();
    }

    private Turn replica() {
        PassCounter backend = new PassCounter(servers.reader());
        SyncMap<String> reader = fixture.service(backend).map(Entries.LOADED);
        Turn turn = time(() -> {
            MapReplica<String> replica = fixture.own(reader.replica());
            Checks.eventually(
                    "the replica is current",
                    LONGEST_LOAD,
                    () -> replica.status().isCurrent());
        });
        MapReplica<String> shared = fixture.own(reader.replica());
        Version head = map.read(Selection.none()).head();
        Checks.eventually("the replica has the last commit", () -> !head.isNewerThan(shared.version()));
        long found = IntStream.range(0, entries)
                .filter(number -> shared.get(Entries.key(number)).isPresent())
                .count();
        Checks.requireEqual("number of entries in the replica", found, entries);
        lastCopy = new WeakReference<>(shared.get(Entries.key(0)).orElseThrow().value());
        return new Turn(backend.passes(), turn.commitsPerSecond(), turn.seconds(), turn.heapBytes());
    }

    private Turn scan() {
        Map<String, String> copy = new HashMap<>();
        Turn turn = time(() -> servers.scanPlain((key, bytes) -> copy.put(key, Entries.FORMAT.decode(bytes))));
        Checks.requireEqual("number of entries in the HashMap", copy.size(), entries);
        lastCopy = new WeakReference<>(copy.get(Entries.key(0)));
        return turn;
    }

    private Turn preload(Servers.Peer peer) {
        Servers.Copy copy = peer.connect().get();
        Turn turn = time(copy.load());
        Map<String, String> contents = copy.contents().get();
        Checks.requireEqual("number of entries in " + peer.name(), contents.size(), entries);
        lastCopy = new WeakReference<>(contents.get(Entries.key(0)));
        return turn;
    }

    /** The caller keeps the loaded copy reachable. */
    private Turn time(Runnable load) {
        Checks.eventually("the last copy is collected", () -> {
            System.gc();
            return lastCopy.refersTo(null);
        });
        long heapBefore = Heap.used();
        double seconds;
        long commits;
        try (PacedWriter writer = PacedWriter.start(map, entries)) {
            long earlier = writer.commits();
            long start = System.nanoTime();
            load.run();
            seconds = (System.nanoTime() - start) / 1e9;
            commits = writer.commits() - earlier;
        }
        return new Turn(0, commits / seconds, seconds, (double) Heap.used() - heapBefore);
    }
}
