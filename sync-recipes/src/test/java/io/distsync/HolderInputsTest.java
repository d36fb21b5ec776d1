package io.distsync;

import static io.distsync.Together.queue;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Mutation;
import io.distsync.lock.SyncLocks;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests which results of the node's other writes the function of a lock holder may start from. */
class HolderInputsTest extends ScriptedStoreTestBase {

    @Test
    @DisplayName("L22: a holder's function does not start from the outdated result of a plain update in its batch")
    void holderBehindAPlainUpdate() {
        Topic<Counter> topic = nodes.counters();
        SyncService node = nodes.open();
        SyncMap<Counter> map = node.map(topic);
        map.put("voucher", Counter.of(50));
        nodes.commit(topic, List.of(), Mutation.delete("voucher"));
        List<Optional<Counter>> seen = new CopyOnWriteArrayList<>();
        try (SyncLocks locks = SyncLocks.using(node)) {
            Gate granted = nodes.gate();
            var holder = Together.start(
                    "holder",
                    () -> locks.withLock("lock", BOUND, grant -> {
                        granted.pass();
                        return map.compute("voucher", value -> seen.add(value) ? value : Optional.empty());
                    }));
            granted.awaitArrival();
            Gate occupant = nodes.occupy(node, topic, "voucher");
            var plain = queue(() -> map.updateIfPresent("voucher", value -> value.plus(1)));
            long pending = node.status().pendingUpdates();
            granted.open();
            eventually().until(() -> node.status().pendingUpdates() > pending);

            occupant.open();

            assertThat(List.of(plain.result(), holder.result())).containsOnly(Optional.empty());
        }
        assertThat(seen).containsOnly(Optional.empty());
    }

    @Test
    @DisplayName("L22: a holder's function does not start from a commit that its check will refuse")
    void holderBehindARefusedCommit() {
        SyncService node = nodes.open();
        SyncMap<Counter> map = node.map(nodes.counters());
        map.put("key", Counter.of(100));
        List<Counter> seen = new CopyOnWriteArrayList<>();
        try (SyncLocks locks = SyncLocks.using(node)) {
            ScriptedBackend.Held held = new ScriptedBackend.Held();
            var holder = Together.start(
                    "holder",
                    () -> locks.withLock("lock", BOUND, grant -> {
                        connection().next(held);
                        var unused = map.commitAsync(
                                commit -> commit.expectAbsent("key").put("key", Counter.of(1)));
                        return map.update("key", value -> seen.add(value) ? value.plus(1) : value);
                    }));
            held.awaitArrival();
            eventually().until(() -> node.status().pendingUpdates() == 2);

            held.release();

            assertThat(holder.result().value()).isEqualTo(Counter.of(101));
        }
        assertThat(seen).containsExactly(Counter.of(100));
    }
}
