package io.distsync.backend.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distsync.backend.raft.RaftStartupException.Reason;
import io.distsync.backend.raft.internal.RaftLogEvent;
import io.distsync.backend.raft.internal.disk.FormedCluster;
import io.distsync.backend.raft.internal.disk.Identity;
import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.backend.raft.internal.disk.Settings;
import io.distsync.internal.log.LogEvent;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds this member's cluster and requests admission to it. */
final class Discovery {

    /* Threads. Only the supervisor calls, and poll() does not block. Any thread may read the problem. */

    private static final Logger log = LoggerFactory.getLogger(Discovery.class);

    private final Settings settings;
    private final Router router;
    private final Transport transport;
    private final Liveness liveness;
    private @Nullable CompletableFuture<Survey> survey;
    private CompletableFuture<Reply> admission = completedFuture(new Reply.Done());
    private volatile @Nullable String problem;
    private long reports;

    /** Whether the latest request for admission has failed for a reason that a retry does not remove. */
    private boolean rejected;

    Discovery(Settings settings, Router router, Transport transport, Liveness liveness) {
        this.settings = settings;
        this.router = router;
        this.transport = transport;
        this.liveness = liveness;
    }

    @Nullable
    String problem() {
        return problem;
    }

    /** Refuses a directory whose cluster is foreign to a majority of the configured voters. Blocks. */
    void checkCluster(Identity own) {
        List<String> foreign = own.cluster() == null
                ? List.of()
                : Survey.take(settings, transport).join().foreignTo(own);
        if (foreign.size() > settings.voters().size() / 2) {
            throw new RaftStartupException(
                    Reason.OTHER_CLUSTER,
                    "the directory " + settings.directory() + " belongs to another cluster than the members "
                            + foreign);
        }
    }

    /** Returns whether the other voters are a majority that works without this member. Blocks. */
    boolean isHealthyWithout(Identity own) {
        return Survey.take(settings, transport).join().countUpToDate(own)
                > settings.voters().size() / 2;
    }

    /** Takes the next step. Returns a cluster if the empty directory of this member must now join it. */
    Optional<FormedCluster> poll(Identity own) {
        if (isSettled()) {
            survey = null;
            admission = completedFuture(new Reply.Done());
            rejected = false;
            liveness.setRefused(false);
            report(null);
            return Optional.empty();
        }
        if (survey == null) {
            survey = Survey.take(settings, transport);
        }
        if (!survey.isDone()) {
            return Optional.empty();
        }
        Survey replies = survey.join();
        survey = null;
        if (own.cluster() == null) {
            liveness.setRefused(replies.countRefusing(own) > 0);
            return bootstrap(replies);
        }
        List<String> foreign = replies.foreignTo(own);
        rejected &= !liveness.isConnected();
        String refusal = liveness.isConnected() ? null : requestAdmission(own.self(), replies.peersOf(own));
        liveness.setRefused(
                rejected || replies.countRefusing(own) > settings.voters().size() / 2);
        report(foreign.isEmpty() ? refusal : "the configured members " + foreign + " belong to another cluster");
        return Optional.empty();
    }

    /** A configured voter outside of the membership may run a second cluster, so surveys continue in that case. */
    private boolean isSettled() {
        RaftMembership membership = router.group().map(RunningGroup::membership).orElse(RaftMembership.NONE);
        return liveness.isConnected()
                && settings.voters().keySet().stream()
                        .allMatch(name -> membership.named(name).isPresent());
    }

    private Optional<FormedCluster> bootstrap(Survey replies) {
        BootstrapRule.Decision decision = BootstrapRule.decide(router.greeting(), replies.greetings());
        if (decision instanceof BootstrapRule.Wait wait) {
            report(wait.reason() + (replies.failures().isEmpty() ? "" : " " + replies.failures()));
            return Optional.empty();
        }
        FormedCluster cluster = decision instanceof BootstrapRule.Form form
                ? new FormedCluster(UUID.randomUUID(), form.founders())
                : ((BootstrapRule.Adopt) decision).cluster();
        RaftLogEvent.CLUSTER_FORMED
                .on(log)
                .log(
                        "Raft member '{}' starts with an empty log in cluster '{}' ({})",
                        settings.name(),
                        settings.cluster(),
                        cluster.id());
        report(null);
        return Optional.of(cluster);
    }

    /** Returns why this node is not a member, if it is not. A removed node may not know of its removal, so it asks too. */
    private @Nullable String requestAdmission(Peer self, List<Peer> peers) {
        boolean listed = router.group().filter(RunningGroup::isMember).isPresent();
        if (listed && liveness.outage() == null) {
            return null;
        }
        if (peers.isEmpty()) {
            return listed
                    ? null
                    : "this node has a new directory or address, and no member replies that could admit it";
        }
        if (!admission.isDone()) {
            return problem;
        }
        Reply reply = admission.join();
        rejected = reply instanceof Reply.Rejected;
        admission =
                transport.call(peers.get(ThreadLocalRandom.current().nextInt(peers.size())), new Request.Join(self));
        boolean refused = reply instanceof Reply.Rejected || !(listed || reply instanceof Reply.Done);
        return refused ? "the cluster has not admitted this node: " + reply.reason() : null;
    }

    private void report(@Nullable String current) {
        problem = current;
        reports = current == null ? 0 : reports + 1;
        if (reports >= 16 && LogEvent.shouldLogOccurrence(reports)) { // members rarely start in the same second
            RaftLogEvent.WAITING.on(log).log("Raft member '{}' is waiting: {}", settings.name(), current);
        }
    }
}
