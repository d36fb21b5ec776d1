package io.distsync.simulation;

import io.distsync.CommitOutcome;
import io.distsync.MapEntry;
import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.backend.Selection;
import io.distsync.error.NotAppliedException;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** All nodes move money between a few accounts, with {@code updateAll} and with shared commits. No reader may see another total. */
final class TransferWorkload implements Workload {

    private static final List<String> ACCOUNTS = List.of("a", "b", "c", "d", "e");
    private static final String RECEIPT = "receipt/";

    /** The node computes the additions of this type. */
    private static final Topic<Integer> TOPIC = Topic.of("transfers", Integer.class);

    private final Simulation world;

    /** Each transfer also writes a receipt of its own. */
    private final Map<String, Version> receipts = new HashMap<>();

    private final Set<String> notApplied = new HashSet<>();
    private int transfers;
    private int pending;
    private boolean expectsSuccess;
    private boolean stopped;

    TransferWorkload(Simulation world) {
        this.world = world;
        Journal journal = world.store.journal(TOPIC.name());
        journal.observe(change -> {
            if (change.key().startsWith(RECEIPT)) {
                Version earlier = receipts.put(change.key(), change.version());
                check(earlier == null || journal.isLost(earlier), "store", "S13: %s is stored twice", change.key());
                check(!notApplied.contains(change.key()), "store", "B51: %s is not applied, but stored", change.key());
            }
        });
    }

    @Override
    public void start(SimulatedNode node) {
        SyncMap<Integer> map = node.service.map(TOPIC);
        node.process.after(world.between(0, 1_000), () -> callAtRandom(node, map));
    }

    private void callAtRandom(SimulatedNode node, SyncMap<Integer> map) {
        if (stopped) {
            return;
        }
        for (int i = world.random.nextInt(4); i >= 0; i--) {
            transfer(node, map);
        }
        var unused = map.readAsync(Selection.keys(ACCOUNTS)).thenAccept(page -> {
            int total = page.entries().stream().mapToInt(MapEntry::value).sum();
            check(total == 0, node.name, "S51: the accounts add up to %d", total);
        });
        node.process.after(world.between(500, 2_000), () -> callAtRandom(node, map));
    }

    private void transfer(SimulatedNode node, SyncMap<Integer> map) {
        String from = anyAccount();
        String to = anyAccount();
        String receipt = RECEIPT + ++transfers;
        boolean mustSucceed = expectsSuccess;
        CompletableFuture<Boolean> call = world.random.nextBoolean()
                ? map.updateAllAsync(List.of(from, to, receipt), entries -> {
                            entries.merge(from, -1, Integer::sum);
                            entries.merge(to, 1, Integer::sum);
                            entries.put(receipt, 1);
                        })
                        .thenApply(entries -> true)
                : map.commitAsync(commit -> (world.random.nextInt(4) == 0 ? commit.expectAbsent(to) : commit)
                                .add(from, -1)
                                .add(to, 1)
                                .put(receipt, 1))
                        .thenApply(CommitOutcome::isCommitted);
        pending += mustSucceed ? 1 : 0;
        var unused = call.whenComplete((isApplied, failure) -> {
            pending -= mustSucceed ? 1 : 0;
            check(failure == null || !mustSucceed, node.name, "S38: %s fails on a healthy store", receipt);
            Version stored = receipts.get(receipt);
            if (failure == null && isApplied) {
                check(stored != null, node.name, "S51: %s is applied, but not stored", receipt);
            } else if (failure == null || failure.getCause() instanceof NotAppliedException) {
                notApplied.add(receipt);
                check(
                        stored == null || world.store.journal(TOPIC.name()).isLost(stored),
                        node.name,
                        "B51: %s is stored, but not applied",
                        receipt);
            }
        });
    }

    private String anyAccount() {
        return ACCOUNTS.get(world.random.nextInt(ACCOUNTS.size()));
    }

    private void check(boolean holds, String actor, String problem, Object argument) {
        world.check(holds, TOPIC.name(), actor, problem, argument);
    }

    @Override
    public void expectProgress() {
        expectsSuccess = true;
    }

    @Override
    public void checkProgressAndStop() {
        stopped = true;
    }

    @Override
    public void checkAtRest() {
        check(pending == 0, "all", "B51: %d transfers never end", pending);
    }
}
