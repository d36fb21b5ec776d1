package io.distsync.backend.redis;

import io.distsync.backend.Change;
import io.distsync.backend.redis.internal.connection.Topology;
import io.distsync.backend.redis.internal.script.Names;
import io.distsync.backend.redis.internal.script.Scripts.Kind;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
     * Threads. Any thread may confirm or keep a commit. The thread that sets `flushing` sends the queued notices. The
     * scheduler thread clears the flag and checks the queue again.
     */

    private static final Logger log = LoggerFactory.getLogger(Outbox.class);

    /** Notices within this interval share one command. No caller waits for them. */
    private static final Duration FLUSH_INTERVAL = Duration.ofMillis(10);

    private static final int COMMITS_PER_COMMAND = 512;

    private static final String CONFIRM = "c";
    private static final String KEEP = "k";

    private final Topology topology;
    private final Names names;
    private final Feeds feeds;
    private final TopicScripts scripts;
    private final Broadcaster broadcaster;
    private final Scheduler scheduler;
    private final OverdueCommits overdue;

    private final Queue<Notice> notices = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean flushing = new AtomicBoolean();
    private final AtomicLong abandoned = new AtomicLong();

    /** A call of {@code outbox.lua} that takes a list of members. */
    private record Command(String operation, int slot) {}

    private record Notice(Command command, String member) {}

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
        this.overdue = new OverdueCommits(
                topology, names, broadcaster, scheduler, (slot, member) -> sendLater(CONFIRM, slot, member));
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
        sendLater(CONFIRM, topic, last);
    }

    /**
     * Keeps other nodes from taking over a commit for the next five seconds, because this node is still broadcasting it.
     * Without this call, a commit is overdue after two seconds.
     *
     * @param last the version of the last change of the commit
     */
    public void keep(String topic, Version last) {
        sendLater(KEEP, topic, last);
    }

    /**
     * Removes a commit that cannot be broadcast, and counts it as {@linkplain #lost() lost}.
     *
     * @param last the version of the last change of the commit
     */
    public void abandon(String topic, Version last) {
        abandoned.incrementAndGet();
        confirm(topic, last);
    }

    /** Returns the number of unconfirmed commits of all nodes, as of the last poll. */
    public long waiting() {
        return overdue.backlogs().stream().mapToLong(OutboxBacklog::waiting).sum();
    }

    /** Describes a backlog that is old or fills half of the outbox, or returns {@code null} if there is none. */
    public @Nullable String problem() {
        return overdue.backlogs().stream()
                .map(OutboxBacklog::problem)
                .filter(Objects::nonNull)
                .findAny()
                .orElse(null);
    }

    /** Returns the number of commits that left the outbox without a confirmed broadcast. Only one node counts each of them. */
    public long lost() {
        return abandoned.get() + overdue.lost();
    }

    /** Broadcasts the overdue commits of a slot. Each sweep of the slot calls this method. */
    void poll(int slot) {
        overdue.poll(slot);
    }

    private void sendLater(String operation, String topic, Version last) {
        sendLater(operation, names.slot(topic), last.epoch() + "-" + last.revision() + " " + topic);
    }

    private void sendLater(String operation, int slot, String member) {
        notices.add(new Notice(new Command(operation, slot), member));
        flush();
    }

    private void flush() {
        if (flushing.compareAndSet(false, true)) {
            send();
        }
    }

    private void send() {
        Map<Command, List<String>> commands = new HashMap<>();
        int count = 0;
        Notice next = notices.poll();
        while (next != null) {
            commands.computeIfAbsent(next.command(), absent -> new ArrayList<>())
                    .add(next.member());
            count++;
            next = count == COMMITS_PER_COMMAND ? null : notices.poll();
        }
        List<CompletableFuture<?>> sent = new ArrayList<>(commands.size());
        commands.forEach((command, members) -> sent.add(run(command, members)));
        boolean wasFull = count == COMMITS_PER_COMMAND;
        var unused = CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        log.debug("Failed to confirm or keep commits of the outbox", failure);
                    }
                    scheduler.schedule(this::sendMore, wasFull ? Duration.ZERO : FLUSH_INTERVAL);
                });
    }

    private void sendMore() {
        flushing.set(false);
        if (!notices.isEmpty()) {
            flush();
        }
    }

    private CompletableFuture<?> run(Command command, List<String> members) {
        byte[][] arguments = OverdueCommits.arguments(Stream.concat(Stream.of(command.operation()), members.stream()));
        return topology.on(
                        command.slot(), server -> server.run(Kind.OUTBOX, names.outboxKeys(command.slot()), arguments))
                .toCompletableFuture();
    }
}
