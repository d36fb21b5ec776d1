package io.distsync.shard;

import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.Timers;
import io.distsync.internal.recipe.lease.LeasedEntry;
import io.distsync.lease.FencingToken;
import io.distsync.lease.LossReason;
import io.distsync.shard.GroupState.ShardEntry;
import io.distsync.shard.OwnershipRule.Ownership;
import io.distsync.shard.OwnershipRule.Plan;
import io.distsync.shard.OwnershipRule.Self;
import io.distsync.shard.ShardStatus.Role;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Drives one member. After each event, it consults the rules and sends at most one commit. */
final class MemberDriver {

    /*
     * Threads. Replies, changes, timers and the application's calls become tasks of the group's mailbox, which guards
     * the mutable fields. No task blocks or calls the application, so a blocked listener cannot delay a release.
     */

    private static final Logger log = LoggerFactory.getLogger(MemberDriver.class);

    private final RecipeRuntime runtime;
    private final GroupView view;
    private final Mailbox mailbox;
    private final Timers proposalTimer;
    private final Timers leaveTimer;
    private final GroupWriter writer;
    private final MemberLease memberLease;
    private final LocalShards shards;
    private final ProposalSchedule proposals;
    private final Runnable onTerminated;

    private volatile ShardMember member;
    private Phase phase = Phase.RUNNING;
    private boolean stepRequested;
    private boolean mismatchLogged;

    private enum Phase {
        RUNNING,
        STOPPING_SHARDS,
        LEAVING,
        TERMINATED
    }

    MemberDriver(RecipeRuntime runtime, GroupView view, GroupSettings settings, Runnable onTerminated) {
        this.runtime = runtime;
        this.view = view;
        this.onTerminated = onTerminated;
        member = settings.member();
        mailbox = view.mailbox();
        proposalTimer = new Timers(mailbox, runtime.scheduler());
        leaveTimer = new Timers(mailbox, runtime.scheduler());
        var entries = new LeasedEntry.Context<>(view.map(), runtime.keeper(), mailbox::post);
        writer = new GroupWriter(view, entries, runtime.scheduler(), this::requestStep, this::terminate);
        memberLease = new MemberLease(entries, writer, settings.options().lease(), this::onLeaseLost);
        shards = new LocalShards(runtime, view, settings, this::requestStep);
        proposals = new ProposalSchedule(settings.options());
    }

    void start() {
        view.start(this::requestStep);
        mailbox.post(this::requestStep);
    }

    LocalShards shards() {
        return shards;
    }

    Role role() {
        if (!member.requestsShards()) {
            return Role.OBSERVER;
        }
        int count = view.state().assignment().count();
        if (!memberLease.isValid() || count == 0) {
            return Role.JOINING;
        }
        return count == member.count() ? Role.MEMBER : Role.COUNT_MISMATCH;
    }

    void setWeight(int weight) {
        mailbox.post(() -> {
            if (phase == Phase.RUNNING) {
                applyWeight(weight, StopReason.REASSIGNED);
            }
        });
    }

    /** Stops the shards, removes the member and terminates. */
    void leave() {
        shards.markLeaving();
        mailbox.post(() -> {
            if (phase == Phase.RUNNING) {
                phase = Phase.STOPPING_SHARDS;
                shards.beginClose();
                applyWeight(0, StopReason.CLOSED);
            }
        });
    }

    /** Terminates without waiting for the shards or the store. */
    void abandon() {
        mailbox.post(this::terminate);
    }

    private void applyWeight(int weight, StopReason reason) {
        member = member.withWeight(weight);
        if (!member.requestsShards()) {
            shards.stopAll(reason);
        }
        requestStep();
    }

    private void onLeaseLost(LossReason reason) {
        LogEvent.SHARDS_LEASE_LOST
                .on(log)
                .log("Shard group '{}': this member lost its lease and its shards: {}", view.name(), reason);
        shards.stopAll(StopReason.LOST);
        requestStep();
    }

    /** Queues one step behind the pending events, so that a burst of events shares a commit. */
    private void requestStep() {
        if (!stepRequested) {
            stepRequested = true;
            mailbox.post(this::step);
        }
    }

    private void step() {
        stepRequested = false;
        if (phase == Phase.STOPPING_SHARDS && shards.isEmpty()) {
            phase = Phase.LEAVING;
            leaveTimer.schedule(CloseAwaiter.STORE_TIMEOUT, this::terminate);
        }
        if (phase == Phase.TERMINATED || writer.isBusy()) {
            return;
        }
        if (!member.requestsShards() && shards.isEmpty()) {
            memberLease.end();
        }
        if (memberLease.hasFormerEntry()) {
            memberLease.removeFormerEntry();
        } else if (memberLease.isJoined()) {
            follow(view.state());
        } else if (member.requestsShards()) {
            memberLease.join(member);
        } else if (phase == Phase.LEAVING) {
            terminate();
        }
    }

    private void follow(GroupState state) {
        ShardMember stored = state.members().get(memberLease.id());
        if (writer.isViewBehind()) {
            writer.scheduleRewindCheck();
        } else if (stored == null) {
            // Only the store can confirm the loss, because the view may show a history that the store has lost.
            var unused = memberLease.lease().renewNow(null);
        } else if (!stored.equals(member)) {
            writer.commit(GroupCommits.update(memberLease.id(), member));
        } else if (memberLease.isValid()) {
            logMismatch(state);
            Self self = new Self(memberLease.id(), member, shards.ownerships(), shards.backingOff());
            perform(OwnershipRule.next(self, state), state);
        }
    }

    private void perform(Plan plan, GroupState state) {
        plan.stop().forEach(shards::stop);
        proposalTimer.cancelAll();
        Duration untilProposal =
                proposals.remaining(state, memberLease.id(), runtime.time().nanos());
        if (Duration.ZERO.equals(untilProposal)) {
            assign(Objects.requireNonNull(state.proposal()).assignment(), state);
        } else if (!plan.release().isEmpty()) {
            writer.commit(GroupCommits.release(plan.release()));
        } else if (!plan.acquire().isEmpty()) {
            acquire(plan.acquire(), state);
        } else if (untilProposal != null) {
            proposalTimer.schedule(untilProposal, this::requestStep);
        }
    }

    private void assign(Assignment next, GroupState state) {
        writer.commit(GroupCommits.assign(next, state), List.of(), committed -> logAssignment(next));
    }

    private void acquire(List<ShardEntry> entries, GroupState state) {
        LeasedEntry<StoredGroupEntry> lease = memberLease.lease();
        FencingToken generation = state.generation();
        writer.commit(
                GroupCommits.acquire(memberLease.id(), entries, state.assignmentVersion()), List.of(), committed -> {
                    if (lease.isValid() && member.requestsShards()) {
                        Map<Integer, Ownership> ownerships = new TreeMap<>();
                        for (int i = 0; i < entries.size(); i++) {
                            Version version =
                                    committed.written().get(i).versioned().version();
                            ownerships.put(entries.get(i).shard(), new Ownership(version, generation));
                        }
                        shards.start(ownerships, lease);
                    }
                });
    }

    private void logAssignment(Assignment assignment) {
        LogEvent.SHARDS_ASSIGNED
                .on(log)
                .log(
                        "Shard group '{}': divided {} shards among {} members",
                        view.name(),
                        assignment.count(),
                        assignment.shards().size());
    }

    private void logMismatch(GroupState state) {
        boolean mismatch = role() == Role.COUNT_MISMATCH;
        if (mismatch && !mismatchLogged) {
            LogEvent.SHARDS_COUNT_DIFFERS
                    .on(log)
                    .log(
                            "Shard group '{}' has {} shards; this member owns none until most members use {}",
                            view.name(),
                            state.assignment().count(),
                            member.count());
        }
        mismatchLogged = mismatch;
    }

    private void terminate() {
        if (phase != Phase.TERMINATED) {
            phase = Phase.TERMINATED;
            member = member.withWeight(0);
            writer.stop();
            memberLease.end();
            shards.abandon();
            proposalTimer.cancelAll();
            leaveTimer.cancelAll();
            runtime.callbacks().execute(onTerminated);
        }
    }
}
