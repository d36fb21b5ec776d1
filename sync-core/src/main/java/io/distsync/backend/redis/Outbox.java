package io.distsync.backend.redis;

import io.distsync.backend.Change;
import io.distsync.backend.redis.internal.RedisLogEvent;
import io.distsync.backend.redis.internal.connection.ConcurrencyLimit;
import io.distsync.backend.redis.internal.connection.Failures;
import io.distsync.backend.redis.internal.connection.Server;
import io.distsync.backend.redis.internal.connection.Topology;
import io.distsync.backend.redis.internal.script.LogEntries;
import io.distsync.backend.redis.internal.script.Names;
import io.distsync.backend.redis.internal.script.Replies;
import io.distsync.backend.redis.internal.script.ScriptArguments;
import io.distsync.backend.redis.internal.script.Scripts;
import io.distsync.backend.redis.internal.script.Scripts.Kind;
import io.distsync.backend.support.MalformedDataException;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.log.LogEvent;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The commits whose broadcast is not confirmed yet. Redis adds each commit to the outbox atomically, so the broadcast
 * survives a crash of the sender. Every node polls for overdue commits and passes them to its {@link Broadcaster}. A
 * duplicate broadcast is harmless. If a log discards a commit that still waits, {@code unsent.lua} saves a copy.
 *
 * <p>This is the transactional outbox pattern (Chris Richardson, "Microservices Patterns", 2018, 3.3).
 */
public final class Outbox {

    /*
     * Threads. The scheduler thread polls, and replies arrive on driver threads. Any thread may confirm. The thread
     * that sets `flushing` sends the queued confirmations. The scheduler thread clears the flag and checks the queue
     * again.
     */

    private static final Logger log = LoggerFactory.getLogger(Outbox.class);

    private static final Duration OVERDUE_AFTER = Duration.ofSeconds(2);

    /** Confirmations within this interval share one command. No caller waits for them. */
    private static final Duration FLUSH_INTERVAL = Duration.ofMillis(10);

    private static final int COMMITS_PER_POLL = 128;
    private static final int COMMITS_PER_COMMAND = 512;

    /** The driver thread decodes and sends each commit, so heartbeats and calls wait behind the reads in flight. */
    private static final int READS_IN_FLIGHT = 8;

    private static final byte[] POLL = {'p'};
    private static final byte[] READ = {'r'};
    private static final byte[] CONFIRM = {'c'};

    private static final Pattern COMMIT = Pattern.compile("[0-9]{1,19}-[0-9]{1,19} [A-Za-z0-9._:/-]{1,200}");

    private final Topology topology;
    private final Names names;
    private final Feeds feeds;
    private final TopicScripts scripts;
    private final Broadcaster broadcaster;
    private final Scheduler scheduler;

    private final Queue<Confirmed> confirmed = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean flushing = new AtomicBoolean();
    private final AtomicLong lost = new AtomicLong();
    private final AtomicLong missingCommits = new AtomicLong();
    private final AtomicLong failedReads = new AtomicLong();
    private final ConcurrencyLimit reads = new ConcurrencyLimit(READS_IN_FLIGHT);

    /** The overdue members that this node has taken and not yet passed to the broadcaster. */
    private final Set<String> taken = ConcurrentHashMap.newKeySet();

    private final Map<Integer, Long> waiting = new ConcurrentHashMap<>();

    private record Confirmed(int slot, String member) {}

    Outbox(
            Topology topology,
            Names names,
            Feeds feeds,
            TopicScripts scripts,
            Broadcaster broadcaster,
            Scheduler scheduler) {
        this.topology = topology;
        this.names = names;
        this.feeds = feeds;
        this.scripts = scripts;
        this.broadcaster = broadcaster;
        this.scheduler = scheduler;
    }

    /** Adds jitter to the age limit. Otherwise the same node would always be the first to find an overdue commit. */
    private static byte[][] arguments(int limit) {
        long minAgeMillis = OVERDUE_AFTER.toMillis() + Randomness.current().nextLong(OVERDUE_AFTER.toMillis() / 4);
        return new byte[][] {POLL, ScriptArguments.ascii(minAgeMillis), ScriptArguments.ascii(limit)};
    }

    /** Delivers a complete broadcast commit to the subscriptions of this node, once Redis has announced it. */
    public void deliver(String topic, List<Change> commit) {
        feeds.deliver(topic, commit, version -> reportIfForeign(topic, version));
    }

    /** Asks the log, because a duplicate or a late commit of this store has no announcement either. */
    private void reportIfForeign(String topic, Version version) {
        scripts.history(topic, version, 1).whenComplete((after, failure) -> {
            if (failure != null) {
                log.debug("Failed to look up version {} of topic '{}'", version, topic, failure);
            } else if (BroadcastGate.isForeign(version, after) && !feeds.mayReceiveLostCommits()) {
                broadcaster.onForeign(topic, version);
            }
        });
    }

    /** Returns whether this node has a subscription to the topic. */
    public boolean isFollowed(String topic) {
        return feeds.isFollowed(topic);
    }

    /**
     * Removes a commit after its successful broadcast. The removal is asynchronous. If it fails, the commit is
     * broadcast again.
     *
     * @param last the version of the last change of the commit
     */
    public void confirm(String topic, Version last) {
        removeLater(topic, last.epoch() + "-" + last.revision());
    }

    /**
     * Removes a commit that cannot be broadcast, and counts it as {@linkplain #lost() lost}.
     *
     * @param last the version of the last change of the commit
     * @since 0.3.0
     */
    public void abandon(String topic, Version last) {
        lost.incrementAndGet();
        confirm(topic, last);
    }

    /** Returns the number of unconfirmed commits of all nodes, as of the last poll. */
    public long waiting() {
        return waiting.values().stream().mapToLong(Long::longValue).sum();
    }

    /**
     * Returns the number of commits that left the outbox without a confirmed broadcast. Only one node counts each of them.
     *
     * @since 0.3.0
     */
    public long lost() {
        return lost.get();
    }

    private void removeLater(String topic, String id) {
        removeLater(names.slot(topic), id + " " + topic);
    }

    private void removeLater(int slot, String member) {
        confirmed.add(new Confirmed(slot, member));
        flush();
    }

    /** A node of an earlier release or in Redis mode has trimmed the log, or the log was deleted. */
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

    private void flush() {
        if (flushing.compareAndSet(false, true)) {
            send();
        }
    }

    private void send() {
        Map<Integer, List<byte[]>> bySlot = new HashMap<>();
        int count = 0;
        Confirmed next = confirmed.poll();
        while (next != null) {
            bySlot.computeIfAbsent(next.slot(), absent -> new ArrayList<>())
                    .add(next.member().getBytes(StandardCharsets.ISO_8859_1));
            count++;
            next = count == COMMITS_PER_COMMAND ? null : confirmed.poll();
        }
        List<CompletableFuture<?>> sent = new ArrayList<>(bySlot.size());
        bySlot.forEach((slot, members) -> sent.add(remove(slot, members)));
        var unused = CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        log.debug("Failed to remove broadcast commits from the outbox", failure);
                    }
                    scheduler.schedule(
                            this::sendMore, confirmed.size() < COMMITS_PER_COMMAND ? FLUSH_INTERVAL : Duration.ZERO);
                });
    }

    private void sendMore() {
        flushing.set(false);
        if (!confirmed.isEmpty()) {
            flush();
        }
    }

    private CompletableFuture<?> remove(int slot, List<byte[]> members) {
        byte[][] arguments = Stream.concat(Stream.of(CONFIRM), members.stream()).toArray(byte[][]::new);
        return topology.on(slot, server -> server.run(Kind.OUTBOX, names.outboxKeys(slot), arguments))
                .toCompletableFuture();
    }

    /** Broadcasts the overdue commits of a slot. Each sweep of the slot calls this method. */
    void poll(int slot) {
        Server server = topology.at(slot);
        if (server == null || !server.isConnected()) {
            return;
        }
        boolean takesMore = taken.size() < COMMITS_PER_POLL && broadcaster.isAble();
        server.run(Kind.OUTBOX, names.outboxKeys(slot), arguments(takesMore ? COMMITS_PER_POLL : 0))
                .whenComplete((reply, failure) -> {
                    if (failure != null) {
                        log.debug("Failed to poll the outbox", failure);
                        return;
                    }
                    try {
                        onPollReply(server, slot, reply);
                    } catch (RuntimeException e) {
                        RedisLogEvent.OUTBOX_UNREADABLE.on(log).setCause(e).log("Failed to read the outbox");
                    }
                });
    }

    private void onPollReply(Server server, int slot, List<?> reply) {
        waiting.put(slot, Replies.number(reply, 0));
        long dropped = Replies.number(reply, 1);
        if (dropped > 0) {
            lost.addAndGet(dropped);
            RedisLogEvent.OUTBOX_OVERFLOWED
                    .on(log)
                    .log(
                            "Dropped {} commits from the outbox, which exceeded its limit of {} bytes. Subscriptions "
                                    + "are not affected, but other consumers miss them",
                            dropped,
                            Scripts.OUTBOX_BYTES);
        }
        for (int i = 2; i < reply.size(); i++) {
            String member = new String(Replies.bytes(reply, i), StandardCharsets.ISO_8859_1);
            String topic = member.substring(member.indexOf(' ') + 1);
            if (COMMIT.matcher(member).matches() && names.slot(topic) == slot) {
                if (taken.add(member)) {
                    reads.submit(() -> broadcast(server, topic, member.substring(0, member.indexOf(' '))))
                            .whenComplete((commit, failure) -> taken.remove(member));
                }
            } else {
                RedisLogEvent.OUTBOX_ENTRY_FOREIGN
                        .on(log)
                        .log("Removed malformed member '{}' from the outbox", MalformedDataException.printable(member));
                removeLater(slot, member);
            }
        }
    }

    private CompletionStage<List<Change>> broadcast(Server server, String topic, String id) {
        if (!server.isConnected()) {
            return CompletableFuture.completedFuture(List.of()); // A later poll finds the commit again.
        }
        byte[][] arguments = {READ, id.getBytes(StandardCharsets.US_ASCII), topic.getBytes(StandardCharsets.US_ASCII)};
        CompletionStage<List<Change>> read = server.run(Kind.OUTBOX, names.outboxKeysWithLog(topic), arguments)
                .thenApply(reply -> {
                    if (Replies.number(reply, 0) > 0) {
                        logMissingCommit(topic, id);
                    }
                    return reply.size() == 1 ? List.of() : LogEntries.commit(id, Replies.bytes(reply, 1));
                });
        return read.whenComplete((commit, failure) -> {
            if (failure != null && Failures.unwrap(failure) instanceof MalformedDataException) {
                RedisLogEvent.OUTBOX_COMMIT_FOREIGN
                        .on(log)
                        .setCause(failure)
                        .log("The log of topic '{}' has a malformed commit {}, which is not broadcast", topic, id);
                removeLater(topic, id);
            } else if (failure != null && LogEvent.shouldLogOccurrence(failedReads.incrementAndGet())) {
                RedisLogEvent.OUTBOX_READ_FAILED
                        .on(log)
                        .log(
                                "Failed to read the log of topic '{}' for the broadcast of commit {}: {}",
                                topic,
                                id,
                                failure.toString());
            } else if (failure == null && !commit.isEmpty()) {
                broadcaster.broadcast(topic, commit);
            }
        });
    }
}
