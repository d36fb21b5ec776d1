package io.distsync.backend.redis;

import io.distsync.backend.Commit;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.support.KeyText;
import io.distsync.backend.support.MalformedDataException;
import io.distsync.log.LogEvent;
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
 * The slots in which something may be due. A cluster may have thousands of them, too many to ask for in each round of the sweep.
 * A round takes those that are known to have something due, and some of the others in rotation.
 */
final class DueSlots {

    /*
     * Threads. Rounds begin on the scheduler, to which `lastInTurn` belongs. Callers announce slots, and the driver's threads
     * report what they contain.
     */

    private static final Logger log = LoggerFactory.getLogger(DueSlots.class);

    private static final int OTHERS_A_ROUND = 256;

    /** After so many rounds the list of slots is read again. */
    private static final int ROUNDS_A_LIST = 8;

    private static final CompletionStage<Void> ANNOUNCED = CompletableFuture.completedFuture(null);

    private final Topology topology;
    private final Names names;
    private final long roundMillis;

    private final Set<Integer> announced = ConcurrentHashMap.newKeySet();
    private final ConcurrentSkipListSet<Integer> slots = new ConcurrentSkipListSet<>();

    /** The rounds in which something is due in a slot, as far as they are known. */
    private final ConcurrentHashMap<Integer, Long> dueRounds = new ConcurrentHashMap<>();

    private volatile long round;
    private @Nullable Integer lastInTurn;

    /** @param interval from one round to the next */
    DueSlots(Topology topology, Names names, Duration interval) {
        this.topology = topology;
        this.names = names;
        this.roundMillis = interval.toMillis();
        if (!names.isCluster()) {
            slots.add(names.slotOfSlots());
        }
    }

    /** Makes a slot known to all nodes, before something can be due in it for the first time. */
    CompletionStage<Void> announce(int slot) {
        if (!names.isCluster() || announced.contains(slot)) {
            return ANNOUNCED;
        }
        byte[] number = Arguments.ascii(slot);
        return topology.on(names.slotOfSlots(), server -> server.call(commands -> commands.sadd(names.slots(), number)))
                .thenAccept(added -> {
                    announced.add(slot);
                    slots.add(slot);
                });
    }

    /** Notes that something is due in the slot after this time, so that the round of then takes it. */
    void expect(int slot, long millis) {
        dueRounds.merge(slot, round + Math.max(1, millis / roundMillis), Math::min);
    }

    /** In how many ms something is due in the topic if nothing else happens there, or {@link Long#MAX_VALUE} for never. */
    static long dueWithin(Commit commit) {
        long due = commit.options().idleMillis();
        for (Mutation mutation : commit.mutations()) {
            if (mutation.lease() instanceof LeaseRule.Set lease) {
                due = Math.min(due, lease.ttlMillis());
            }
        }
        return due;
    }

    /** Begins a round, and returns the slots that it takes. */
    Collection<Integer> nextRound() {
        long now = round + 1;
        round = now;
        if (names.isCluster() && now % ROUNDS_A_LIST == 1) {
            readList();
        }
        Set<Integer> taken = new LinkedHashSet<>();
        dueRounds.forEach((slot, due) -> {
            if (due <= now && dueRounds.remove(slot, due)) {
                taken.add(slot);
            }
        });
        Integer next = lastInTurn;
        for (int i = Math.min(slots.size(), OTHERS_A_ROUND); i > 0; i--) {
            next = next == null ? null : slots.higher(next);
            next = next == null ? slots.first() : next;
            taken.add(next);
        }
        lastInTurn = next;
        return taken;
    }

    private void readList() {
        Server server = topology.at(names.slotOfSlots());
        if (server != null && server.isConnected()) {
            server.call(commands -> commands.smembers(names.slots())).whenComplete((found, failure) -> {
                if (failure == null) {
                    learn(server, found);
                }
            });
        }
    }

    /** Removes from the list what is no slot, because no node could sweep it. */
    private void learn(Server server, Set<byte[]> found) {
        List<Integer> learned = new ArrayList<>(found.size());
        for (byte[] number : found) {
            try {
                learned.add(slot(number));
            } catch (MalformedDataException e) {
                LogEvent.SWEEP_SLOT_FOREIGN
                        .on(log)
                        .log(
                                "among the slots in which something may be due is none, which is removed: {}",
                                e.getMessage());
                var unused = server.call(commands -> commands.srem(names.slots(), number));
            }
        }
        slots.addAll(learned);
        announced.retainAll(learned); // what the list has lost is announced again
    }

    private static int slot(byte[] number) {
        String text = KeyText.decode(number);
        if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) >= SlotHash.SLOT_COUNT) {
            throw new MalformedDataException("no slot: '" + text + "'");
        }
        return Integer.parseInt(text);
    }
}
