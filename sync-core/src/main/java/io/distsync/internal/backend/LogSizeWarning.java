package io.distsync.internal.backend;

import io.distsync.internal.log.LogEvent;
import io.distsync.version.Limits;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once for each topic whose log will take too much memory. Thread-safe. */
public final class LogSizeWarning {

    private static final Logger log = LoggerFactory.getLogger(LogSizeWarning.class);

    private static final int MAX_TOPICS = 100;

    /**
     * The estimated growth of a log.
     *
     * @param changes the number of changes that the log has now
     * @param retained the number of changes that it will have
     */
    public record Forecast(long bytesPerChange, long changes, long retained) {

        public double presentBytes() {
            return (double) bytesPerChange * Math.min(changes, retained);
        }

        public double finalBytes() {
            return (double) bytesPerChange * retained;
        }

        /** Returns whether the log will exceed the limit and already has a quarter of it, unlike the log of a rarely written value. */
        public boolean outgrows(double limit) {
            return finalBytes() > limit && presentBytes() >= limit / 4;
        }
    }

    private final Set<String> reported = ConcurrentHashMap.newKeySet();
    private final String memory;

    /** @param memory the name of the memory that holds the logs */
    public LogSizeWarning(String memory) {
        this.memory = memory;
    }

    /** Returns whether the topic can still cause a warning. A log that retains everything has no final size. */
    public boolean appliesTo(String topic, long retained) {
        return retained != Long.MAX_VALUE && !reported.contains(topic) && reported.size() < MAX_TOPICS;
    }

    public void report(String topic, Forecast forecast, long memoryBytes) {
        if (reported.add(topic)) {
            LogEvent.TOPIC_LOG_TOO_LARGE
                    .on(log)
                    .log(
                            "The log of topic '{}' will reach about {} MB if the writes continue, because it retains {} changes of about {} bytes;"
                                    + " {} has at most {} MB for it. Lower sync.retention or Topic.withRetention (at least {}),"
                                    + " store smaller values, or add memory",
                            topic,
                            Math.round(forecast.finalBytes() / 1e6),
                            forecast.retained(),
                            forecast.bytesPerChange(),
                            memory,
                            Math.round(memoryBytes / 1e6),
                            Limits.MAX_MUTATIONS);
        }
    }
}
