package io.distsync.backend.redis;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distsync.backend.TopicFilter;
import io.distsync.backend.redis.internal.connection.Failures;
import io.distsync.backend.redis.internal.connection.Stages;
import io.distsync.backend.redis.internal.connection.Topology;
import io.distsync.backend.redis.internal.script.Names;
import io.distsync.backend.redis.internal.script.ScanCursor;
import io.distsync.backend.redis.internal.script.ScriptArguments;
import io.distsync.backend.redis.internal.script.Scripts.Kind;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.internal.concurrent.Futures;
import io.lettuce.core.cluster.SlotHash;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Raises the minimum epoch of all topics. A script reads the floor of its slot only when it opens an epoch, so ordinary
 * commits pay nothing. This class first raises the floor of every slot, and then makes each existing topic open an epoch
 * with its next change. A topic that the scan misses is newer than the floors.
 */
final class EpochFloors {

    /** The number of scripts in flight. Commits wait behind them on the same connection. */
    private static final int BATCH = 128;

    /** A request for a floor is tiny, and all 16,384 slots must fit into one timeout even on a distant server. */
    private static final int SLOTS_PER_BATCH = 1_024;

    private final Topology topology;
    private final Names names;
    private final TopicScan scan;

    EpochFloors(Topology topology, Names names, TopicScan scan) {
        this.topology = topology;
        this.names = names;
        this.scan = scan;
    }

    CompletionStage<Void> raise(long minimum) {
        long floor = minimum - 1;
        // The listing reveals a missing permission, and the first script a refusal of writes, while nothing is applied.
        return scan.list(TopicFilter.ALL, ScanCursor.START, 1, state -> true)
                .thenCompose(permitted -> run(0, floor, names.floor(0)).exceptionally(failure -> {
                    throw Failures.ofWrite("a request to raise the epoch", failure);
                }))
                .thenCompose(first -> raiseSlots(1, floor)
                        .thenCompose(raised -> endEpochs(ScanCursor.START, floor))
                        .exceptionallyCompose(EpochFloors::incomplete));
    }

    /** Returns the lowest epoch above the floors of all slots, or 0 if no slot has a floor. */
    CompletionStage<Long> readHighest() {
        return slotsToRead()
                .thenCompose(slots -> readSlots(slots, 0))
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(Failures.ofQuery("the read of the epoch floor", failure)));
    }

    /** A raise begins with slot 0. Only a sweep sets any higher floor, and it visits only the listed slots. */
    private CompletionStage<List<Integer>> slotsToRead() {
        if (!names.isCluster()) {
            return completedFuture(List.of(0));
        }
        return topology.on(names.slotOfSlotList(), server -> server.call(commands -> commands.smembers(names.slots())))
                .thenApply(members -> members.stream()
                        .map(member -> new String(member, US_ASCII))
                        .collect(Collectors.toSet()))
                .thenApply(listed -> IntStream.range(0, SlotHash.SLOT_COUNT)
                        .filter(slot -> slot == 0 || listed.contains(Integer.toString(slot)))
                        .boxed()
                        .toList());
    }

    private CompletionStage<Long> readSlots(List<Integer> slots, long highest) {
        int to = Math.min(SLOTS_PER_BATCH, slots.size());
        return to == 0
                ? completedFuture(highest)
                : Stages.all(slots.subList(0, to), this::readSlot)
                        .thenCompose(epochs -> readSlots(
                                slots.subList(to, slots.size()), epochs.stream().reduce(highest, Math::max)));
    }

    /** Ignores a malformed floor, as the scripts do. */
    private CompletionStage<Long> readSlot(int slot) {
        return topology.on(slot, server -> server.call(commands -> commands.get(names.floor(slot))))
                .thenApply(stored -> stored == null ? "" : new String(stored, US_ASCII))
                .thenApply(floor -> floor.matches("[0-9]{1,16}") ? Long.parseLong(floor) + 1 : 0);
    }

    private int endOfBatch(int from) {
        return Math.min(from + SLOTS_PER_BATCH, names.isCluster() ? SlotHash.SLOT_COUNT : 1);
    }

    private CompletionStage<Void> raiseSlots(int from, long floor) {
        int to = endOfBatch(from);
        return from >= to
                ? completedFuture(null)
                : Stages.all(IntStream.range(from, to).boxed().toList(), slot -> run(slot, floor, names.floor(slot)))
                        .thenCompose(raised -> raiseSlots(to, floor));
    }

    private CompletionStage<Void> endEpochs(ScanCursor from, long floor) {
        return scan.list(TopicFilter.ALL, from, BATCH, TopicScan.State::continuesItsEpoch)
                .thenCompose(page -> Stages.all(page.topics(), topic -> endEpoch(topic, floor))
                        .thenCompose(ended -> page.next() == null
                                ? completedFuture(null)
                                : endEpochs(ScanCursor.parse(page.next()), floor)));
    }

    private CompletionStage<List<?>> endEpoch(String topic, long floor) {
        int slot = names.slot(topic);
        return run(slot, floor, names.floor(slot), names.state(topic));
    }

    private CompletionStage<List<?>> run(int slot, long floor, byte[]... keys) {
        byte[][] arguments = {ScriptArguments.ascii(floor)};
        return topology.on(slot, server -> server.run(Kind.RAISE, keys, arguments));
    }

    private static CompletionStage<Void> incomplete(Throwable failure) {
        Throwable cause = Futures.unwrap(failure);
        return CompletableFuture.failedFuture(new OutcomeUnknownException(
                "the epoch may have been raised for only some topics; repeat the call: " + cause.getMessage(), cause));
    }
}
