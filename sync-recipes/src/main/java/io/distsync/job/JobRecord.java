package io.distsync.job;

import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One item in the history of a job. The start and the end follow the clock of the store, if the store has one.
 *
 * @param shard the index of the shard, or {@code null} if the job has no shards
 * @param due the due time, or the first of the {@linkplain JobOutcome#MISSED missed} due times
 * @param attempt the number of the attempt from 1, or 0 for missed due times
 * @param node the node that ran the attempt, or that noticed the missed due times
 * @param ended the end of the attempt, or the time when another node noticed its loss
 * @param finished whether the due time is finished, so that no further attempt follows
 * @param detail the exception or the reason, cut to 200 characters, or an empty text
 */
public record JobRecord(
        String job,
        @Nullable Integer shard,
        Instant due,
        boolean manual,
        int attempt,
        String node,
        Instant started,
        Instant ended,
        JobOutcome outcome,
        boolean finished,
        String detail) {

    /** Matches the class name at the start of {@link Throwable#toString()}. */
    private static final Pattern EXCEPTION_TYPE = Pattern.compile("(?:[a-z_]\\w*\\.)+[A-Z][\\w$]*(?=: |\\z)");

    private static final String MASK = "******";

    /** Returns the detail without the text that the application has written, because that text can contain data. */
    public String maskedDetail() {
        return switch (outcome) {
            case MISSED, LOST, TIMED_OUT -> detail;
            case SUCCEEDED, SKIPPED -> detail.isEmpty() ? "" : MASK;
            case FAILED, INTERRUPTED -> {
                Matcher type = EXCEPTION_TYPE.matcher(detail);
                yield type.lookingAt() ? type.group() : detail.isEmpty() ? "" : MASK;
            }
        };
    }
}
