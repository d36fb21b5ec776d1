package io.distsync.boot.internal.config.validation;

import io.distsync.boot.internal.config.document.Placeholders;
import io.distsync.boot.internal.method.AnnotationCheck;
import io.distsync.boot.internal.method.InterceptedMethod;
import io.distsync.boot.internal.method.SchedulerQualifiers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/** Checks Spring's {@link Scheduled} by the rules of its post-processor, which cannot validate without scheduling. */
record ScheduledCheck(ListableBeanFactory beans) implements AnnotationCheck<Scheduled> {

    static Optional<ScheduledCheck> ifEnabled(ListableBeanFactory beans) {
        return beans.containsBeanDefinition(TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME)
                ? Optional.of(new ScheduledCheck(beans))
                : Optional.empty();
    }

    @Override
    public Class<Scheduled> type() {
        return Scheduled.class;
    }

    @Override
    public void check(Candidate<Scheduled> candidate) {
        try {
            checkSchedule(candidate);
        } catch (RuntimeException e) {
            throw InterceptedMethod.of(Scheduled.class, candidate.method(), candidate.beanType())
                    .invalid("is invalid: " + e.getMessage(), "Correct the value.");
        }
    }

    private void checkSchedule(Candidate<Scheduled> candidate) {
        Scheduled scheduled = candidate.annotation();
        String cron = candidate.evaluate(scheduled.cron());
        boolean delayed = durations(candidate, scheduled.initialDelay(), scheduled.initialDelayString())
                .anyMatch(delay -> !delay.isNegative());
        List<Duration> periods = Stream.concat(
                        durations(candidate, scheduled.fixedRate(), scheduled.fixedRateString()),
                        durations(candidate, scheduled.fixedDelay(), scheduled.fixedDelayString()))
                .toList();
        if (cron.isEmpty()) {
            Assert.isTrue(periods.size() == 1 || (periods.isEmpty() && delayed), "it needs exactly one schedule");
            Assert.isTrue(periods.stream().allMatch(period -> period.toNanos() > 0), "its period must be positive");
        } else {
            Assert.isTrue(periods.isEmpty() && !delayed, "cron excludes a period and an initial delay");
            if (cron.equals(Scheduled.CRON_DISABLED)) {
                return;
            }
            CronExpression.parse(cron);
            String zone = candidate.evaluate(scheduled.zone());
            if (!zone.isBlank()) {
                StringUtils.parseTimeZoneString(zone);
            }
        }
        if (Placeholders.occurIn(scheduled.scheduler())) {
            SchedulerQualifiers.require(candidate.evaluate(scheduled.scheduler()), beans);
        }
    }

    /** Returns the values of an attribute that has a numeric and a textual form. */
    private static Stream<Duration> durations(Candidate<Scheduled> candidate, long number, String text) {
        DurationFormat.Unit unit = DurationFormat.Unit.fromChronoUnit(
                candidate.annotation().timeUnit().toChronoUnit());
        return Stream.of(number < 0 ? "" : String.valueOf(number), candidate.evaluate(text))
                .filter(StringUtils::hasLength)
                .map(value -> DurationFormatterUtils.detectAndParse(value, unit));
    }
}
