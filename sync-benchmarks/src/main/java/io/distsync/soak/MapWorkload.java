package io.distsync.soak;

import io.distsync.CommitOutcome;
import io.distsync.LeaseOptions;
import io.distsync.MapEntry;
import io.distsync.backend.Lease;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Selection.Order;
import io.distsync.backend.Selection.Range;
import io.distsync.soak.Worker.Action;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;

/** The workload for maps: multi-entry commits, leases, sequential keys and subscriptions. */
final class MapWorkload {

    private static final Duration SESSION = Duration.ofSeconds(3);
    private static final int SESSIONS = 5;

    private final RunContext context;
    private final Node node;
    private final Random random;
    private final DeferredCloser closer;
    private final List<Lease> leases = new ArrayList<>();

    MapWorkload(RunContext context, Node node, Random random, DeferredCloser closer) {
        this.context = context;
        this.node = node;
        this.random = random;
        this.closer = closer;
    }

    List<Action> actions() {
        return List.of(
                new Action(6, this::transfer),
                new Action(3, this::balance),
                new Action(3, () -> entry(Integer.toString(random.nextInt(Names.ACCOUNTS)))),
                new Action(6, this::session),
                new Action(3, this::line),
                new Action(2, this::document),
                new Action(2, this::follow));
    }

    private void transfer() throws InterruptedException {
        context.act("commit of two entries", () -> {
            int amount = 1 + random.nextInt(100);
            String from = "a" + random.nextInt(Names.ACCOUNTS);
            String to = "b" + random.nextInt(Names.ACCOUNTS);
            Version knownBefore = context.newest(Names.BALANCES.name());
            CommitOutcome<Long> outcome =
                    node.balances().commit(commit -> commit.add(from, -amount).add(to, amount));
            if (outcome instanceof CommitOutcome.Committed<Long> committed) {
                context.recordVersion(
                        Names.BALANCES.name(),
                        knownBefore,
                        committed.written().get(1).versioned().version());
            } else {
                context.violations().report("A commit without checks was not applied: " + outcome);
            }
        });
    }

    /** Verifies that a page is consistent: every transfer sums to zero, so the balances must too. */
    private void balance() throws InterruptedException {
        context.act("read of a page", () -> {
            Range all = new Range("", null, 3 * Names.ACCOUNTS, Order.ASCENDING);
            long sum = node.balances().read(all).entries().stream()
                    .mapToLong(MapEntry::value)
                    .sum();
            if (sum != 0) {
                context.violations().report(node + ": the balances of a page add up to " + sum);
            }
        });
    }

    private void entry(String key) throws InterruptedException {
        String name = Names.ENTRIES.name() + "/" + key;
        if (random.nextBoolean()) {
            context.count("update of an entry", name, () -> {
                var unused = node.entries().update(key, value -> value + 1);
            });
        } else {
            context.count("add to an entry", name, () -> {
                var unused = node.entries().commit(commit -> commit.add(key, 1));
            });
        }
    }

    /** Creates leased entries and randomly renews, removes or abandons them. */
    private void session() throws InterruptedException {
        if (leases.size() < SESSIONS) {
            Lease lease = new Lease(
                    Names.SESSIONS.name(),
                    UUID.randomUUID().toString(),
                    UUID.randomUUID().toString());
            context.act("put with a lease", () -> {
                var unused = node.sessions().put(lease.key(), "here", LeaseOptions.lease(lease.id(), SESSION));
                leases.add(lease);
            });
            return;
        }
        switch (random.nextInt(4)) {
            case 0 -> {
                Lease lease = leases.remove(random.nextInt(leases.size()));
                context.act("remove", () -> {
                    boolean unused = node.sessions().remove(lease.key());
                });
            }
            case 1 -> {
                var unused = leases.remove(0); // left to expire
            }
            default ->
                context.act("keepAlive", () -> leases.removeAll(node.sessions().keepAlive(leases)));
        }
    }

    private void line() throws InterruptedException {
        context.act("put under a sequential key", () -> {
            CommitOutcome<String> outcome = node.line()
                    .commit(commit -> commit.putSequential("at/", node.toString(), LeaseOptions.ttl(SESSION))
                            .select(Selection.first("at/", 1)));
            if (outcome instanceof CommitOutcome.Committed<String> committed && random.nextInt(4) > 0) {
                boolean unused = node.line().remove(committed.written().get(0).key());
            }
        });
    }

    private void document() throws InterruptedException {
        context.act("put of a large entry", () -> {
            var unused =
                    node.texts().put("d" + random.nextInt(Names.DOCUMENTS), "y".repeat(1_000 + random.nextInt(8_000)));
        });
    }

    private void follow() throws InterruptedException {
        context.act("map subscription", () -> {
            switch (random.nextInt(3)) {
                case 0 -> {
                    var log = node.entries()
                            .follow(Scope.log(), Version.ABSENT, new MapVerifier<>(context, node + ", log"));
                    closer.closeLater(log::close);
                }
                case 1 -> {
                    var keys = node.texts()
                            .follow(
                                    Scope.keys(Set.of("d0", "d1")),
                                    Version.ABSENT,
                                    new MapVerifier<>(context, node + ", keys"));
                    closer.closeLater(keys::close);
                }
                default -> {
                    var all = node.sessions()
                            .follow(Scope.entries(), Version.ABSENT, new MapVerifier<>(context, node + ", entries"));
                    closer.closeLater(all::close);
                }
            }
        });
    }
}
