package io.distsync.job;

import static io.distsync.simulation.ClusterFault.YEAR_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.job.JobClock.Reading;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobClockTest {

    private final VirtualTime time = new VirtualTime();
    private long nodeSkew;
    private long storeSkew;
    private final JobClock clock =
            new JobClock(() -> Instant.ofEpochMilli(time.epochMillis() + nodeSkew), time, Duration.ofMinutes(1));

    private void compare() {
        compare(() -> {}, () -> {});
    }

    private void compare(Runnable duringRequest, Runnable duringReply) {
        Reading sent = clock.read();
        duringRequest.run();
        Instant store = time.instant().plusMillis(storeSkew);
        duringReply.run();
        clock.compare(sent, Optional.of(store), clock.read());
    }

    @Test
    void stampIsTimeOfStoreWithinRoundTripAndNowIsEarlierClock() {
        RandomTrials.run(300, random -> {
            nodeSkew = random.between(-50_000, 50_000);
            Duration request = Duration.ofMillis(random.below(2_000));
            Duration reply = Duration.ofMillis(random.below(2_000));

            compare(() -> time.advance(request), () -> time.advance(reply));

            assertThat(clock.isConfirmed()).isTrue();
            assertThat(clock.stamp() - time.epochMillis()).isBetween(-reply.toMillis(), request.toMillis());
            assertThat(clock.now()).isEqualTo(Math.min(clock.stamp(), time.epochMillis() + nodeSkew));
        });
    }

    @Test
    void slowReplyIsNoSkew() {
        compare(() -> {}, () -> time.advance(Duration.ofMinutes(5)));

        assertThat(clock.isConfirmed()).isTrue();
        assertThat(clock.stamp()).isEqualTo(time.epochMillis());
    }

    @ParameterizedTest
    @ValueSource(longs = {60_001, -60_001, YEAR_MILLIS})
    void skewBeyondLimitIsRefusedUntilItEnds(long skew) {
        nodeSkew = skew;
        compare();
        assertThat(clock.isConfirmed()).isFalse();
        assertThat(clock.problem()).contains(skew > 0 ? "ahead of" : "behind", "the limit is 1 min");
        assertThat(clock.stamp()).isEqualTo(time.epochMillis());

        nodeSkew = Long.signum(skew) * 60_000L;
        compare();
        assertThat(clock.isConfirmed()).isTrue();
        assertThat(clock.problem()).isNull();
    }

    @Test
    void comparisonExpiresAfterOneMinute() {
        compare();

        time.advance(Duration.ofMinutes(1));

        assertThat(clock.isConfirmed()).isFalse();
        assertThat(clock.isSteady()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR_MILLIS, -YEAR_MILLIS})
    void jumpNeedsComparisonAndDoesNotMoveStamp(long jump) {
        compare();

        nodeSkew = jump;
        time.advance(Duration.ofSeconds(3));

        assertThat(clock.isSteady()).isFalse();
        assertThat(clock.stamp()).isEqualTo(time.epochMillis());
        assertThat(clock.now()).isLessThanOrEqualTo(time.epochMillis());
    }

    @Test
    void jumpDuringComparisonConfirmsNothing() {
        compare(() -> nodeSkew = YEAR_MILLIS, () -> {});

        assertThat(clock.isConfirmed()).isFalse();
    }

    @Test
    void jumpOfStoreDoesNotMoveStamp() {
        compare();

        storeSkew = YEAR_MILLIS;
        compare();

        assertThat(clock.isConfirmed()).isFalse();
        assertThat(clock.stamp()).isEqualTo(time.epochMillis());
    }

    @Test
    void wallClockDecidesIfStoreHasNoClock() {
        clock.compare(clock.read(), Optional.empty(), clock.read());
        assertThat(clock.isConfirmed()).isTrue();

        nodeSkew = YEAR_MILLIS;

        assertThat(clock.now()).isEqualTo(clock.stamp()).isEqualTo(time.epochMillis() + YEAR_MILLIS);
    }
}
