package io.distsync.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * A child process that contends for locks. The JVM uses only the C1 compiler, because several JVMs on few CPUs take too
 * long to finish C2 compilation.
 */
final class LockPeer {

    private static final List<String> OPTIONS = List.of("-Xms512m", "-Xmx512m", "-XX:TieredStopAtLevel=1");

    private LockPeer() {}

    /**
     * Starts a process and waits until it is connected. The process reads the length of each round in milliseconds and
     * replies with {@link Holds}.
     */
    static Peer start(LocksWay way, String uri, SharedCounters sharedCounters, int threads, int names) {
        return Peer.start(
                OPTIONS,
                LockPeer.class,
                way.name(),
                uri,
                sharedCounters.file().toString(),
                Integer.toString(threads),
                Integer.toString(names));
    }

    /** Arguments: way, Redis URI, counter file, number of threads, number of locks. */
    public static void main(String[] arguments) throws IOException {
        int threads = Integer.parseInt(arguments[3]);
        int names = Integer.parseInt(arguments[4]);
        SharedCounters sharedCounters = SharedCounters.open(Path.of(arguments[2]), names);
        try (NamedLocks locks = LocksWay.valueOf(arguments[0]).open(arguments[1], RedisLocks.LEASE);
                LockWorkers workers = new LockWorkers(locks, sharedCounters, threads, names)) {
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            System.out.println(Peer.DONE);
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                System.out.println(Peer.DONE + workers.run(Long.parseLong(line)));
            }
        }
    }
}
