package io.distsync.backend.redis;

import io.distsync.backend.Commit;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.redis.internal.RedisLogEvent;
import io.distsync.backend.redis.internal.connection.Server;
import io.distsync.backend.redis.internal.connection.Topology;
import io.distsync.backend.redis.internal.script.FastPath;
import io.distsync.backend.redis.internal.script.Names;
import io.distsync.backend.redis.internal.script.ScriptArguments;
import io.distsync.backend.support.KeyEncoding;
import io.distsync.backend.support.MalformedDataException;
import io.lettuce.core.cluster.SlotHash;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the slots for each round of the sweep. A cluster may use thousands of slots, which is too many for one round.
 * A round covers the slots that are known to be due, and some of the others in rotation.
 */
final class DueSlots {

    /*
     * Threads. Rounds start on the scheduler thread, and only that thread accesses `lastRotated`. Callers announce
     * slots. Driver threads report when a slot is due.
     */

    private static final Logger log = LoggerFactory.getLogger(DueSlots.class);

    private static final int ROTATED_SLOTS_PER_ROUND = 256;

    private static final int ROUNDS_PER_LIST_READ = 8;

    private static final CompletionStage<Void> ANNOUNCED = CompletableFuture.completedFuture(null);

    private final Topology topology;
    private final Names names;
    private final long roundMillis;

    private final Set<Integer> announced = ConcurrentHashMap.newKeySet();
    private final ConcurrentSkipListSet<Integer> slots = new ConcurrentSkipListSet<>();

    /** The next round in which each slot is known to be due. */
    private final ConcurrentHashMap<Integer, Long> dueRounds = new ConcurrentHashMap<>();

    private volatile long round;
    private @Nullable Integer lastRotated;

    /** @param interval the time between two rounds */
    DueSlots(Topology topology, Names names, Duration interval) {
        this.topology = topology;
        this.names = names;
        this.roundMillis = interval.toMillis();
        if (!names.isCluster()) {
            slots.add(names.slotOfSlotList());
        }
    }

    /**
     * Adds a slot to the shared slot list, so that all nodes sweep it. This must precede the first lease in the slot.
     */
    CompletionStage<Void> announce(int slot) {
        if (!names.isCluster() || announced.contains(slot)) {
            return ANNOUNCED;
        }
        byte[] number = ScriptArguments.ascii(slot);
        return topology.on(
                        names.slotOfSlotList(), server -> server.call(commands -> commands.sadd(names.slots(), number)))
                .thenAccept(added -> {
                    announced.add(slot);
                    slots.add(slot);
                });
    }

    /** Schedules the slot for the round that runs after the given delay. */
    void expect(int slot, long millis) {
        dueRounds.merge(slot, round + Math.max(1, millis / roundMillis), Math::min);
    }

    /** Returns the milliseconds until the commit can make its topic due, or {@link Long#MAX_VALUE} if it cannot. */
    static long dueWithin(Commit commit) {
        long due = FastPath.mayBeLarge(commit) ? 0 : commit.options().idleMillis();
        for (Mutation mutation : commit.mutations()) {
            if (mutation.lease() instanceof LeaseRule.Set lease) {
                due = Math.min(due, lease.ttlMillis());
            }
        }
        return due;
    }

    /** Starts a round and returns its slots. */
    Collection<Integer> nextRound() {
        long now = round + 1;
        round = now;
        if (names.isCluster() && now % ROUNDS_PER_LIST_READ == 1) {
            readList();
        }
        Set<Integer> selected = new LinkedHashSet<>();
        dueRounds.forEach((slot, due) -> {
            if (due <= now && dueRounds.remove(slot, due)) {
                selected.add(slot);
            }
        });
        Integer next = lastRotated;
        for (int i = Math.min(slots.size(), ROTATED_SLOTS_PER_ROUND); i > 0; i--) {
            next = next == null ? null : slots.higher(next);
            next = next == null ? slots.first() : next;
            selected.add(next);
        }
        lastRotated = next;
        return selected;
    }

    private void readList() {
        Server server = topology.at(names.slotOfSlotList());
        if (server != null && server.isConnected()) {
            server.call(commands -> commands.smembers(names.slots())).whenComplete((found, failure) -> {
                if (failure == null) {
                    mergeList(server, found);
                }
            });
        }
    }

    /** Merges the shared slot list into the local one. Removes invalid members, because no node can sweep them. */
    private void mergeList(Server server, Set<byte[]> found) {
        List<Integer> listed = new ArrayList<>(found.size());
        for (byte[] number : found) {
            try {
                listed.add(slot(number));
            } catch (MalformedDataException e) {
                RedisLogEvent.SWEEP_SLOT_FOREIGN
                        .on(log)
                        .log("Removed invalid member from the slot list: {}", e.getMessage());
                var unused = server.call(commands -> commands.srem(names.slots(), number));
            }
        }
        slots.addAll(listed);
        announced.retainAll(listed); // slots that the list has lost are announced again
    }

    private static int slot(byte[] number) {
        String text = KeyEncoding.decode(number);
        if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) >= SlotHash.SLOT_COUNT) {
            throw new MalformedDataException("invalid slot number: '" + text + "'");
        }
        return Integer.parseInt(text);
    }
}
