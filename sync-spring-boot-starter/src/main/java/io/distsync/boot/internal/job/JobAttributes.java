package io.distsync.boot.internal.job;

import io.distsync.backend.BackendInfo;
import io.distsync.boot.SyncJob;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.internal.BackendDetails;
import io.distsync.boot.internal.method.InterceptedMethod;
import io.distsync.internal.message.Text;
import io.distsync.job.JobOptions;
import io.distsync.job.JobSchedule;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringValueResolver;

/** Resolves the attributes of a {@link SyncJob} annotation. Each failure names the method and the attribute. */
public record JobAttributes(
        InterceptedMethod method, SyncJob job, StringValueResolver placeholders, Defaults defaults) {

    /** The attributes that follow live configuration. Under a new name, a job would run twice until all nodes have that name. */
    static final Set<String> LIVE = Set.of(
            "cron",
            "zone",
            "fixedRateString",
            "fixedDelayString",
            "initialDelayString",
            "maxCatchUpAge",
            "retryDelay",
            "timeLimit",
            "lease");

    private static final String DISABLED = "-";
    private static final int MAX_NAME_LENGTH = 500;

    /**
     * The settings that apply where an annotation has none.
     *
     * @param clustered whether other processes can use the same store
     */
    public record Defaults(SyncJobsProperties properties, ZoneId jvmZone, boolean clustered) {

        public static Defaults of(SyncJobsProperties properties, ActiveService active) {
            boolean single = BackendDetails.declares(active.service().status().backend(), BackendInfo.SINGLE_PROCESS);
            return new Defaults(properties, ZoneId.systemDefault(), !single);
        }
    }

    String name() {
        return read("name", job.name(), name -> {
            if (name.isBlank() || name.length() > MAX_NAME_LENGTH) {
                throw new IllegalArgumentException("it must have 1 to " + MAX_NAME_LENGTH + " characters");
            }
            return name;
        });
    }

    /** Returns the schedule, or {@code null} if the job is disabled. */
    @Nullable
    JobSchedule schedule() {
        String cron = read("cron", job.cron(), String::strip);
        String rate = either("fixedRate", job.fixedRate(), job.fixedRateString());
        String delay = either("fixedDelay", job.fixedDelay(), job.fixedDelayString());
        String initialDelay = either("initialDelay", job.initialDelay(), job.initialDelayString());
        long schedules =
                Stream.of(cron, rate, delay).filter(text -> !text.isEmpty()).count();
        if (schedules != 1) {
            throw method.invalid(
                    "has " + schedules + " schedules.",
                    "Set exactly one of cron, fixedRate and fixedDelay, or cron = SyncJob.MANUAL. Use @Scheduled for one call after each start.");
        }
        if (Stream.of(cron, rate, delay).anyMatch(DISABLED::equals)) {
            return null;
        }
        if (Stream.of(cron, rate, delay).anyMatch(SyncJob.MANUAL::equals)) {
            return JobSchedule.manual();
        }
        if (!cron.isEmpty()) {
            if (!initialDelay.isEmpty()) {
                throw method.invalid("has an initial delay and a cron expression.", "Remove the initial delay.");
            }
            return cron(cron);
        }
        JobSchedule periodic = rate.isEmpty()
                ? read("fixedDelay", delay, text -> JobSchedule.fixedDelay(duration(text)))
                : read("fixedRate", rate, text -> JobSchedule.fixedRate(duration(text)));
        return initialDelay.startsWith("-")
                ? periodic
                : with(periodic, "initialDelay", initialDelay, JobSchedule::withInitialDelay);
    }

    /** Returns the text of an attribute that has a numeric and a textual form. As in Spring, a negative number means none. */
    private String either(String attribute, long number, String text) {
        String resolved = read(attribute + "String", text, String::strip);
        if (number >= 0 && !resolved.isEmpty()) {
            throw method.invalid("has both " + attribute + " and " + attribute + "String.", "Remove one of them.");
        }
        return number < 0 ? resolved : String.valueOf(number);
    }

    private JobSchedule cron(String expression) {
        ZoneId declared = read("zone", job.zone(), String::isBlank)
                ? defaults.properties().zone()
                : read("zone", job.zone(), text -> zone(text.strip()));
        ZoneId zone = Objects.requireNonNullElse(declared, defaults.jvmZone());
        Instant now = Instant.now();
        CronSchedule cron = read("cron", expression, text -> {
            CronSchedule parsed = new CronSchedule(text, zone);
            if (parsed.next(now) == null) {
                throw new IllegalArgumentException("no date matches it; use '-' to disable a job");
            }
            return parsed;
        });

        if (declared != null || !defaults.clustered()) {
            return cron.toSchedule();
        }
        if (!cron.isSameInUtc(now)) {
            throw method.invalid(
                    "has no zone, so its due times would depend on the zone of this JVM, " + zone
                            + ". A node with another zone would run the job a second time.",
                    "Add zone = \"" + zone + "\" to the annotation, or set sync.jobs.zone=" + zone + " on all nodes.");
        }
        return new CronSchedule(expression, ZoneOffset.UTC).toSchedule();
    }

    /** Fails if {@code @Scheduled} would have other due times, because it takes its default zone from the clock of the scheduler. */
    void checkSchedulerZone(Supplier<Optional<TaskScheduler>> scheduler) {
        String expression = read("cron", job.cron(), String::strip);
        if (defaults.properties().zone() != null
                || !read("zone", job.zone(), String::isBlank)
                || !CronExpression.isValidExpression(expression)) {
            return;
        }
        scheduler
                .get()
                .map(TaskScheduler::getClock)
                .map(Clock::getZone)
                .filter(zone -> !new CronSchedule(expression, defaults.jvmZone()).isSameIn(zone, Instant.now()))
                .ifPresent(zone -> {
                    throw method.invalid(
                            "has no zone, so it would use that of the JVM, " + defaults.jvmZone()
                                    + ", but @Scheduled uses that of the scheduler's clock, " + zone + ".",
                            "Add zone = \"" + zone + "\" to the annotation, or set sync.jobs.zone=" + zone
                                    + " on all nodes.");
                });
    }

    /** Also accepts the names of {@link TimeZone}, such as {@code PST}, as {@code @Scheduled} does. */
    private static ZoneId zone(String name) {
        try {
            return ZoneId.of(name);
        } catch (DateTimeException e) {
            TimeZone legacy = TimeZone.getTimeZone(name);
            if (legacy.getID().equals("GMT")) { // TimeZone returns GMT for an unknown name.
                throw e;
            }
            return legacy.toZoneId();
        }
    }

    JobOptions options() {
        JobOptions options =
                JobOptions.defaults().withLease(defaults.properties().lease());
        options = count(options, "catchUp", job.catchUp(), JobOptions::withCatchUp);
        options = count(options, "retries", job.retries(), JobOptions::withRetries);
        options = count(options, "repeats", job.repeats(), JobOptions::withRepeats);
        options = with(options, "maxCatchUpAge", job.maxCatchUpAge(), JobOptions::withMaxCatchUpAge);
        options = with(options, "retryDelay", job.retryDelay(), JobOptions::withRetryDelay);
        options = with(options, "timeLimit", job.timeLimit(), JobOptions::withTimeLimit);
        return with(options, "lease", job.lease(), JobOptions::withLease);
    }

    /** Returns the resolved texts of the options, by which a change is detected. */
    List<String> optionTexts() {
        return Stream.of(job.maxCatchUpAge(), job.retryDelay(), job.timeLimit(), job.lease())
                .map(text -> read("an option", text, String::strip))
                .toList();
    }

    private <T> T count(T settings, String attribute, int value, BiFunction<T, Integer, T> setter) {
        return read(attribute, String.valueOf(value), text -> setter.apply(settings, value));
    }

    private <T> T with(T settings, String attribute, String value, BiFunction<T, Duration, T> setter) {
        return read(attribute, value, text -> text.isBlank() ? settings : setter.apply(settings, duration(text)));
    }

    private Duration duration(String text) {
        return DurationFormatterUtils.detectAndParse(
                text.strip(), DurationFormat.Unit.fromChronoUnit(job.timeUnit().toChronoUnit()));
    }

    /** Resolves the placeholders of an attribute, and converts the result. */
    <T> T read(String attribute, String text, Function<String, T> converter) {
        try {
            String resolved = Objects.requireNonNullElse(placeholders.resolveStringValue(text), "");
            if (resolved.contains("${")) {
                throw new IllegalArgumentException("it contains an unresolved placeholder");
            }
            return converter.apply(resolved);
        } catch (RuntimeException e) {
            throw method.invalid(
                    "has " + attribute + " = '" + Text.quote(text) + "', which is invalid: " + e.getMessage(),
                    "Correct the value of " + attribute + ".");
        }
    }
}
