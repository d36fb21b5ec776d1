package io.distsync.boot.internal;

import io.distsync.internal.concurrent.ShutdownDeadline;
import java.time.Duration;
import java.util.List;
import java.util.function.BinaryOperator;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Divides the time of a shutdown.
 *
 * @param untilInterrupt the time after which running jobs are interrupted at the latest
 */
public record ShutdownTimes(Duration untilInterrupt) {

    private static final Duration AFTER_INTERRUPT = Duration.ofSeconds(1);
    private static final List<String> WORK_TIMEOUTS = List.of(
            "spring.lifecycle.timeout-per-shutdown-phase",
            "sync.shutdown-grace",
            "sync.jobs.stop-timeout",
            "sync.shards.stop-timeout");

    /** Divides the total time, and extends it for each longer timeout that the application has set. */
    public static ShutdownTimes of(Duration total, Environment environment) {
        Binder binder = Binder.get(environment);
        return new ShutdownTimes(WORK_TIMEOUTS.stream()
                .map(name -> binder.bind(name, Duration.class).orElseGet(() -> Duration.ZERO))
                .reduce(
                        total.minus(ShutdownDeadline.RESERVE).minus(AFTER_INTERRUPT),
                        BinaryOperator.maxBy(Duration::compareTo)));
    }

    /** Returns the time after which nothing waits for the application's work. */
    public Duration forWork() {
        return untilInterrupt.plus(AFTER_INTERRUPT);
    }

    /** Shortens a timeout that would interrupt work too late. */
    public Duration limit(Duration stopTimeout) {
        return stopTimeout.compareTo(untilInterrupt) < 0 ? stopTimeout : untilInterrupt;
    }
}
