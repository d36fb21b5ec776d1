package io.distsync.boot.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncJob;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.internal.method.InterceptedMethod;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;

@SlowTest
class InvalidJobTest {

    @AutoClose
    private final JobApplications applications = new JobApplications();

    static class Configured {

        @SyncJob(
                name = "${name:job}",
                cron = "${cron:}",
                zone = "${zone:}",
                fixedRateString = "${rate:}",
                initialDelayString = "${initial:}",
                timeLimit = "${limit:}",
                lease = "${lease:}")
        void run() {}
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cron=0 0 * * *           | zone=             | must consist of 6 fields
            cron=0 0 0 30 2 *        | zone=             | no date matches it
            cron=@daily              | zone=Europe/Bonn  | Unknown time-zone ID: Europe/Bonn
            cron=@daily              | zone=GMT+25       | has zone
            cron=@daily              | rate=1s           | has 2 schedules
            cron=                    | initial=1s        | has 0 schedules
            cron=@daily              | initial=1s        | has an initial delay and a cron expression
            rate=0                   | zone=             | fixed rate must be from
            rate=1s                  | limit=soon        | has timeLimit
            rate=1s                  | lease=1ms         | has lease
            rate=1s                  | name=             | has name
            rate=1s                  | name=${missing}   | has name
            """)
    void invalidAttributeNamesTheMethod(String first, String second, String problem) {
        assertThatThrownBy(() -> applications.start(Configured.class, first, second))
                .isInstanceOf(SyncConfigurationException.class)
                .hasMessageContainingAll("Configured.run()", problem);
    }

    static class Parameter {
        @SyncJob(name = "job", fixedRate = 1)
        void run(Instant due) {}
    }

    static class Proxied {

        @SyncLocked(name = "lock")
        void locked() {}
    }

    static class Final extends Proxied {

        @SyncJob(name = "job", fixedRate = 1)
        final void run() {}
    }

    static class Repeated {

        @SyncJob(name = "job", fixedRate = 1)
        @SyncJob(name = "job", fixedRate = 2)
        void run() {}
    }

    static class AlsoScheduled {
        @SyncJob(name = "job", fixedRate = 1)
        @Scheduled(fixedRate = 1)
        void run() {}
    }

    static class Leader {
        @SyncJob(name = "job", fixedRate = 1)
        @LeaderOnly("leader")
        void run() {}
    }

    @Async
    static class Asynchronous {
        @SyncJob(name = "job", fixedRate = 1)
        void run() {}
    }

    static class Duplicate {
        @SyncJob(name = "job", fixedRate = 1)
        void run() {}

        @SyncJob(name = "job", fixedRate = 2)
        void again() {}
    }

    static class BothForms {
        @SyncJob(name = "job", fixedRate = 1, fixedRateString = "2")
        void run() {}
    }

    @ParameterizedTest
    @CsvSource({
        "Parameter, has parameters",
        "Final, cannot be intercepted",
        "Repeated, has the name",
        "AlsoScheduled, also has @Scheduled",
        "Leader, also has @LeaderOnly",
        "Asynchronous, is @Async",
        "Duplicate, Duplicate.again()",
        "BothForms, has both fixedRate and fixedRateString"
    })
    void invalidMethodIsNamed(String type, String problem) throws Exception {
        Class<?> bean = Class.forName(InvalidJobTest.class.getName() + "$" + type);

        assertThatThrownBy(() -> applications.start(bean))
                .hasStackTraceContaining(type + ".run(")
                .hasStackTraceContaining(problem);
    }

    @ParameterizedTest
    @CsvSource({"EST, 05:00", "PST, 08:00", "IST, 18:30", "GMT+5:30, 18:30", "UTC+2, 22:00"})
    void zoneMayHaveAnyNameThatScheduledAccepts(String zone, String midnightInUtc) {
        var jobs = JobApplications.jobs(applications.start(Configured.class, "cron=@daily", "zone=" + zone));
        jobs.whenIdle().join();

        assertThat(jobs.status().get(0).nextDue()).isEqualTo("2030-01-01T" + midnightInUtc + ":00Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"namespace=a b", "concurrency=0", "lease=1ms", "stop-timeout=30s", "max-clock-skew=0s"})
    void invalidPropertyIsNamed(String property) {
        assertThatThrownBy(() -> applications.start(Configured.class, "rate=1s", "sync.jobs." + property))
                .rootCause()
                .isInstanceOf(InvalidSyncPropertyException.class)
                .hasMessageStartingWith("sync.jobs." + property.substring(0, property.indexOf('=')));
    }

    @ParameterizedTest
    @CsvSource({
        "0 0 2 * * *,    Etc/UTC,        ,           true,  cron 0 0 2 * * * in UTC",
        "0 0 2 * * *,    Europe/Berlin,  ,           false, cron 0 0 2 * * * in Europe/Berlin",
        "0 0 2 * * *,    Europe/Berlin,  Asia/Tokyo, true,  cron 0 0 2 * * * in Asia/Tokyo",
        "0 */5 * * * *,  Asia/Kathmandu, ,           true,  cron 0 */5 * * * * in UTC",
        "@hourly,        Europe/Berlin,  ,           true,  cron @hourly in UTC",
        "0 0 2 * * *,    Europe/London,  ,           true,",
        "0 0 * * * MON,  Europe/Berlin,  ,           true,",
        "@hourly,        Asia/Kolkata,   ,           true,"
    })
    void dueTimesInAClusterNeverDependOnTheZoneOfTheJvm(
            String cron, ZoneId jvm, @Nullable ZoneId property, boolean clustered, @Nullable String schedule)
            throws Exception {
        var method = Configured.class.getDeclaredMethod("run");
        var properties = new SyncJobsProperties(true, null, property, 1, Duration.ofDays(1), null, Duration.ofDays(1));
        JobAttributes attributes = new JobAttributes(
                InterceptedMethod.of(SyncJob.class, method, Configured.class),
                method.getAnnotation(SyncJob.class),
                new MockEnvironment().withProperty("cron", cron)::resolvePlaceholders,
                new JobAttributes.Defaults(properties, jvm, clustered));

        if (schedule == null) {
            assertThatThrownBy(attributes::schedule).hasMessageContainingAll("Configured.run()", "has no zone");
        } else {
            assertThat(attributes.schedule()).hasToString(schedule);
        }
    }
}
