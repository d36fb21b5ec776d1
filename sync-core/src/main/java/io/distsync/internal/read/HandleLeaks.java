package io.distsync.internal.read;

import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import java.util.Collection;
import org.slf4j.Logger;

/** Recognises an application that opens a handle for each request and never closes it. */
final class HandleLeaks {

    private static final Logger log = SharedView.log;

    /** The check runs at this number of handles and after each doubling, so its cost for each handle is constant. */
    static final int FIRST_CHECK = 10_000;

    /** The limit of the handles that repeat another one. */
    private static final int MAX_DUPLICATES = FIRST_CHECK / 2;

    /** The limit of the handles on different entries. */
    private static final int MAX_HANDLES = 50_000;

    private HandleLeaks() {}

    /** Warns once for each topic. Handles with a listener or a browser do not count. */
    static void check(Collection<? extends ViewHandle<?, ?>> open, String topic, LogLimiter limiter) {
        var views = open.stream()
                .filter(handle -> !handle.hasConsumers())
                .map(handle -> handle.view)
                .toList();
        long duplicates = views.size() - views.stream().distinct().count();
        if ((duplicates > MAX_DUPLICATES || views.size() > MAX_HANDLES)
                && limiter.isFirst(LogEvent.HANDLE_LEAKED, topic)) {
            LogEvent.HANDLE_LEAKED
                    .on(log)
                    .log(
                            "Topic '{}' has {} open handles without a listener, and each takes memory until it is closed. Keep one"
                                    + " handle in a field, or close each with try-with-resources",
                            topic,
                            views.size());
        }
    }
}
