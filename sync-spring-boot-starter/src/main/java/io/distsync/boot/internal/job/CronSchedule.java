package io.distsync.boot.internal.job;

import io.distsync.job.JobSchedule;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.support.CronExpression;

/** The due times of a cron expression in a time zone. */
final class CronSchedule {

    /*
     * Idea. With zoned times, CronExpression omits a daily 02:30 in spring and yields it twice in autumn. It therefore sees only
     * local times here, and this class maps them to instants, one period of constant offset after the other.
     *
     * The rule follows Vixie cron. The local times in a gap are due once, at the transition, and those in an overlap are due the
     * first time. A frequent expression describes a rhythm instead of a time of day, so it continues through an overlap, and needs
     * nothing made up if it continues after a gap.
     */

    private static final int MINUTE = 1;
    private static final int HOUR = 2;
    private static final int DAY_OF_MONTH = 3;
    private static final int HOURS_PER_DAY = 24;
    private static final int MAX_DAYS_PER_MONTH = 31;

    private final String text;
    private final List<String> fields;
    private final CronExpression cron;
    private final ZoneId zone;
    private final boolean frequent;

    /** @throws IllegalArgumentException if the expression is invalid */
    CronSchedule(String expression, ZoneId zone) {
        this.cron = CronExpression.parse(expression);
        this.text = expression.strip().replaceAll(" +", " ");
        this.fields = List.of((text.equalsIgnoreCase("@hourly") ? "0 0 * * * *" : text).split(" ", -1));
        this.zone = zone.normalized();
        this.frequent = fields.size() > HOUR
                && (fields.get(MINUTE).contains("*") || fields.get(MINUTE).contains("/") || matchesEveryHour());
    }

    private boolean matchesEveryHour() {
        CronExpression hours = CronExpression.parse("0 0 " + fields.get(HOUR) + " * * *");
        LocalDateTime midnight = LocalDateTime.of(2000, 1, 1, 0, 0);
        return Stream.iterate(midnight, time -> time.plusHours(1))
                .limit(HOURS_PER_DAY)
                .allMatch(time -> time.equals(hours.next(time.minusNanos(1))));
    }

    JobSchedule toSchedule() {
        return JobSchedule.of("cron " + text + " in " + (zone.equals(ZoneOffset.UTC) ? "UTC" : zone), this::next);
    }

    /** Returns whether the due times are those of UTC, as for an expression that restricts only seconds and minutes. */
    boolean isSameInUtc(Instant from) {
        if (zone.equals(ZoneOffset.UTC)) {
            return true;
        }
        CronSchedule utc = new CronSchedule(text, ZoneOffset.UTC);
        return fields.size() > HOUR
                && fields.stream().skip(HOUR).allMatch(field -> field.equals("*") || field.equals("?"))
                && Stream.iterate(from, time -> time.plusSeconds(60))
                        .limit(60)
                        .allMatch(time -> Objects.equals(next(time), utc.next(time)));
    }

    /** Returns whether another zone gives the same due times, judging by the next one in each week of a year. */
    boolean isSameIn(ZoneId other, Instant from) {
        CronSchedule elsewhere = new CronSchedule(text, other);
        return zone.equals(elsewhere.zone)
                || Stream.iterate(from, time -> time.plus(Duration.ofHours(7 * HOURS_PER_DAY + 1)))
                        .limit(52)
                        .allMatch(time -> Objects.equals(next(time), elsewhere.next(time)));
    }

    /** Returns the first due time after an instant, or {@code null} if there is none. */
    @Nullable
    Instant next(Instant after) {
        ZoneRules rules = zone.getRules();
        ZoneOffset offset = rules.getOffset(after);
        LocalDateTime from = LocalDateTime.ofInstant(after, offset);
        ZoneOffsetTransition previous = rules.previousTransition(after.plusNanos(1));
        if (previous != null && from.isBefore(resumeAfter(previous))) {
            from = resumeAfter(previous);
        }
        ZoneOffsetTransition transition = rules.nextTransition(after);
        LocalDateTime due = nextLocal(from);
        while (due != null && transition != null && !due.isBefore(transition.getDateTimeBefore())) {
            boolean inGap = due.isBefore(transition.getDateTimeAfter());
            due = nextLocal(resumeAfter(transition));
            if (inGap && !continuesRhythm(due, transition)) {
                return transition.getInstant();
            }
            offset = transition.getOffsetAfter();
            transition = rules.nextTransition(transition.getInstant());
        }
        return due == null ? null : due.toInstant(offset);
    }

    /**
     * Spring's nearest weekday depends on the start of the search: from Sunday the 2nd, {@code 1W} skips Monday the 3rd. Such a
     * search therefore always starts with the month.
     */
    private @Nullable LocalDateTime nextLocal(LocalDateTime after) {
        if (fields.size() <= DAY_OF_MONTH || !fields.get(DAY_OF_MONTH).contains("W")) {
            return cron.next(after);
        }
        LocalDate date = after.toLocalDate();
        LocalDateTime due = cron.next(date.withDayOfMonth(1).atStartOfDay().minusNanos(1));
        for (int day = 0; day < MAX_DAYS_PER_MONTH && due != null && !due.isAfter(after); day++) {
            due = cron.next(due.toLocalDate().equals(date) ? after : due.with(LocalTime.MAX));
        }
        return due;
    }

    /** Returns the local time after which due times count once the transition has happened. */
    private LocalDateTime resumeAfter(ZoneOffsetTransition transition) {
        return (transition.isOverlap() && !frequent ? transition.getDateTimeBefore() : transition.getDateTimeAfter())
                .minusNanos(1);
    }

    private boolean continuesRhythm(@Nullable LocalDateTime due, ZoneOffsetTransition gap) {
        return frequent && due != null && due.isBefore(gap.getDateTimeAfter().plusHours(1));
    }
}
