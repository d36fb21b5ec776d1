package io.distsync.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * The child process that updates many topics round-robin. Updates are numbered across rounds, so a topic and its
 * counter identify an update and its scheduled time.
 */
final class TopicWriter {

    /**
     * A sequence of updates.
     *
     * @param first the number of the first update
     * @param start the {@link System#nanoTime} at which the first update is due; all processes of a Linux host share
     *     this clock
     * @param pace the nanoseconds between updates, or 0 for no pause
     */
    record Round(long first, int count, long start, long pace) {

        static Round parse(String line) {
            String[] words = line.split(" ", 4);
            return new Round(
                    Long.parseLong(words[0]),
                    Integer.parseInt(words[1]),
                    Long.parseLong(words[2]),
                    Long.parseLong(words[3]));
        }

        /** Returns the scheduled time of an update. */
        long due(int index) {
            return start + index * pace;
        }

        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%d %d %d %d", first, count, start, pace);
        }
    }

    /** A paced round reaches this limit only if the server stalls. */
    private static final int MAX_IN_FLIGHT = 2_048;

    private static final int MAX_IN_FLIGHT_UNPACED = 64;
    private static final long MAX_CLOCK_OFFSET_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final SharedTopics client;
    private final int topics;
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    private TopicWriter(SharedTopics client, int topics) {
        this.client = client;
        this.topics = topics;
    }

    private void write(Round round) throws InterruptedException {
        Checks.require(
                "the processes share a clock", Math.abs(System.nanoTime() - round.start()) < MAX_CLOCK_OFFSET_NANOS);
        int limit = round.pace() == 0 ? MAX_IN_FLIGHT_UNPACED : MAX_IN_FLIGHT;
        Semaphore permits = new Semaphore(limit);
        for (int i = 0; i < round.count(); i++) {
            sleepUntil(round.due(i));
            permits.acquire();
            client.increment((int) ((round.first() + i) % topics)).whenComplete((done, problem) -> {
                if (problem != null) {
                    failure.compareAndSet(null, problem);
                }
                permits.release();
            });
        }
        permits.acquire(limit);
        Throwable problem = failure.get();
        if (problem != null) {
            throw new IllegalStateException("An update failed", problem);
        }
    }

    private static void sleepUntil(long due) {
        for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    /** Arguments: way, Redis URI, number of topics. Each input line is a {@link Round}. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        int topics = Integer.parseInt(arguments[2]);
        try (SharedTopics client =
                TopicsWay.valueOf(arguments[0]).open(new Servers(arguments[1], null, null), topics)) {
            TopicWriter writer = new TopicWriter(client, topics);
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            System.out.println(Peer.DONE);
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                writer.write(Round.parse(line));
                System.out.println(Peer.DONE);
            }
        }
    }
}
