package io.distsync.backend.redis;

import io.distsync.backend.redis.Scripts.Kind;
import io.distsync.backend.support.KeyText;
import io.distsync.backend.support.MalformedDataException;
import io.distsync.backend.support.VersionText;
import io.distsync.log.LogEvent;
import io.distsync.time.Scheduler;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Expires entries whose leases have ended, drops idle topics, and verifies the heads of followed topics in rotation. Every node
 * does all of this. Two nodes may sweep the same topic at the same time: the second one finds nothing to do.
 */
final class Sweeper {

    /*
     * Threads. Timers run on the scheduler; answers come on threads of the driver. A slot is swept in batches, one after the
     * other, by whichever thread completes the last answer of a batch; `underWay` keeps the next round from joining in.
     */

    private static final Logger log = LoggerFactory.getLogger(Sweeper.class);

    private static final byte[] HEAD = "head".getBytes(StandardCharsets.US_ASCII);

    /** A few milliseconds of work for a server, during which it answers nobody else. */
    private static final int TOPICS_A_BATCH = 100;

    /** So many entries a call expires at the most, see sweep.lua: there may be more. */
    private static final int MOST_EXPIRED = 100;

    private static final CompletionStage<Void> DONE = CompletableFuture.completedFuture(null);

    /** Within this time each head is verified at least once. */
    private static final Duration ROTATION = Duration.ofSeconds(45);

    private final Topology topology;
    private final Names names;
    private final Feeds feeds;
    private final DueSlots slots;
    private final Duration interval;
    private final Duration heartbeat;
    private final Duration absence;
    private final @Nullable Outbox outbox;
    private final Scheduler scheduler;

    private final Set<Integer> underWay = ConcurrentHashMap.newKeySet();
    private final AtomicLong malformed = new AtomicLong();

    /**
     * @param outbox looked into as often, or {@code null} if there is none
     */
    Sweeper(
            Topology topology,
            Names names,
            Feeds feeds,
            DueSlots slots,
            Duration interval,
            ServerSettings settings,
            @Nullable Outbox outbox,
            Scheduler scheduler) {
        this.topology = topology;
        this.names = names;
        this.feeds = feeds;
        this.slots = slots;
        this.interval = interval;
        this.heartbeat = settings.heartbeat();
        this.absence = settings.maxReconnectTime();
        this.outbox = outbox;
        this.scheduler = scheduler;
    }

    void start() {
        long first = ThreadLocalRandom.current().nextLong(interval.toNanos()) + 1; // nodes started together spread out
        scheduler.schedule(this::sweep, Duration.ofNanos(first));
        scheduler.schedule(this::verifyHeads, heartbeat);
    }

    private void sweep() {
        slots.nextRound().forEach(this::sweepSlot);
        scheduler.schedule(this::sweep, interval);
    }

    private void sweepSlot(int slot) {
        Server server = topology.at(slot);
        if (server == null || !server.isConnected()) {
            slots.expect(slot, 0);
            return;
        }
        if (outbox != null) {
            outbox.look(slot);
        }
        if (underWay.add(slot)) {
            sweepBatch(server, slot);
        }
    }

    /** Sweeps a batch of the topics that are due, and the next one at once if there may be more. */
    private void sweepBatch(Server server, int slot) {
        byte[][] keys = {names.expiring(slot), names.due(slot)};
        byte[][] arguments = {Arguments.ascii(TOPICS_A_BATCH), Arguments.ascii(interval.toMillis())};
        server.run(Kind.DUE, keys, arguments)
                .thenCompose(reply -> {
                    CompletableFuture<?>[] sweeps = reply.stream()
                            .skip(1)
                            .map(topic ->
                                    sweepOrRemove(server, slot, (byte[]) topic).toCompletableFuture())
                            .toArray(CompletableFuture[]::new);
                    return CompletableFuture.allOf(sweeps).thenApply(done -> Replies.number(reply, 0));
                })
                .whenComplete((again, failure) -> {
                    if (failure == null && again == 0) {
                        sweepBatch(server, slot);
                        return;
                    }
                    underWay.remove(slot);
                    if (failure != null) {
                        log.debug("looking for due topics failed", failure);
                        slots.expect(slot, 0);
                    } else if (again > 0) {
                        slots.expect(slot, again);
                    }
                });
    }

    /** Removes what is not the name of a topic, because nothing else would, and it would take the place of others in each batch. */
    private CompletionStage<Void> sweepOrRemove(Server server, int slot, byte[] name) {
        String topic;
        try {
            topic = Limits.checkTopic(KeyText.decode(name));
        } catch (MalformedDataException | IllegalArgumentException e) {
            LogEvent.SWEEP_TOPIC_FOREIGN
                    .on(log)
                    .log(
                            "among the topics in which something is due is none of ours, which is removed: {}",
                            e.getMessage());
            for (byte[] key : List.of(names.due(slot), names.expiring(slot))) {
                var unused = server.call(commands -> commands.zrem(key, name));
            }
            return DONE;
        }
        return sweep(server, topic);
    }

    /** Completes when nothing is due in the topic any more, or the sweep has failed. */
    private CompletionStage<Void> sweep(Server server, String topic) {
        return server.run(Kind.SWEEP, names.keys(topic), Arguments.sweep(topic, absence))
                .handle((reply, failure) -> {
                    try {
                        if (failure == null) {
                            return Replies.sweep(topic, reply) >= MOST_EXPIRED;
                        }
                        log.debug("sweeping topic '{}' failed", topic, failure);
                    } catch (RuntimeException e) {
                        LogEvent.SWEEP_FAILED.on(log).setCause(e).log("topic '{}' cannot be swept", topic);
                    }
                    return false;
                })
                .thenCompose(more -> more ? sweep(server, topic) : DONE);
    }

    private void verifyHeads() {
        int count = (int) Math.ceil((double) feeds.topics() * heartbeat.toNanos() / ROTATION.toNanos());
        for (String topic : feeds.toVerify(count)) {
            Server server = topology.at(names.slot(topic));
            if (server != null) {
                server.call(commands -> commands.hget(names.state(topic), HEAD)).whenComplete((head, failure) -> {
                    if (failure == null) {
                        verified(topic, head);
                    }
                });
            }
        }
        scheduler.schedule(this::verifyHeads, heartbeat);
    }

    /** Of a head that is none, callers are told with what they ask; views keep what they have. */
    private void verified(String topic, byte @Nullable [] head) {
        try {
            feeds.head(topic, head == null ? Version.ABSENT : VersionText.parse(head));
        } catch (MalformedDataException e) {
            if (LogEvent.isMilestone(malformed.incrementAndGet())) {
                LogEvent.FEED_HEAD_FOREIGN
                        .on(log)
                        .log("topic '{}': its head is not one of ours: {}", topic, e.getMessage());
            }
        }
    }
}
