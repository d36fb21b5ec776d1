package io.distsync.benchmarks;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Fork;
import org.slf4j.LoggerFactory;

/** The child JVM that measures all points of one {@link Competitor} for one round. */
final class CompetitorProcess implements AutoCloseable {

    private static final long TIMEOUT_SECONDS = 180;

    private final Peer process;

    private CompetitorProcess(Peer process) {
        this.process = process;
    }

    /** Starts the process and waits until it is ready. */
    static CompetitorProcess start(Question question, Competitor competitor, SharedServers sharedServers) {
        // Hazelcast needs these options. All contenders get them, so that conditions are equal.
        List<String> options =
                List.of(RedisHotKey.class.getAnnotation(Fork.class).jvmArgsAppend());
        return new CompetitorProcess(Peer.start(
                options,
                CompetitorProcess.class,
                question.name(),
                competitor.label(),
                sharedServers.kafka(),
                sharedServers.zooKeeper()));
    }

    /** Calls {@link Competitor.Gauge#measure} in the child process. A timeout fails the run. */
    double measure(int point, Timing timing) {
        process.begin(point + " " + timing.warmUpMillis() + " " + timing.millis());
        return Double.parseDouble(CompletableFuture.supplyAsync(process::awaitDone)
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join());
    }

    @Override
    public void close() {
        process.close();
    }

    /** Arguments: question, contender label, broker, ZooKeeper. Each input line holds a point and a {@link Timing}. */
    public static void main(String[] arguments) {
        int status = 1;
        try {
            Question question = Overview.chosen(List.of(arguments[0])).get(0);
            Competitor competitor = question.competitors().stream()
                    .filter(each -> each.label().equals(arguments[1]))
                    .findAny()
                    .orElseThrow();
            SharedServers sharedServers = new SharedServers(arguments[2], arguments[3]);
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            System.out.println(Peer.DONE);
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                String[] words = line.split(" ", 3);
                Timing timing = new Timing(Long.parseLong(words[1]), Long.parseLong(words[2]));
                System.out.println(
                        Peer.DONE + competitor.gauge().measure(sharedServers, Integer.parseInt(words[0]), timing));
            }
            status = 0;
        } catch (Exception | Error e) {
            LoggerFactory.getLogger(CompetitorProcess.class).error("The benchmark run failed", e);
        }
        System.exit(status); // a contender may have left non-daemon threads
    }
}
