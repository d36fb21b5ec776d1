package io.distsync.backend.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.distsync.backend.Change;
import io.distsync.backend.redis.internal.RedisLogEvent;
import io.distsync.backend.redis.internal.connection.ConcurrencyLimit;
import io.distsync.backend.redis.internal.connection.Server;
import io.distsync.backend.redis.internal.connection.Topology;
import io.distsync.backend.redis.internal.script.LogEntries;
import io.distsync.backend.redis.internal.script.Names;
import io.distsync.backend.redis.internal.script.Replies;
import io.distsync.backend.redis.internal.script.Scripts.Kind;
import io.distsync.backend.support.MalformedDataException;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.log.LogEvent;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes over the commits of the {@link Outbox} that have no working sender, and passes them to the {@link Broadcaster}. A full page
 * leads to the next poll at once, so only the broadcaster limits the rate.
 */
final class OverdueCommits {

    /* Threads. Sweeps poll on the scheduler thread. Replies, and the calls that follow them, run on driver threads. */

    private static final Logger log = LoggerFactory.getLogger(Outbox.class);

    private static final Duration OVERDUE_AFTER = Duration.ofSeconds(2);
    private static final Duration PAUSE_WHILE_FULL = Duration.ofMillis(25);
    private static final int COMMITS_PER_POLL = 512;

    /** The driver thread decodes and sends each commit, so heartbeats and calls wait behind the reads in flight. */
    private static final int READS_IN_FLIGHT = 8;

    /** The index of the first taken member in the reply to a poll. */
    private static final int FIRST_MEMBER = 6;

    private static final Pattern COMMIT = Pattern.compile("[0-9]{1,19}-[0-9]{1,19} [A-Za-z0-9._:/-]{1,200}");

    private final Topology topology;
    private final Names names;
    private final Broadcaster broadcaster;
    private final Scheduler scheduler;
    private final BiConsumer<Integer, String> removal;

    private final AtomicLong lost = new AtomicLong();
    private final AtomicLong missingCommits = new AtomicLong();
    private final AtomicLong failedReads = new AtomicLong();
    private final ConcurrencyLimit reads = new ConcurrencyLimit(READS_IN_FLIGHT);
    private final Map<Integer, OutboxBacklog> backlogs = new ConcurrentHashMap<>();

    /** The number of commits that this node has taken and not yet passed to the broadcaster. */
    private final AtomicInteger taken = new AtomicInteger();

    /** @param removal removes a member from the outbox of a slot */
    OverdueCommits(
            Topology topology,
            Names names,
            Broadcaster broadcaster,
            Scheduler scheduler,
            BiConsumer<Integer, String> removal) {
        this.topology = topology;
        this.names = names;
        this.broadcaster = broadcaster;
        this.scheduler = scheduler;
        this.removal = removal;
    }

    /** Returns the state of each slot's outbox, as of its last poll. */
    Collection<OutboxBacklog> backlogs() {
        return backlogs.values();
    }

    /** Returns the number of commits that this node has found to be dropped or missing. */
    long lost() {
        return lost.get();
    }

    void poll(int slot) {
        Server server = topology.at(slot);
        if (server == null || !server.isConnected()) {
            return;
        }
        boolean isAble = broadcaster.isAble();
        boolean takesMore = isAble && taken.get() < COMMITS_PER_POLL && !broadcaster.isFull();
        // Without jitter, the same node would always be the first to find an overdue commit.
        long minAgeMillis = OVERDUE_AFTER.toMillis() + Randomness.current().nextLong(OVERDUE_AFTER.toMillis() / 4);
        String watched = backlogs.getOrDefault(slot, OutboxBacklog.EMPTY).watched();
        byte[][] arguments =
                arguments(Stream.of("p", minAgeMillis, takesMore ? COMMITS_PER_POLL : 0, isAble ? 1 : 0, watched));
        server.run(Kind.OUTBOX, names.outboxKeys(slot), arguments).whenComplete((reply, failure) -> {
            if (failure != null) {
                log.debug("Failed to poll the outbox", failure);
                return;
            }
            try {
                recordBacklog(slot, reply);
                take(server, slot, reply);
            } catch (RuntimeException e) {
                RedisLogEvent.OUTBOX_UNREADABLE.on(log).setCause(e).log("Failed to read the outbox");
            }
        });
    }

    private void recordBacklog(int slot, List<?> reply) {
        long dropped = Replies.number(reply, 2);
        long limit = Replies.number(reply, 4);
        backlogs.put(
                slot,
                backlogs.getOrDefault(slot, OutboxBacklog.EMPTY)
                        .afterPoll(
                                Replies.number(reply, 0),
                                Replies.number(reply, 1),
                                Replies.number(reply, 3),
                                limit,
                                new String(Replies.bytes(reply, 5), ISO_8859_1)));
        if (dropped > 0) {
            lost.addAndGet(dropped);
            RedisLogEvent.OUTBOX_OVERFLOWED
                    .on(log)
                    .log(
                            "Dropped {} commits from the outbox, which may use {} bytes (sync.kafka.outbox-limit, or what "
                                    + "Redis can spare). Subscriptions are not affected, but other consumers miss them",
                            dropped,
                            limit);
        }
    }

    private void take(Server server, int slot, List<?> reply) {
        Map<String, List<String>> idsByTopic = new LinkedHashMap<>();
        for (int i = FIRST_MEMBER; i < reply.size(); i++) {
            String member = new String(Replies.bytes(reply, i), ISO_8859_1);
            String topic = member.substring(member.indexOf(' ') + 1);
            if (COMMIT.matcher(member).matches() && names.slot(topic) == slot) {
                idsByTopic
                        .computeIfAbsent(topic, absent -> new ArrayList<>())
                        .add(member.substring(0, member.indexOf(' ')));
            } else {
                RedisLogEvent.OUTBOX_ENTRY_FOREIGN
                        .on(log)
                        .log("Removed malformed member '{}' from the outbox", MalformedDataException.printable(member));
                removal.accept(slot, member);
            }
        }
        long polledMillis = Replies.number(reply, 0);
        List<CompletableFuture<?>> sent = new ArrayList<>();
        idsByTopic.forEach((topic, ids) -> {
            taken.addAndGet(ids.size());
            sent.add(reads.submit(() -> broadcast(server, topic, polledMillis, ids))
                    .whenComplete((done, failure) -> {
                        taken.addAndGet(-ids.size());
                        if (failure != null) {
                            logFailedRead(topic, failure);
                        }
                    })
                    .toCompletableFuture());
        });
        if (reply.size() - FIRST_MEMBER >= COMMITS_PER_POLL) {
            var unused = CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new))
                    .thenCompose(done -> whenNotFull())
                    .thenRun(() -> poll(slot));
        }
    }

    /** Reads and broadcasts the commits, as many at a time as fit a reply. After a failure, a later poll finds them again. */
    private CompletionStage<Void> broadcast(Server server, String topic, long polledMillis, List<String> ids) {
        if (ids.isEmpty() || !server.isConnected()) {
            return CompletableFuture.completedFuture(null);
        }
        byte[][] arguments = arguments(Stream.concat(Stream.of("r", topic, polledMillis), ids.stream()));
        return whenNotFull()
                .thenCompose(ready -> server.run(Kind.OUTBOX, names.outboxKeysWithLog(topic), arguments))
                .thenCompose(reply -> {
                    for (int i = 0; i < reply.size(); i++) {
                        if (reply.get(i) instanceof byte[] record) {
                            broadcast(topic, ids.get(i), record);
                        } else if (Replies.number(reply, i) > 0) {
                            logMissingCommit(topic, ids.get(i));
                        }
                    }
                    return broadcast(server, topic, polledMillis, ids.subList(reply.size(), ids.size()));
                });
    }

    private void broadcast(String topic, String id, byte[] record) {
        List<Change> commit;
        try {
            commit = LogEntries.commit(id, record);
        } catch (MalformedDataException e) {
            RedisLogEvent.OUTBOX_COMMIT_FOREIGN
                    .on(log)
                    .setCause(e)
                    .log("The log of topic '{}' has a malformed commit {}, which is not broadcast", topic, id);
            removal.accept(names.slot(topic), id + " " + topic);
            return;
        }
        broadcaster.broadcast(topic, commit);
    }

    private CompletableFuture<Void> whenNotFull() {
        CompletableFuture<Void> ready = new CompletableFuture<>();
        completeWhenNotFull(ready);
        return ready;
    }

    private void completeWhenNotFull(CompletableFuture<Void> ready) {
        if (broadcaster.isFull()) {
            scheduler.schedule(() -> completeWhenNotFull(ready), PAUSE_WHILE_FULL);
        } else {
            ready.complete(null);
        }
    }

    private void logFailedRead(String topic, Throwable failure) {
        if (LogEvent.shouldLogOccurrence(failedReads.incrementAndGet())) {
            RedisLogEvent.OUTBOX_READ_FAILED
                    .on(log)
                    .log("Failed to read the log of topic '{}' for a broadcast: {}", topic, failure.toString());
        }
    }

    /** A node in Redis mode has trimmed the log, or the log was deleted. */
    private void logMissingCommit(String topic, String id) {
        lost.incrementAndGet();
        long count = missingCommits.incrementAndGet();
        if (LogEvent.shouldLogOccurrence(count)) {
            RedisLogEvent.OUTBOX_COMMIT_MISSING
                    .on(log)
                    .log(
                            "The log of topic '{}' lacks commit {}, so it is not broadcast ({} missing before). "
                                    + "Subscriptions are not affected, but other consumers miss it",
                            topic,
                            id,
                            count - 1);
        }
    }

    /** Encodes the arguments of {@code outbox.lua}. The charset preserves the bytes of a malformed member. */
    static byte[][] arguments(Stream<?> values) {
        return values.map(value -> value.toString().getBytes(ISO_8859_1)).toArray(byte[][]::new);
    }
}
