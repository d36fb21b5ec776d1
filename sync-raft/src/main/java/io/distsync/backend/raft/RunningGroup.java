package io.distsync.backend.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.backend.raft.internal.disk.VoteFile;
import io.distsync.backend.raft.internal.state.Lineage;
import io.distsync.backend.raft.internal.state.LogRecord;
import io.distsync.backend.raft.internal.state.Topics;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/** This member's part of the Raft group, during one run of the server. Thread-safe. Its futures never fail. */
final class RunningGroup {

    private final RaftServer.Division division;
    private final DivisionInfo info;
    private final TopicStateMachine machine;
    private final Peer self;
    private final ConfigurationGuard configuration;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private volatile @Nullable Converted converted;

    private record Converted(RaftConfiguration source, RaftMembership membership) {}

    RunningGroup(RaftServer.Division division, Peer self) {
        this.division = division;
        this.info = division.getInfo();
        this.machine = (TopicStateMachine) division.getStateMachine();
        this.self = self;
        this.configuration = new ConfigurationGuard(division);
    }

    Peer self() {
        return self;
    }

    Topics topics() {
        return machine.topics();
    }

    ReadBarrier.Local local() {
        return new ReadBarrier.Local(self.id(), term(), topics());
    }

    long term() {
        return info.getCurrentTerm();
    }

    /** Returns whether this member leads in the term and has applied the entries of all earlier terms. */
    boolean leads(long term) {
        return term() == term && info.isLeaderReady() && info.isAlive() && term() == term;
    }

    Optional<Peer> leader() {
        return Optional.ofNullable(info.getLeaderId())
                .flatMap(id -> membership().withId(id.toString()));
    }

    long commitIndex() {
        return division.getRaftLog().getLastCommittedIndex();
    }

    /** Returns the last entry that this member has forced to disk. */
    long flushIndex() {
        return division.getRaftLog().getFlushIndex();
    }

    /** Returns whether the log has entries that are not on disk yet. */
    boolean isFlushing() {
        return flushIndex() < division.getRaftLog().getNextIndex() - 1;
    }

    /** Returns whether this member's disk already holds the log or the state up to the position. */
    boolean holds(TermIndex position) {
        return position.getIndex() <= commitIndex()
                || (position.getIndex() <= flushIndex() && division.getRaftLog().contains(position));
    }

    Lineage lineage() {
        return appliedIndex() < commitIndex() ? Lineage.UNKNOWN : topics().lineage();
    }

    /** Returns whether another member's state is a part of this member's history. Only a leader can tell. */
    boolean continues(Lineage other) {
        return other.index() <= commitIndex() && !topics().contradicts(other);
    }

    long appliedIndex() {
        return machine.getLastAppliedTermIndex().getIndex();
    }

    long snapshotIndex() {
        return machine.getStateMachineStorage().latestIndex();
    }

    TopicStateMachine machine() {
        return machine;
    }

    ConfigurationGuard configuration() {
        return configuration;
    }

    RaftMembership membership() {
        RaftConfiguration current = division.getRaftConf();
        Converted known = converted;
        if (known == null || known.source() != current) {
            Stream<Peer> peers = Stream.concat(
                    peers(current.getCurrentPeers(), RaftPeerRole.FOLLOWER),
                    peers(current.getCurrentPeers(RaftPeerRole.LISTENER), RaftPeerRole.LISTENER));
            known = new Converted(
                    current,
                    new RaftMembership(
                            peers.toList(),
                            peers(current.getPreviousPeers(), RaftPeerRole.FOLLOWER)
                                    .toList()));
            converted = known;
        }
        return known.membership();
    }

    private static Stream<Peer> peers(Collection<RaftPeer> peers, RaftPeerRole role) {
        return peers.stream()
                .map(peer -> new Peer(peer.getId().toString(), peer.getAddress(), role == RaftPeerRole.FOLLOWER));
    }

    boolean isMembershipCommitted() {
        RaftConfiguration current = division.getRaftConf();
        return current.getPreviousPeers().isEmpty() && current.getLogEntryIndex() <= commitIndex();
    }

    boolean isMember() {
        return membership().withId(self.id()).isPresent();
    }

    /** Returns whether this member has just joined as a listener. Ratis assigns that role only at startup. */
    boolean awaitsListenerRole() {
        return !self.voter() && !info.isListener() && isMember();
    }

    /** Returns whether this member stands for election in a term that is not on its disk. */
    boolean hasUnsavedCandidacy() throws IOException {
        return info.isCandidate() && term() > saved().getTerm();
    }

    /** Returns the last saved vote. In a later term, it returns a vote for this member, which excludes any other. */
    VoteFile.Vote vote() throws IOException {
        RaftStorageMetadata saved = saved();
        return term() > saved.getTerm()
                ? new VoteFile.Vote(term(), division.getId().toString())
                : new VoteFile.Vote(saved.getTerm(), saved.getVotedFor().toString());
    }

    /** Returns Ratis's copy of its last successful write of the term. */
    private RaftStorageMetadata saved() throws IOException {
        return division.getRaftStorage().getMetadataFile().getMetadata();
    }

    boolean isAlive() {
        return info.isAlive();
    }

    RaftStatus.Role role() {
        if (!isMember()) {
            return RaftStatus.Role.JOINING;
        }
        if (info.isLeader()) {
            return RaftStatus.Role.LEADER;
        }
        if (info.isCandidate()) {
            return RaftStatus.Role.CANDIDATE;
        }
        return self.voter() ? RaftStatus.Role.FOLLOWER : RaftStatus.Role.LISTENER;
    }

    List<RaftStatus.Member> members() {
        Map<String, Long> commits = new HashMap<>();
        for (CommitInfoProto commit : division.getCommitInfos()) {
            commits.put(commit.getServer().getId().toStringUtf8(), commit.getCommitIndex());
        }
        long highest = Collections.max(commits.values());
        return membership().peers().stream()
                .sorted(Comparator.comparing(Peer::name))
                .map(peer -> new RaftStatus.Member(
                        peer.name(), peer.address(), peer.voter(), highest - commits.getOrDefault(peer.id(), -1L)))
                .toList();
    }

    /** Appends an entry. The call blocks while the disk is behind. */
    CompletionStage<Reply> append(LogRecord entry) {
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(division.getId())
                .setGroupId(groupId())
                .setCallId(calls.incrementAndGet())
                .setType(RaftClientRequest.writeRequestType())
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry.encode())))
                .build();
        // The server would pass the request to another thread and wait for that thread.
        RaftClientAsynchronousProtocol target =
                division instanceof RaftClientAsynchronousProtocol direct ? direct : division.getRaftServer();
        return submit(() -> target.submitClientRequestAsync(request));
    }

    /** Changes the membership if it still has the expected value. */
    CompletionStage<Reply> reconfigure(RaftMembership expected, RaftMembership changed) {
        var arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(select(expected, Peer::voter))
                .setListenersInCurrentConf(select(expected, peer -> !peer.voter()))
                .setServersInNewConf(select(changed, Peer::voter))
                .setListenersInNewConf(select(changed, peer -> !peer.voter()))
                .build();
        var request =
                new SetConfigurationRequest(client, division.getId(), groupId(), calls.incrementAndGet(), arguments);
        return submit(() -> division.getRaftServer().setConfigurationAsync(request));
    }

    private static List<RaftPeer> select(RaftMembership membership, Predicate<Peer> filter) {
        return membership.peers().stream().filter(filter).map(Peer::toRatis).toList();
    }

    /** Transfers the leadership. Without a successor, the leader only steps down. */
    CompletionStage<Reply> transferLeadership(@Nullable Peer successor, Duration timeout) {
        RaftPeerId id = successor == null ? null : RaftPeerId.valueOf(successor.id());
        var request = new TransferLeadershipRequest(
                client, division.getId(), groupId(), calls.incrementAndGet(), id, timeout.toMillis());
        return submit(() -> division.getRaftServer().transferLeadershipAsync(request));
    }

    /** Replaces the connections to a peer, unless this member leads and receives its replies. Blocks. */
    void reconnectUnlessReplicating(Peer peer) {
        boolean replicating = info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .filter(follower -> follower.getId().getId().toStringUtf8().equals(peer.id()))
                .anyMatch(follower -> follower.getLastRpcElapsedTimeMs()
                        < division.properties().maxRpcTimeoutMs());
        if (!replicating && isAlive()) {
            division.getRaftServer()
                    .getServerRpc()
                    .handleException(RaftPeerId.valueOf(peer.id()), new IOException("the peer was unreachable"), true);
        }
    }

    private RaftGroupId groupId() {
        return division.getMemberId().getGroupId();
    }

    private static CompletionStage<Reply> submit(
            CheckedSupplier<CompletableFuture<RaftClientReply>, IOException> call) {
        try {
            return call.get().thenApply(RunningGroup::toReply).exceptionally(Transport::unknown);
        } catch (IOException | RuntimeException e) {
            return completedFuture(Transport.unknown(e));
        }
    }

    /** "Not leader" is unknown too: a deposed leader reports it for entries that its successor may commit. */
    private static Reply toReply(RaftClientReply reply) {
        if (reply.isSuccess()) {
            return new Reply.Done();
        }
        return reply.getLeaderSteppingDownException() != null
                ? new Reply.Unavailable("the leader is stepping down")
                : new Reply.Unknown(String.valueOf(reply.getException()));
    }
}
