package io.distsync.backend.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.raft.internal.disk.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReachabilityTest {

    private static final RaftMembership MEMBERS = new RaftMembership(
            Stream.of("a", "b", "c", "d", "e", "listener")
                    .map(id -> new Peer(id, id + ":7000", !id.equals("listener")))
                    .toList(),
            List.of());

    private final Reachability reachability = new Reachability("a", Duration.ofSeconds(2), 0);

    @Test
    void leaderIsReachableWhileAMajorityCallsInAnyOrder() {
        assertThat(secondsOfReports(second -> List.of(second % 2 == 0 ? "b" : "c")))
                .isEmpty();
    }

    @Test
    void minorityAndListenersDoNotSuffice() {
        assertThat(secondsOfReports(second -> List.of("b", "listener"))).containsExactly(3, 6, 9);
    }

    @Test
    void silenceCountsFromTheLastMajority() {
        assertThat(secondsOfReports(second -> second <= 5 ? List.of("b", "c") : List.of()))
                .containsExactly(8);
    }

    private List<Integer> secondsOfReports(IntFunction<List<String>> callers) {
        List<Integer> reports = new ArrayList<>();
        for (int second = 1; second <= 10; second++) {
            callers.apply(second).forEach(reachability::recordCall);
            if (reachability.pollUnreachable(MEMBERS, TimeUnit.SECONDS.toNanos(second))) {
                reports.add(second);
            }
        }
        return reports;
    }
}
