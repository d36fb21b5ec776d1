package io.distsync.boot.internal.job;

import io.distsync.boot.SyncLocked;
import io.distsync.job.JobOutcome;
import io.distsync.job.JobRecord;
import java.lang.annotation.Annotation;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;

/**
 * The lock that a job's method shares with nodes that still call it through {@code @Scheduled}.
 *
 * @param minimumHold the time for which the lock stays busy after it was acquired
 * @param outlastsTestClock whether the job follows the clock of a test, but its minimum hold follows the real time
 */
record FormerLock(Duration minimumHold, boolean outlastsTestClock) {

    /** The reason with which a run is skipped. A later run recognizes by this text that the run did not hold the lock. */
    static final String BUSY = "another node holds the lock of the method";

    static final String SCHEDULER_LOCK = "net.javacrumbs.shedlock.spring.annotation.SchedulerLock";

    private static final String ENABLE_SCHEDULER_LOCK = "net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock";

    private static final String LOCK_PROVIDER = "net.javacrumbs.shedlock.core.LockProvider";

    /** The lock can follow another clock than the history, so its minimum hold counts as a tenth longer, up to this limit. */
    private static final Duration MAX_MARGIN = Duration.ofSeconds(5);

    /** Returns the lock of the method, if it has one. Under a test clock, the locks of this library ignore the job's own hold. */
    static Optional<FormerLock> of(
            JobMethod method, JobAttributes attributes, ListableBeanFactory beans, boolean testClock) {
        MergedAnnotations annotations = method.annotations();
        Stream<String> own = annotations.stream(SyncLocked.class).map(lock -> lock.getString("atLeastFor"));
        Stream<String> shedLock = annotations.stream(SCHEDULER_LOCK)
                .map(lock -> lock.getString("lockAtLeastFor").isBlank()
                        ? defaultOfShedLock(lock, beans)
                        : lock.getString("lockAtLeastFor"));
        return Stream.concat(own, shedLock)
                .map(value -> attributes.read(
                        "the minimum hold",
                        value,
                        text -> text.isBlank() ? Duration.ZERO : DurationStyle.detectAndParse(text)))
                .max(Comparator.naturalOrder())
                .map(hold -> testClock
                        ? new FormerLock(Duration.ZERO, !hold.isZero() && usesForeignProvider(annotations, beans))
                        : new FormerLock(hold, false));
    }

    private static boolean usesForeignProvider(MergedAnnotations annotations, ListableBeanFactory beans) {
        return annotations.stream(SCHEDULER_LOCK)
                .map(lock -> ClassUtils.resolveClassName(
                        LOCK_PROVIDER, lock.getType().getClassLoader()))
                .flatMap(type -> Arrays.stream(beans.getBeanNamesForType(type)))
                .anyMatch(name -> !name.equals("syncLockProvider"));
    }

    private static String defaultOfShedLock(MergedAnnotation<?> lock, ListableBeanFactory beans) {
        Class<? extends Annotation> enable = ClassUtils.resolveClassName(
                        ENABLE_SCHEDULER_LOCK, lock.getType().getClassLoader())
                .asSubclass(Annotation.class);
        return Arrays.stream(beans.getBeanNamesForAnnotation(enable))
                .flatMap(name -> Stream.ofNullable(beans.findAnnotationOnBean(name, enable)))
                .map(found -> MergedAnnotation.from(found).getString("defaultLockAtLeastFor"))
                .findFirst()
                .orElse("");
    }

    /**
     * Returns the time until which earlier attempts of the job itself may keep the lock busy. An attempt that was abandoned may
     * keep it for any time, until a later one has acquired it.
     *
     * @param history the history of the job, newest item first
     */
    Instant heldUntil(List<JobRecord> history) {
        Instant until = Instant.MIN;
        for (JobRecord record : history) {
            JobOutcome outcome = record.outcome();
            if (outcome == JobOutcome.LOST || outcome == JobOutcome.TIMED_OUT || outcome == JobOutcome.INTERRUPTED) {
                return Instant.MAX;
            }
            if (outcome == JobOutcome.MISSED || record.detail().equals(BUSY)) {
                continue;
            }
            if (until.equals(Instant.MIN)) {
                until = record.ended().plus(minimumHold).plus(margin());
            }
            if (outcome != JobOutcome.FAILED) { // A failure can precede the acquisition.
                break;
            }
        }
        return until;
    }

    private Duration margin() {
        Duration tenth = minimumHold.dividedBy(10);
        return tenth.compareTo(MAX_MARGIN) < 0 ? tenth : MAX_MARGIN;
    }
}
