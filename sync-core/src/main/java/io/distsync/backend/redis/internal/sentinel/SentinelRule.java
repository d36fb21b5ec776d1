package io.distsync.backend.redis.internal.sentinel;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.distsync.backend.redis.internal.sentinel.SentinelReport.Address;
import io.distsync.backend.redis.internal.sentinel.SentinelReport.Phase;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides from the reports of the sentinels which server a node may use (ADR 0035). All methods are pure functions. */
final class SentinelRule {

    sealed interface Verdict {}

    /** The node uses this server. */
    record Primary(Address address, long epoch) implements Verdict {}

    /**
     * Most sentinels name another server with an older epoch, so they are outdated or were set up again. The node stays
     * on its primary, unless that server says that it is one.
     */
    record Claim(Primary claimed) implements Verdict {}

    /** The node uses no server, because the primary is in doubt. */
    record Wait(String reason) implements Verdict {}

    /** The node uses no server, because no sentinel has reported one. */
    record NoReport() implements Verdict {}

    private SentinelRule() {}

    /**
     * Returns the verdict. As among the sentinels themselves, the highest epoch wins. A failover ends when a sentinel
     * that is not running it reports the result, or when it is aborted.
     *
     * @param known the number of sentinels that the node knows, including those without a report
     * @param connected the primary to which the node is connected. The node stays there if the sentinels are silent or
     *     know less than it does.
     */
    static Verdict decide(List<SentinelReport> reports, long known, @Nullable Primary connected) {
        List<SentinelReport> stable = reports.stream()
                .filter(report -> report.phase() == Phase.STABLE)
                .toList();
        long epoch = stable.stream().mapToLong(SentinelReport::epoch).max().orElse(-1);
        if (reports.stream().anyMatch(report -> replacesPrimaryOf(epoch, report))) {
            return new Wait("a failover is in progress");
        }
        List<Address> named = mostNamed(stable, epoch);
        if (connected != null && epoch < connected.epoch() && !named.contains(connected.address())) {
            return named.size() == 1 && hasMajority(named.get(0), stable, known)
                    ? new Claim(new Primary(named.get(0), epoch))
                    : connected;
        }
        return switch (named.size()) {
            case 0 -> new NoReport();
            case 1 -> new Primary(named.get(0), epoch);
            default ->
                new Wait("the sentinels name different primaries: "
                        + named.stream().map(Address::toString).sorted().toList());
        };
    }

    private static boolean hasMajority(Address address, List<SentinelReport> reports, long known) {
        long votes = reports.stream()
                .filter(report -> report.primary().equals(address))
                .count();
        return isMajority(votes, reports, known);
    }

    /** A sentinel that is cut off from the others still counts them, although the node may have forgotten them. */
    static boolean isMajority(long votes, List<SentinelReport> reports, long known) {
        return 2 * votes > reports.stream().mapToLong(SentinelReport::sentinels).reduce(known, Math::max);
    }

    private static boolean replacesPrimaryOf(long epoch, SentinelReport report) {
        return switch (report.phase()) {
            case STABLE -> false;
            case PROMOTING -> report.epoch() >= epoch;
            case PROMOTED -> report.epoch() > epoch;
        };
    }

    private static List<Address> mostNamed(List<SentinelReport> reports, long epoch) {
        Map<Address, Long> votes = reports.stream()
                .filter(report -> report.epoch() == epoch)
                .collect(groupingBy(SentinelReport::primary, counting()));
        return votes.entrySet().stream()
                .filter(vote -> vote.getValue().equals(Collections.max(votes.values())))
                .map(Map.Entry::getKey)
                .toList();
    }
}
