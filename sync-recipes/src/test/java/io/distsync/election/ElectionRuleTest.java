package io.distsync.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.Versioned;
import io.distsync.backend.Change.Cause;
import io.distsync.election.ElectionRule.AwaitReplica;
import io.distsync.election.ElectionRule.Campaign;
import io.distsync.election.ElectionRule.EndTerm;
import io.distsync.election.ElectionRule.Idle;
import io.distsync.election.ElectionRule.Join;
import io.distsync.election.ElectionRule.Leave;
import io.distsync.election.ElectionRule.Self;
import io.distsync.election.ElectionRule.Vacate;
import io.distsync.election.Succession.Entry;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ElectionRuleTest {

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private static Version version(long revision) {
        return new Version(1, revision, revision * 31);
    }

    private static Entry candidate(String id, long revision, int priority) {
        return candidate(id, revision, priority, -1, 0);
    }

    private static Entry candidate(String id, long revision, int priority, long failBackMillis, long seenAt) {
        return new Entry(version(revision), new StoredCandidate(id, "", priority, failBackMillis, 0), seenAt);
    }

    private static Succession succession(@Nullable Entry leader, Entry... queue) {
        Map<Entry, String> keys = new TreeMap<>(Comparator.comparing(Entry::version));
        for (Entry candidate : queue) {
            keys.put(candidate, Succession.key(candidate.member().id()));
        }
        if (leader != null) {
            keys.put(leader, Succession.LEADER);
        }
        Succession succession = new Succession();
        keys.forEach((candidate, key) -> succession.apply(
                List.of(written(key, new Versioned<>(candidate.member(), candidate.version(), true))),
                candidate.seenAt()));
        return succession;
    }

    @Test
    void aKnownRevisionInALaterEpochRevealsARewind() {
        Entry leader = candidate("a", 5, 0);
        Succession succession = succession(leader);

        assertThat(Stream.of(version(5), version(6), new Version(2, 6, 1), new Version(2, 5, 1), new Version(2, 4, 1)))
                .map(next ->
                        succession.isRewoundBy(List.of(written("any", new Versioned<>(leader.member(), next, true)))))
                .containsExactly(false, false, false, true, true);
    }

    private static MapChange<StoredCandidate> written(String key, Versioned<StoredCandidate> stored) {
        return new MapChange<>(key, stored, Version.ABSENT, Cause.WRITE);
    }

    private static Self waiting(String id, @Nullable Long queueVersion) {
        return new Self(id, 0, null, queueVersion == null ? null : version(queueVersion), null);
    }

    private static Self leading(String id, int priority, long term) {
        return new Self(id, priority, null, null, version(term));
    }

    private static Self ineligible(String id, @Nullable Long term) {
        return new Self(id, 0, RevocationReason.UNHEALTHY, null, term == null ? null : version(term));
    }

    // --- waiting ----------------------------------------------------------------------------------------------------

    @Test
    void joinsWithoutAValidQueueEntry() {
        assertThat(ElectionRule.next(waiting("a", null), new Succession(), 0)).isEqualTo(new Join());
        assertThat(ElectionRule.next(waiting("a", 3L), succession(null), 0))
                .as("the queue entry is missing")
                .isEqualTo(new Join());
        assertThat(ElectionRule.next(waiting("a", 3L), succession(null, candidate("a", 4, 0)), 0))
                .as("the candidate does not hold the lease of the queue entry")
                .isEqualTo(new Join());
    }

    @Test
    void onlyTheFirstCampaignsAndOnlyWithoutALeader() {
        Entry a = candidate("a", 1, 0);
        Entry b = candidate("b", 2, 0);
        Entry high = candidate("high", 9, 5);
        assertThat(ElectionRule.next(waiting("a", 1L), succession(null, a, b), 0))
                .isEqualTo(new Campaign(version(1)));
        assertThat(ElectionRule.next(waiting("b", 2L), succession(null, a, b), 0))
                .isEqualTo(new Idle(null));
        assertThat(ElectionRule.next(waiting("a", 1L), succession(null, a, b, high), 0))
                .isEqualTo(new Idle(null));
        assertThat(ElectionRule.next(waiting("high", 9L), succession(null, a, b, high), 0))
                .isEqualTo(new Campaign(version(9)));
        assertThat(ElectionRule.next(waiting("a", 1L), succession(candidate("c", 3, 0), a), 0))
                .isEqualTo(new Idle(null));
    }

    @Test
    void extremePrioritiesAreOrdered() {
        Succession queue =
                succession(null, candidate("least", 1, Integer.MIN_VALUE), candidate("most", 2, Integer.MAX_VALUE));
        assertThat(queue.next()).isEqualTo(queue.waiting("most"));
    }

    @Test
    void leaderEntryWithoutATermIsVacated() {
        Entry mine = candidate("a", 7, 0);
        assertThat(ElectionRule.next(waiting("a", null), succession(mine), 0)).isEqualTo(new Vacate(version(7), true));
        assertThat(ElectionRule.next(ineligible("a", null), succession(mine), 0))
                .isEqualTo(new Vacate(version(7), false));
    }

    @Test
    void ineligibleCandidateLeavesTheQueue() {
        assertThat(ElectionRule.next(ineligible("a", null), succession(null, candidate("a", 1, 0)), 0))
                .isEqualTo(new Leave(version(1)));
        assertThat(ElectionRule.next(ineligible("a", null), succession(null), 0))
                .isEqualTo(new Idle(null));
    }

    @Test
    void waitsForTheReplicaWhenEntriesAreStale() {
        assertThat(ElectionRule.next(waiting("a", 1L), null, 0)).isEqualTo(new AwaitReplica());
        assertThat(ElectionRule.next(leading("a", 0, 1), null, 0)).isEqualTo(new AwaitReplica());
        assertThat(ElectionRule.next(ineligible("a", 1L), null, 0))
                .as("ending a term does not need current entries")
                .isEqualTo(new EndTerm(RevocationReason.UNHEALTHY));
    }

    // --- leading ----------------------------------------------------------------------------------------------------

    @Test
    void leaderIdlesWhileItsEntryExists() {
        assertThat(ElectionRule.next(leading("a", 0, 7), succession(candidate("a", 7, 0), candidate("b", 3, 0)), 0))
                .isEqualTo(new Idle(null));
        assertThat(ElectionRule.next(leading("a", 0, 7), succession(null), 0))
                .isEqualTo(new EndTerm(RevocationReason.GONE));
        assertThat(ElectionRule.next(leading("a", 0, 7), succession(candidate("b", 8, 0)), 0))
                .isEqualTo(new EndTerm(RevocationReason.GONE));
    }

    @Test
    void leaderStepsDownAfterTheFailBackDelay() {
        Entry leader = candidate("a", 7, 1);
        Entry withFailBack = candidate("b", 9, 2, 3_000, 10 * SECOND);
        assertThat(ElectionRule.next(leading("a", 1, 7), succession(leader, withFailBack), 11 * SECOND))
                .isEqualTo(new Idle(2 * SECOND));
        assertThat(ElectionRule.next(leading("a", 1, 7), succession(leader, withFailBack), 13 * SECOND))
                .isEqualTo(new EndTerm(RevocationReason.FAIL_BACK));
        assertThat(ElectionRule.next(leading("a", 1, 7), succession(leader, candidate("b", 9, 2)), 13 * SECOND))
                .as("a candidate without fail-back")
                .isEqualTo(new Idle(null));
        assertThat(ElectionRule.next(leading("a", 2, 7), succession(leader, withFailBack), 13 * SECOND))
                .as("a candidate with the same priority")
                .isEqualTo(new Idle(null));
    }

    @Test
    void successionRemembersWhenAnEntryWasFirstSeen() {
        Succession succession = new Succession();
        succession.replace(List.of(entry("a", 1)), version(1), 10);
        succession.replace(List.of(entry("a", 1), entry("b", 2)), version(2), 20);
        assertThat(seenAt(succession, "a")).isEqualTo(10);
        assertThat(seenAt(succession, "b")).isEqualTo(20);
        succession.apply(List.of(written("candidate/b", stored("b", 2))), 30);
        assertThat(seenAt(succession, "b")).as("a duplicate change").isEqualTo(20);
        succession.apply(List.of(written("candidate/a", stored("a", 3))), 30);
        assertThat(seenAt(succession, "a")).isEqualTo(30);
    }

    private static long seenAt(Succession succession, String id) {
        return Objects.requireNonNull(succession.waiting(id)).seenAt();
    }

    private static MapEntry<StoredCandidate> entry(String id, long revision) {
        return new MapEntry<>(Succession.key(id), stored(id, revision), null);
    }

    private static Versioned<StoredCandidate> stored(String id, long revision) {
        return new Versioned<>(new StoredCandidate(id, "", 0, -1, 0), version(revision), true);
    }

    // --- simulation -------------------------------------------------------------------------------------------------

    /**
     * Simulates candidates with stale views, expiring leases and changing eligibility. Terms must never overlap, and
     * tokens must grow. After the last event, one eligible candidate must lead while the others wait.
     */
    @Test
    void candidatesElectOneLeaderAtATime() {
        RandomTrials.run(500, random -> {
            Simulation simulation = new Simulation(random.list(1, 5, () -> random.between(0, 2)));
            random.list(0, 120, () -> random.between(0, 999)).forEach(simulation::event);
            simulation.runUntilStable();
        });
    }

    private static final class Simulation {

        private final Map<String, Versioned<StoredCandidate>> store = new TreeMap<>();
        private final List<MapChange<StoredCandidate>> changes = new ArrayList<>();
        private final List<Node> nodes = new ArrayList<>();
        private long revision;
        private long now;
        private Version lastTerm = Version.ABSENT;
        private int writes;

        private final class Node {

            private final String id;
            private final int priority;
            private final Succession view = new Succession();
            private Version floor = Version.ABSENT;
            private @Nullable Version queueVersion;
            private @Nullable Version term;
            private @Nullable RevocationReason ineligibility;

            Node(String id, int priority) {
                this.id = id;
                this.priority = priority;
            }

            void reload() {
                view.replace(
                        store.entrySet().stream()
                                .map(each -> new MapEntry<>(each.getKey(), each.getValue(), null))
                                .toList(),
                        version(revision),
                        now);
            }

            /** Applies all changes, including duplicates. */
            void applyChanges() {
                view.apply(changes, now);
            }

            boolean step() {
                Self self = new Self(id, priority, ineligibility, queueVersion, term);
                ElectionRule.Step step = ElectionRule.next(self, floor.isNewerThan(view.head()) ? null : view, now);
                if (step instanceof Idle || step instanceof AwaitReplica) {
                    return false;
                }
                if (step instanceof EndTerm) {
                    term = null; // The simulated listener returns immediately.
                    return true;
                }
                writes++;
                write(step);
                floor = version(revision);
                return true;
            }

            private void write(ElectionRule.Step step) {
                String key = Succession.key(id);
                if (step instanceof Join) {
                    queueVersion = put(key);
                } else if (step instanceof Leave leave) {
                    queueVersion = null;
                    delete(key, leave.queueVersion());
                } else if (step instanceof Vacate vacate) {
                    if (delete(Succession.LEADER, vacate.term()) && vacate.join()) {
                        queueVersion = put(key);
                    }
                } else if (step instanceof Campaign campaign
                        && !store.containsKey(Succession.LEADER)
                        && delete(key, campaign.queueVersion())) {
                    queueVersion = null;
                    term = put(Succession.LEADER);
                    assertThat(term.isNewerThan(lastTerm)).as("tokens grow").isTrue();
                    lastTerm = term;
                }
            }

            private Version put(String key) {
                Version written = version(++revision);
                Versioned<StoredCandidate> stored =
                        new Versioned<>(new StoredCandidate(id, "", priority, -1, 0), written, true);
                store.put(key, stored);
                changes.add(written(key, stored));
                return written;
            }
        }

        Simulation(List<Integer> priorities) {
            for (int i = 0; i < priorities.size(); i++) {
                nodes.add(new Node("n" + i, priorities.get(i)));
            }
        }

        private boolean delete(String key, Version expected) {
            Versioned<StoredCandidate> current = store.get(key);
            if (current == null || !current.version().equals(expected)) {
                return false;
            }
            store.remove(key);
            Versioned<StoredCandidate> deleted = new Versioned<>(current.value(), version(++revision), false);
            changes.add(new MapChange<>(key, deleted, expected, Cause.DELETE));
            return true;
        }

        void event(int number) {
            now++;
            Node node = nodes.get(number % nodes.size());
            switch (number / 7 % 7) {
                case 0 -> node.reload();
                case 1 -> node.applyChanges();
                case 2, 3 -> node.step();
                case 4 -> node.ineligibility = node.ineligibility == null ? RevocationReason.UNHEALTHY : null;
                case 5 -> expire(node);
                default -> node.term = null; // The lease expires locally, but the store keeps the entry.
            }
            check();
        }

        /** Expires the node's entry. A lease always expires locally before it expires in the store. */
        private void expire(Node node) {
            for (String key : Arrays.asList(Succession.key(node.id), Succession.LEADER)) {
                Versioned<StoredCandidate> current = store.get(key);
                if (current != null && current.value().id().equals(node.id)) {
                    node.queueVersion = null;
                    node.term = null;
                    delete(key, current.version());
                }
            }
        }

        private void check() {
            assertThat(nodes.stream().filter(node -> node.term != null)).hasSizeLessThanOrEqualTo(1);
        }

        void runUntilStable() {
            writes = 0;
            boolean busy = true;
            while (busy) {
                busy = false;
                for (Node node : nodes) {
                    node.applyChanges();
                    busy |= node.step();
                    check();
                }
                assertThat(writes).as("writes until the election is stable").isLessThanOrEqualTo(4 * nodes.size());
            }
            List<Node> eligible =
                    nodes.stream().filter(node -> node.ineligibility == null).toList();
            assertThat(eligible.stream().filter(node -> node.term != null)).hasSize(Math.min(1, eligible.size()));
            assertThat(store).hasSize(eligible.size());
        }
    }
}
