package io.distsync.boot.internal.job;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.scheduling.support.CronExpression;

@SlowTest
class CronScheduleTest {

    private static final List<String> ZONES = List.of(
            "Europe/Berlin",
            "America/New_York",
            "Australia/Lord_Howe",
            "America/Sao_Paulo",
            "America/Havana",
            "America/Nuuk",
            "America/St_Johns",
            "Antarctica/Troll",
            "Pacific/Apia",
            "Pacific/Chatham",
            "Africa/Casablanca",
            "Asia/Tehran");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 30 2 * * *    | Europe/Berlin       | 2025-03-29T12:00+01:00 | 03-30T03:00+02:00 03-31T02:30+02:00
            0 30 2 * * *    | Europe/Berlin       | 2025-10-25T12:00+02:00 | 10-26T02:30+02:00 10-27T02:30+01:00
            0 0,30 2 * * *  | Europe/Berlin       | 2025-03-29T12:00+01:00 | 03-30T03:00+02:00 03-31T02:00+02:00
            0 0 */2 * * *   | Europe/Berlin       | 2025-03-30T00:00+01:00 | 03-30T03:00+02:00 03-30T04:00+02:00
            0 30 * * * *    | Europe/Berlin       | 2025-03-30T01:00+01:00 | 03-30T01:30+01:00 03-30T03:30+02:00
            0 30 0-23 * * * | Europe/Berlin       | 2025-10-26T02:00+02:00 | 10-26T02:30+02:00 10-26T02:30+01:00
            0 0 6 1W * *    | Australia/Sydney    | 2028-03-15T12:00+11:00 | 04-03T06:00+10:00 05-01T06:00+10:00
            @hourly         | Europe/Berlin       | 2025-10-26T01:30+02:00 | 10-26T02:00+02:00 10-26T02:00+01:00
            0 */20 0-6 * * * | Europe/Berlin      | 2025-10-26T02:30+02:00 | 10-26T02:40+02:00 10-26T02:00+01:00
            0 */20 2 * * *  | Europe/Berlin       | 2025-03-29T12:00+01:00 | 03-30T03:00+02:00 03-31T02:00+02:00
            @daily          | America/Sao_Paulo   | 2017-10-14T12:00-03:00 | 10-15T01:00-02:00 10-16T00:00-02:00
            @daily          | America/Havana      | 2017-11-04T12:00-04:00 | 11-05T00:00-04:00 11-06T00:00-05:00
            0 15 2 * * *    | Australia/Lord_Howe | 2025-10-04T12:00+10:30 | 10-05T02:30+11:00 10-06T02:15+11:00
            0 45 1 * * *    | Australia/Lord_Howe | 2025-04-05T12:00+11:00 | 04-06T01:45+11:00 04-07T01:45+10:30
            """)
    void dueTimesAroundAChangeOfTheClocks(String expression, ZoneId zone, String from, String expected) {
        CronSchedule cron = new CronSchedule(expression, zone);

        Instant first = requireNonNull(cron.next(ZonedDateTime.parse(from).toInstant()));

        assertThat(Stream.of(first, requireNonNull(cron.next(first)))
                        .map(due ->
                                due.atZone(zone).toOffsetDateTime().toString().substring(5)))
                .containsExactly(expected.split(" ", -1));
    }

    /** Shows why the schedule does not pass zoned times to Spring. */
    @Test
    void springOmitsOneNightAndRepeatsAnother() {
        CronExpression cron = CronExpression.parse("0 30 2 * * *");

        assertThat(cron.next(ZonedDateTime.parse("2025-03-29T12:00+01:00[Europe/Berlin]")))
                .hasToString("2025-03-31T02:30+02:00[Europe/Berlin]");
        assertThat(cron.next(ZonedDateTime.parse("2025-10-26T02:30+02:00[Europe/Berlin]")))
                .hasToString("2025-10-26T02:30+01:00[Europe/Berlin]");
    }

    @Test
    void dueTimesDoNotDependOnTheStartingInstant() {
        RandomTrials.run(1_000, random -> {
            ZoneId zone = zone(random);
            Instant change = change(random, zone);
            String expression = String.join(
                    " ",
                    random.of("0", "0", "59", "*/20"),
                    random.of("0", "30", "15,45", "*/7", "2/5", "59"),
                    random.of("*", "0", "1", "2", "3", "23", "0-3", "*/2", "1,2"),
                    random.of(
                            "* * *",
                            "* * *",
                            "* * SUN",
                            "* * MON-FRI",
                            "L * *",
                            "LW * *",
                            "1W * *",
                            "? * 0L",
                            "? * 7#1"));
            CronSchedule cron = new CronSchedule(expression, zone);
            TreeSet<Instant> chain = new TreeSet<>();
            Instant due = change.minus(Duration.ofHours(4));
            while (due.isBefore(change.plus(Duration.ofHours(4)))) {
                Instant next = cron.next(due);
                assertThat(next).as("%s in %s after %s", expression, zone, due).isAfter(due);
                due = requireNonNull(next);
                chain.add(due);
            }

            for (int i = 0; i < 20; i++) {
                Instant from = change.plusSeconds(900L * random.between(-15, 15))
                        .plusMillis(random.of(-1, 0, 1, random.between(0, 899_999)));
                assertThat(cron.next(from))
                        .as("%s in %s after %s", expression, zone, from)
                        .isEqualTo(chain.higher(from));
            }
        });
    }

    /** The hours lie outside the changes of the clocks, where the rules differ on purpose. */
    @Test
    void generatedExpressionsHaveTheDueTimesOfSpring() {
        RandomTrials.run(400, random -> {
            ZoneId zone = ZoneId.of(random.of("UTC", "Australia/Sydney", "Europe/Berlin", "America/New_York"));
            int day = random.of(1, 2, 15, 28, 30, 31, random.between(1, 31));
            int weekday = random.between(0, 7);
            String days = random.of(
                    "* % *",
                    "*/10 % *",
                    "* % MON-FRI",
                    "L % *",
                    "L-3 % *",
                    "LW % *",
                    "1W % *",
                    day + " % *",
                    day + "W % *",
                    day + "W,L % *",
                    "13 % " + weekday,
                    "? % " + weekday + "L",
                    "? % " + weekday + "#" + random.between(1, 5));
            String expression = random.of("0 0 6 ", "59 59 23 ", "0 15,45 12 ", "0 0 8-20/6 ")
                    + days.replace("%", random.of("*", "*", "*/3", "APR,OCT"));
            CronExpression spring = CronExpression.parse(expression);
            CronSchedule cron = new CronSchedule(expression, zone);

            ZonedDateTime due = ZonedDateTime.of(random.between(2024, 2034), 1, 1, 0, 0, 0, 0, zone);
            for (int i = 0; i < 24; i++) {
                ZonedDateTime next = requireNonNull(spring.next(due));
                long seconds = Duration.between(due, next).toSeconds();
                for (long before : List.of(seconds, Math.min(seconds, 86_400), random.between(1, seconds))) {
                    Instant from = next.toInstant().minusSeconds(before);
                    assertThat(cron.next(from))
                            .as("%s in %s after %s", expression, zone, from)
                            .isEqualTo(next.toInstant());
                }
                due = next;
            }
        });
    }

    @Test
    void timeOfDayIsDueOnceForEachDate() {
        RandomTrials.run(1_000, random -> {
            ZoneId zone = zone(random);
            LocalDateTime local = LocalDateTime.ofInstant(change(random, zone), zone)
                    .plusMinutes(random.between(-120, 120))
                    .minusDays(2);
            CronSchedule cron = new CronSchedule("0 " + local.getMinute() + " " + local.getHour() + " * * *", zone);

            Instant due = local.atZone(zone).toInstant();
            for (int day = 1; day <= 4; day++) {
                ZoneOffsetTransition change = zone.getRules().getTransition(local.plusDays(day));
                Instant expected = change != null && change.isGap()
                        ? change.getInstant()
                        : local.plusDays(day).atZone(zone).toInstant();
                if (!expected.equals(due)) { // A gap of a whole day can end at the next due time.
                    assertThat(cron.next(due)).as("%s in %s", local, zone).isEqualTo(expected);
                }
                due = expected;
            }
        });
    }

    @Test
    void everyFiveMinutesKeepsItsRhythm() {
        RandomTrials.run(200, random -> {
            ZoneId zone = zone(random);
            CronSchedule cron = new CronSchedule("0 2/5 * * * *", zone);
            Instant first = requireNonNull(cron.next(change(random, zone).minus(Duration.ofHours(3))));

            assertThat(Stream.iterate(first, due -> due.plusSeconds(300)).limit(72))
                    .allSatisfy(due -> assertThat(cron.next(due)).isEqualTo(due.plusSeconds(300)));
        });
    }

    private static ZoneId zone(RandomValues random) {
        List<String> names = random.of(ZONES, List.copyOf(new TreeSet<>(ZoneId.getAvailableZoneIds())));
        return ZoneId.of(names.get(random.below(names.size())));
    }

    /** Returns a change of the zone's clocks, or any instant if there is none. */
    private static Instant change(RandomValues random, ZoneId zone) {
        Instant from = Instant.parse("2005-01-01T00:00:00Z").plus(Duration.ofDays(random.between(0, 10_000)));
        ZoneOffsetTransition change = zone.getRules().nextTransition(from);
        return change == null ? from : change.getInstant();
    }
}
