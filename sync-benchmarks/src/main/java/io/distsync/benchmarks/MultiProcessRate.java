package io.distsync.benchmarks;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Measures the combined throughput of several processes that update one state. */
final class MultiProcessRate {

    static final int THREADS = 4;

    /** Updates per thread and round: enough to amortize the start signal, yet few enough for the slowest contender. */
    private static final int UPDATES = 50;

    /** Uses only the C1 compiler, because several JVMs on few CPUs need minutes to finish C2 compilation. */
    private static final List<String> OPTIONS = List.of("-Xmx256m", "-XX:TieredStopAtLevel=1");

    private MultiProcessRate() {}

    /** Returns the updates per second, timed until the last update is published. A wrong outcome fails the run. */
    static double measure(Fixture fixture, Way way, Way observing, int nodes, Timing timing) {
        List<Peer> peers = Stream.generate(() -> fixture.start(OPTIONS, way, THREADS, UPDATES))
                .limit(nodes)
                .toList();
        SharedState observer = fixture.open(observing);
        long before = run(peers, timing.warmUpMillis());
        observer.awaitPublished(before);
        long begin = System.nanoTime();
        long updates = run(peers, timing.millis());
        observer.awaitPublished(before + updates);
        double seconds = (System.nanoTime() - begin) / 1e9;
        observer.check(before + updates);
        return updates / seconds;
    }

    /** Runs rounds for the given time and returns the number of updates. */
    private static long run(List<Peer> peers, long millis) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        long updates = 0;
        do {
            peers.forEach(Peer::begin);
            peers.forEach(Peer::awaitDone);
            updates += (long) peers.size() * THREADS * UPDATES;
        } while (System.nanoTime() - end < 0);
        return updates;
    }
}
