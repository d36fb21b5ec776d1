package io.distsync.backend;

import io.distsync.version.Limits;
import java.time.Duration;

/**
 * The storage options of a topic.
 *
 * @param retention the changes that the log retains
 * @param logPayloads whether changes carry payloads; if not, the log is a keys-only log. All senders must use the same
 *     setting, because the setting of the latest commit applies to the whole log
 * @param idleMillis the time without a commit after which the store may drop the whole topic, or {@link Long#MAX_VALUE}
 *     for never. A topic with a subscriber, a fence or a lease is not idle. If a dropped topic is written again, its
 *     versions are newer than all earlier versions
 */
public record TopicOptions(Retention retention, boolean logPayloads, long idleMillis) {

    private static final TopicOptions DEFAULTS = new TopicOptions(Retention.changes(1_000), true, Long.MAX_VALUE);

    public TopicOptions {
        if (idleMillis < 1) {
            throw new IllegalArgumentException("idleMillis must be positive, but is " + idleMillis);
        }
    }

    /**
     * Returns the default options: the log retains 1,000 changes with their payloads, and the topic is never dropped.
     */
    public static TopicOptions defaults() {
        return DEFAULTS;
    }

    /** Returns a copy with the given retention. */
    public TopicOptions withRetention(Retention newRetention) {
        return new TopicOptions(newRetention, logPayloads, idleMillis);
    }

    /** Returns a copy that does or does not log payloads. */
    public TopicOptions withLogPayloads(boolean log) {
        return new TopicOptions(retention, log, idleMillis);
    }

    /** Returns a copy with the given idle time. */
    public TopicOptions withIdleMillis(long millis) {
        return new TopicOptions(retention, logPayloads, millis);
    }

    /** Returns whether these options need a clock, because they set a retention age or an idle time. */
    public boolean isTimed() {
        return retention.ageMillis() > 0 || idleMillis != Long.MAX_VALUE;
    }

    /**
     * The retention policy of a log. The log retains a change if it is among the last {@code changes} or younger than
     * {@code ageMillis}. The store trims only complete commits.
     *
     * @param changes the number of changes to retain, at least {@link Limits#MAX_MUTATIONS}
     * @param ageMillis the minimum time to retain a change, or 0 to retain by count only
     */
    public record Retention(long changes, long ageMillis) {

        public Retention {
            if (changes < Limits.MAX_MUTATIONS) {
                throw new IllegalArgumentException("retention must be at least " + Limits.MAX_MUTATIONS
                        + " changes (the size of the largest commit), but is " + changes);
            }
            if (ageMillis < 0) {
                throw new IllegalArgumentException("retention age must not be negative, but is " + ageMillis + " ms");
            }
        }

        /** Retains the given number of changes, at least {@value Limits#MAX_MUTATIONS}. */
        public static Retention changes(long changes) {
            return new Retention(changes, 0);
        }

        /** Retains each change for the given time, and the last {@value Limits#MAX_MUTATIONS} changes at any age. */
        public static Retention age(Duration age) {
            return new Retention(Limits.MAX_MUTATIONS, age.toMillis());
        }

        /** Retains all changes, so the log is never trimmed. */
        public static Retention everything() {
            return new Retention(Long.MAX_VALUE, 0);
        }
    }
}
