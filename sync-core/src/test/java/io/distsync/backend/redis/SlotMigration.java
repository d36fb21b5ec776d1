package io.distsync.backend.redis;

import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.lettuce.core.cluster.SlotHash;
import java.util.List;
import java.util.Objects;

/** Moves a slot from its initial primary to the next one, with the steps of {@code redis-cli --cluster reshard}. */
public final class SlotMigration {

    private final List<RedisServer> masters;
    private final int sourceIndex;
    private final String slot;

    public SlotMigration(RedisCluster cluster, int slot) {
        this.masters = cluster.masters();
        this.sourceIndex = sourceIndex(cluster, slot);
        this.slot = String.valueOf(slot);
    }

    /** Returns the index of the primary that initially holds the slot. */
    private static int sourceIndex(RedisCluster cluster, int slot) {
        int size = cluster.masters().size();
        int sourceIndex = 0;
        while (slot >= (sourceIndex + 1) * SlotHash.SLOT_COUNT / size) {
            sourceIndex++;
        }
        return sourceIndex;
    }

    /** Marks the slot as migrating. All its keys are still on the source. */
    public void begin() {
        target().call("CLUSTER", "SETSLOT", slot, "IMPORTING", id(source()));
        source().call("CLUSTER", "SETSLOT", slot, "MIGRATING", id(target()));
    }

    /** Moves one key; returns false if none is left. */
    public boolean moveKey() {
        List<?> keys = (List<?>) Objects.requireNonNull(source().call("CLUSTER", "GETKEYSINSLOT", slot, "1"));
        if (keys.isEmpty()) {
            return false;
        }
        source().call(
                        "MIGRATE",
                        "127.0.0.1",
                        String.valueOf(target().port()),
                        String.valueOf(keys.get(0)),
                        "0",
                        "5000");
        return true;
    }

    /** Moves the keys that are left and gives the slot to the target. */
    public void finish() {
        while (moveKey()) {
            // Continues until the source has no keys.
        }
        String id = id(target());
        target().call("CLUSTER", "SETSLOT", slot, "NODE", id);
        for (RedisServer master : masters) {
            master.call("CLUSTER", "SETSLOT", slot, "NODE", id);
        }
    }

    RedisServer source() {
        return masters.get(sourceIndex);
    }

    private RedisServer target() {
        return masters.get((sourceIndex + 1) % masters.size());
    }

    private static String id(RedisServer master) {
        return String.valueOf(master.call("CLUSTER", "MYID"));
    }
}
