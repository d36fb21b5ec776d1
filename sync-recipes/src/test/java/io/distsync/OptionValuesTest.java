package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.cache.CacheOptions;
import io.distsync.election.CandidateOptions;
import io.distsync.event.EventFilter;
import io.distsync.event.EventHandlerOptions;
import io.distsync.event.ProjectionOptions;
import io.distsync.job.JobOptions;
import io.distsync.job.JobSchedule;
import io.distsync.lock.LockOptions;
import io.distsync.registry.HealthCheckOptions;
import io.distsync.registry.RegistrationOptions;
import io.distsync.registry.balance.OutlierOptions;
import io.distsync.shard.ShardOptions;
import java.time.Duration;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that options compare by their settings, as the verification of a mock needs. */
class OptionValuesTest {

    static Stream<Function<Duration, Object>> options() {
        return Stream.of(
                LeaseOptions::ttl,
                LeaseOptions::ttlOnCreate,
                time -> LeaseOptions.lease("id", time),
                time -> LeaseOptions.lease(time.toString(), Duration.ofHours(1)),
                LockOptions.defaults()::withLease,
                LockOptions.defaults().shared()::withLease,
                CandidateOptions.defaults()::withLease,
                JobOptions.defaults()::withLease,
                JobSchedule::fixedRate,
                JobSchedule::fixedDelay,
                ProjectionOptions.defaults()::withRetryTime,
                EventHandlerOptions.fromNow()::withRetryTime,
                time -> EventFilter.ignoring(time.toString()),
                HealthCheckOptions.defaults()::withInterval,
                RegistrationOptions.defaults()::withLease,
                time -> OutlierOptions.defaults().withConsecutiveFailures(time.toSecondsPart()),
                CacheOptions.defaults()::withTimeToLive,
                ShardOptions.defaults()::withLease);
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("options")
    void equalSettingsAreEqual(Function<Duration, Object> options) {
        Object one = options.apply(Duration.ofSeconds(11));
        Object same = options.apply(Duration.ofSeconds(11));

        assertThat(one)
                .isEqualTo(same)
                .hasSameHashCodeAs(same)
                .hasToString(same.toString())
                .isNotEqualTo(options.apply(Duration.ofSeconds(12)));
        assertThat(one.toString()).contains("11");
    }

    @Test
    void differentKindsDiffer() {
        assertThat(options().map(options -> options.apply(Duration.ofSeconds(11))))
                .doesNotHaveDuplicates();
    }
}
