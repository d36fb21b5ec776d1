package io.distsync.internal.log;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits a recurring log line to one occurrence, or to one in each interval. The owner of a limiter, such as a cache or a
 * service, is the scope of the limit. Thread-safe.
 *
 * <p>The <i>kind</i> of a line comes from a fixed set, and is usually its event. The <i>subject</i> may be dynamic, like the
 * name of a topic. Each kind admits {@value #MAX_SUBJECTS} subjects, which bounds both the memory and the log.
 */
public final class LogLimiter {

    /* Threads. The monitor of a kind's map guards its changes. Hot paths call isFirst, so it refuses a line without a lock. */

    static final int MAX_SUBJECTS = 100;

    private final Map<Object, Map<Object, Long>> loggedAtNanos = new ConcurrentHashMap<>();

    /** Returns true for the first call with this kind. */
    public boolean isFirst(Object kind) {
        return isFirst(kind, kind);
    }

    /** Returns true for the first call with this kind and subject. */
    public boolean isFirst(Object kind, Object subject) {
        Map<Object, Long> subjects = subjectsOf(kind);
        return !subjects.containsKey(subject) && subjects.size() < MAX_SUBJECTS && add(subjects, subject, 0);
    }

    /** Returns true once in each interval for this kind. */
    public boolean isDue(Object kind, long nowNanos, Duration interval) {
        return isDue(kind, kind, nowNanos, interval);
    }

    /** Returns true once in each interval for this kind and subject. After its interval, a subject makes room for another. */
    public boolean isDue(Object kind, Object subject, long nowNanos, Duration interval) {
        Map<Object, Long> subjects = subjectsOf(kind);
        synchronized (subjects) {
            subjects.values().removeIf(loggedAt -> nowNanos - loggedAt >= interval.toNanos());
            return add(subjects, subject, nowNanos);
        }
    }

    private Map<Object, Long> subjectsOf(Object kind) {
        Map<Object, Long> known = loggedAtNanos.get(kind);
        return known != null ? known : loggedAtNanos.computeIfAbsent(kind, same -> new ConcurrentHashMap<>());
    }

    private static boolean add(Map<Object, Long> subjects, Object subject, long nowNanos) {
        synchronized (subjects) {
            return subjects.size() < MAX_SUBJECTS && subjects.putIfAbsent(subject, nowNanos) == null;
        }
    }
}
