package io.distsync.backend.raft;

import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.admin.StaleActionException;
import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.backend.raft.internal.disk.Settings;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.internal.message.Text;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The kind {@code raft}: one resource for each member. Each member describes itself, so a listing needs no majority. Thread-safe.
 */
final class RaftInventory implements ResourceKind {

    private static final String LEAD = "lead";
    private static final String SNAPSHOT = "snapshot";

    private final RaftNode node;
    private final MemberCalls calls;
    private final Duration timeout;

    RaftInventory(RaftNode node, Duration timeout) {
        this.node = node;
        this.calls = node.calls();
        this.timeout = timeout;
    }

    @Override
    public String name() {
        return "raft";
    }

    @Override
    public ResourcePage list(ResourceQuery query) {
        return ResourcePage.of(describeAll(), query);
    }

    @Override
    public Optional<Resource> find(String id, ResourceQuery query) {
        return describeAll().stream().filter(member -> member.id().equals(id)).findAny();
    }

    private List<Resource> describeAll() {
        Map<Peer, Reply> replies = askAll();
        RaftStatus local = node.status();
        long commitIndex = replies.values().stream()
                .mapToLong(reply -> reply instanceof Reply.Status status ? status.commitIndex() : -1)
                .max()
                .orElse(-1);
        List<Resource> members = new ArrayList<>();
        replies.forEach((peer, reply) -> members.add(
                reply instanceof Reply.Status status
                        ? describe(peer, status, Math.max(0, commitIndex - status.appliedIndex()))
                        : describeFromOutside(peer, reply, local)));
        return members;
    }

    /** A member that is silent for two election timeouts is of no use to the cluster, so the listing does not wait longer. */
    private Map<Peer, Reply> askAll() {
        Duration patience = Collections.min(
                List.of(timeout, calls.settings().electionTimeout().multipliedBy(2)));
        Map<Peer, CompletableFuture<Reply>> asked = new HashMap<>();
        for (Peer peer : calls.members()) {
            Reply silence =
                    new Reply.Unavailable("member '" + peer.name() + "' does not reply within " + Text.of(patience));
            asked.put(
                    peer,
                    calls.status(peer)
                            .toCompletableFuture()
                            .completeOnTimeout(silence, patience.toNanos(), TimeUnit.NANOSECONDS));
        }
        Map<Peer, Reply> replies = new HashMap<>();
        asked.forEach((peer, reply) -> replies.put(peer, reply.join()));
        return replies;
    }

    static Resource describe(Peer peer, Reply.Status status, long lag) {
        boolean running = status.role() != RaftStatus.Role.DOWN && status.role() != RaftStatus.Role.JOINING;
        boolean lagging = running && lag > Settings.MAX_HEALTHY_LAG;
        String role = status.role().name().toLowerCase(Locale.ROOT);
        String state = !running ? role : lagging ? "lagging" : status.hasMajority() ? "up" : "stale";
        Resource.Builder member = start(peer, running ? role : configuredRole(peer), state)
                .detail("lag", lag)
                .detail("term", Long.toString(status.term()))
                .detail("appliedIndex", status.appliedIndex())
                .detail("snapshotIndex", status.snapshotIndex());
        if (lagging) {
            member.problem("This member is " + lag + " log entries behind.");
        }
        if (status.problem() != null) {
            member.problem(sentence(status.problem()));
        } else if (!running) {
            member.problem("This member is " + role + ".");
        }
        if (state.equals("up") && status.role() == RaftStatus.Role.FOLLOWER) {
            member.offer(offerToLead(status.term()));
        }
        if (running) {
            member.offer(new Resource.Offer(
                    SNAPSHOT,
                    "",
                    Long.toString(status.term()),
                    "The member writes its whole state to disk and shortens its log. A snapshot is not a backup."));
        }
        return member.build();
    }

    /** Describes a member that is silent, as far as this member knows it. */
    private static Resource describeFromOutside(Peer peer, Reply failure, RaftStatus local) {
        Resource.Builder member =
                start(peer, configuredRole(peer), "unreachable").problem(sentence(failure.reason()));
        local.members().stream()
                .filter(known -> known.name().equals(peer.name()))
                .forEach(known -> member.detail("lag", known.lag()));
        return member.build();
    }

    private static Resource.Builder start(Peer peer, String role, String state) {
        return Resource.builder(peer.name(), peer.name())
                .detail("address", peer.address())
                .detail("role", role)
                .detail("state", state);
    }

    private static String configuredRole(Peer peer) {
        return peer.voter() ? "voter" : "listener";
    }

    private static Resource.Offer offerToLead(long term) {
        return new Resource.Offer(
                LEAD,
                "",
                Long.toString(term),
                "Calls wait until this member has taken over. Locks and leases continue.");
    }

    private static String sentence(String text) {
        return Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".";
    }

    @Override
    public void perform(Action action) {
        if (!action.name().equals(LEAD) && !action.name().equals(SNAPSHOT)) {
            throw action.unknown();
        }
        String name = Peer.checkName("member name", action.id());
        long term = termOf(action);
        if (calls.members().stream().noneMatch(member -> member.name().equals(name))) {
            throw new StaleActionException(action, "the cluster has no such member");
        }
        CompletionStage<Void> result = node.perform(
                () -> action.name().equals(LEAD) ? calls.lead(name, term) : calls.snapshot(name, term),
                reason -> new StaleActionException(action, reason));
        try {
            result.toCompletableFuture().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw new OutcomeUnknownException(action + " has not finished within " + Text.of(timeout), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OutcomeUnknownException("the wait for " + action + " was interrupted", e);
        }
    }

    private static long termOf(Action action) {
        if (!action.expected().matches("\\d{1,18}")) {
            throw new IllegalArgumentException(
                    "expected must be a term, but is '" + Text.quote(action.expected()) + "'");
        }
        return Long.parseLong(action.expected());
    }
}
