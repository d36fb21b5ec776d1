package io.distsync.soak;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A listener that verifies that the account balances sum to zero after each snapshot and each commit. */
final class BalanceVerifier extends MapVerifier<Long> {

    private final Map<String, Long> balances = new HashMap<>();

    BalanceVerifier(RunContext context, String name) {
        super(context, name);
    }

    @Override
    public void onSnapshot(List<MapEntry<Long>> entries, Version head) {
        super.onSnapshot(entries, head);
        balances.clear();
        entries.forEach(entry -> balances.put(entry.key(), entry.value()));
        check(head);
    }

    @Override
    public void onChanges(List<MapChange<Long>> changes) {
        super.onChanges(changes);
        changes.forEach(change -> balances.put(change.key(), change.versioned().value()));
        check(changes.get(changes.size() - 1).versioned().version());
    }

    private void check(Version version) {
        long sum = balances.values().stream().mapToLong(Long::longValue).sum();
        if (sum != 0) {
            context().violations().report(name() + ": the balances add up to " + sum + " at " + version);
        }
    }
}
