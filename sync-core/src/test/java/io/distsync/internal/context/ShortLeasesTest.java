package io.distsync.internal.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShortLeasesTest {

    private final VirtualTime time = new VirtualTime();
    private final ShortLeases leases = new ShortLeases(time);

    @Test
    void shortestLeaseLimitsThePatienceWhileItIsRenewed() {
        grant(LeaseRule.set("long", Duration.ofSeconds(30)));
        grant(LeaseRule.set("short", Duration.ofSeconds(3)));
        for (int second = 0; second < 60; second++) {
            time.advance(Duration.ofSeconds(1));
            leases.onRenewal();
        }
        assertThat(patience()).hasMillis(750);

        time.advance(Duration.ofSeconds(10));
        leases.onRenewal();
        assertThat(patience()).hasMillis(2_500);

        time.advance(Duration.ofSeconds(31));
        assertThat(patience()).hasSeconds(5);
    }

    @Test
    void acquisitionLimitsThePatienceFurther() {
        LeaseRule lease = LeaseRule.set("lock", Duration.ofSeconds(16));
        leases.onAcquisition(List.of(Mutation.putSequential("", Payload.ofBytes(new byte[1]), lease)));

        assertThat(patience()).hasSeconds(1);
    }

    @Test
    void timeToLiveOfAnEntryDoesNotLimitThePatience() {
        grant(LeaseRule.fixed(Duration.ofSeconds(1)));

        assertThat(patience()).hasSeconds(5);
    }

    private void grant(LeaseRule lease) {
        leases.onWrite(List.of(Mutation.put("key", Payload.ofBytes(new byte[1]), lease)));
    }

    private Duration patience() {
        return Duration.ofNanos(leases.patienceNanos());
    }
}
