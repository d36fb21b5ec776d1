package io.distsync.soak;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import org.slf4j.LoggerFactory;

/**
 * Runs the soak test: {@code --mode redis --minutes 20}. Exits with status 1 after a violation or
 * a leak. See sync-benchmarks/README.md for the JVM options, the workload and the checks.
 */
public final class Soak {

    private static final String USAGE =
            "--mode redis|kafka|raft|postgresql [--minutes 20] [--to sync-benchmarks/target/soak] [--seed number]";

    private Soak() {}

    public static void main(String[] arguments) throws InterruptedException, IOException {
        // The threads of a client would keep the JVM alive after a failed start.
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            LoggerFactory.getLogger(Soak.class).error("The soak test could not run", failure);
            System.exit(2);
        });
        Plan.Mode mode = Plan.Mode.REDIS;
        Duration length = Duration.ofMinutes(20);
        Path to = Path.of("sync-benchmarks", "target", "soak");
        long seed = System.nanoTime();
        Iterator<String> words = List.of(arguments).iterator();
        while (words.hasNext()) {
            String option = words.next();
            if (!words.hasNext()) {
                throw new IllegalArgumentException(USAGE);
            }
            String value = words.next();
            switch (option) {
                case "--mode" -> mode = mode(value);
                case "--minutes" -> length = Duration.ofMillis((long) (60_000 * Double.parseDouble(value)));
                case "--to" -> to = Path.of(value);
                case "--seed" -> seed = Long.parseLong(value);
                default -> throw new IllegalArgumentException(USAGE);
            }
        }
        Plan plan = Plan.of(mode, length, seed);
        System.out.println("seed " + seed);
        Outcome outcome = Run.of(length.compareTo(Duration.ofMinutes(2)) < 0 ? plan.accelerated() : plan);
        Report report = new Report(outcome);
        report.write(to);
        System.out.println(report.markdown());
        outcome.violations().forEach(System.out::println);
        System.exit(outcome.passed() ? 0 : 1);
    }

    private static Plan.Mode mode(String value) {
        return Arrays.stream(Plan.Mode.values())
                .filter(mode -> mode.argument().equals(value.toLowerCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(USAGE));
    }
}
