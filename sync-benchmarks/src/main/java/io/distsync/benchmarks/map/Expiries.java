package io.distsync.benchmarks.map;

import io.distsync.LeaseOptions;
import io.distsync.MapChange;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.backend.Change;
import io.distsync.backend.Selection;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The removals that a lambda on another node receives when all entries of a map expire together.
 *
 * @param entries the number of entries
 * @param expired the number of removals with the cause {@code EXPIRED}
 * @param seconds the time from the deadline to the last removal
 */
record Expiries(int entries, int expired, double seconds) {

    private static final Duration MARGIN = Duration.ofSeconds(2);

    /** Writes the entries twice. The first round tells how far ahead the common deadline must be. */
    static Expiries measure(Fixture fixture, Servers servers, SyncMap<String> map, int entries) {
        AtomicInteger removed = new AtomicInteger();
        AtomicInteger expired = new AtomicInteger();
        MapReplica<String> replica = fixture.own(
                fixture.service(servers.reader()).map(Entries.EXPIRING).replica());
        replica.onChange(changes -> {
            for (MapChange<String> change : changes) {
                if (!change.versioned().present()) {
                    expired.addAndGet(change.cause() == Change.Cause.EXPIRED ? 1 : 0);
                    removed.incrementAndGet();
                }
            }
        });
        long start = System.nanoTime();
        Entries.fill(map, 0, entries, () -> LeaseOptions.ttl(Duration.ofDays(1)));
        long now = System.nanoTime();
        long deadline = now + 2 * (now - start) + MARGIN.toNanos();
        Entries.fill(map, 0, entries, () -> LeaseOptions.ttl(until(deadline)));
        Version head = map.read(Selection.none()).head();
        Checks.eventually("the node has all entries", () -> !head.isNewerThan(replica.version()));
        Checks.pause(until(deadline));
        while (removed.get() < entries) {
            int earlier = removed.get();
            Checks.eventually("further removals arrive", () -> removed.get() > earlier || earlier == entries);
        }
        return new Expiries(entries, expired.get(), (System.nanoTime() - deadline) / 1e9);
    }

    private static Duration until(long deadline) {
        Duration left = Duration.ofNanos(deadline - System.nanoTime());
        Checks.require("the entries are written before their deadline", left.toMillis() > 0);
        return left;
    }
}
