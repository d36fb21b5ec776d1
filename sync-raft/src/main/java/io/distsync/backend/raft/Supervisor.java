package io.distsync.backend.raft;

import static java.util.Objects.requireNonNull;

import io.distsync.backend.raft.RaftStartupException.Reason;
import io.distsync.backend.raft.internal.RaftLogEvent;
import io.distsync.backend.raft.internal.disk.DamageException;
import io.distsync.backend.raft.internal.disk.FormedCluster;
import io.distsync.backend.raft.internal.disk.Identity;
import io.distsync.backend.raft.internal.disk.MemberDirectory;
import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.backend.raft.internal.disk.Recovery;
import io.distsync.backend.raft.internal.disk.Settings;
import io.distsync.backend.raft.internal.disk.VoteFile;
import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.log.LogEvent;
import io.distsync.time.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the Ratis server of a member running. Ratis does not recover from a failed write to its log, and a leader in
 * that state keeps its role. The supervisor closes such a server and starts a new one when the disk accepts writes.
 *
 * <p>A member with damaged files may have lost entries that it acknowledged, so it must not vote. It waits until the
 * other voters work without it, sets the files aside and joins like a member with an empty disk.
 */
final class Supervisor implements AutoCloseable {

    /* Threads. The monitor guards the server. Checks run on the supervisor's own thread and may block on the disk. */

    private static final Logger log = LoggerFactory.getLogger(Supervisor.class);
    private static final Duration INTERVAL = Duration.ofMillis(100);

    /** Ratis can miss an installed snapshot. It then acknowledges entries but applies none, until it restarts. */
    private static final int MAX_POLLS_AWAITING_LOADING = 100;

    /** If Ratis cannot store a new term, it ends the election but stays a candidate, and never stands again. */
    private static final int MAX_POLLS_WITH_UNSAVED_TERM = 50;

    private static final Backoff RESTART = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(5));

    private final Settings settings;
    private final MemberDirectory directory;
    private final Transport transport;
    private final Router router;
    private final ReplicatedStore store;
    private final Discovery discovery;
    private final Reconnector reconnector;
    private final DiskWatch disk;
    private final StateWatch state;
    private final RaftCounters counters = new RaftCounters();
    private final EventLoop loop = EventLoop.start("distsync-raft-supervisor");
    private final EventLoop background = EventLoop.start("distsync-raft-background");
    private final TimeSource clock = TimeSource.system();
    private @Nullable RatisServer server;

    /** The group of the last server, until its vote is certainly on the disk. */
    private @Nullable RunningGroup stopped;

    private volatile @Nullable String failure;
    private @Nullable DamageException damage;
    private int failures;
    private int pollsAwaitingLoading;
    private int pollsWithUnsavedTerm;
    private long restartNanos;
    private long reportedTerm;
    private boolean closed;

    Supervisor(
            Settings settings,
            MemberDirectory directory,
            Transport transport,
            Router router,
            ReplicatedStore store,
            Executor appender) {
        this.settings = settings;
        this.directory = directory;
        this.transport = transport;
        this.router = router;
        this.store = store;
        this.discovery = new Discovery(settings, router, transport, store.liveness());
        this.disk = new DiskWatch(settings, router, appender, INTERVAL);
        this.state = new StateWatch(settings);
        this.reconnector = new Reconnector(transport, background, state, clock.nanos());
    }

    synchronized void start() throws IOException {
        discovery.checkCluster(directory.identity());
        try {
            startServer();
            keepIdIfAlone();
            discover();
        } catch (IOException | RuntimeException e) {
            DamageException found = DamageException.among(e).orElse(null);
            if (found == null) {
                throw e;
            }
            if (settings.isAlone()) {
                throw new RaftStartupException(
                        Reason.DIRECTORY_UNUSABLE,
                        "cannot use the directory " + settings.directory() + ": " + found.getMessage() + "; "
                                + found.remedy(),
                        e);
            }
            onFailure(e);
        }
        loop.repeat(INTERVAL, this::check);
        background.repeat(
                INTERVAL,
                () -> router.group().ifPresent(group -> group.machine().markApplied()));
    }

    boolean hasFailed() {
        return failure != null;
    }

    @Nullable
    String problem() {
        Liveness.Outage outage = store.liveness().outage();
        return Stream.of(
                        failure,
                        disk.problem(),
                        discovery.problem(),
                        outage == null ? null : "this member reaches no majority: " + outage.reason(),
                        router.group()
                                .map(group -> group.machine().compaction().problem())
                                .orElse(null),
                        state.problem())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    RaftStatistics statistics() {
        return counters.toStatistics(
                router.group().map(group -> group.topics().bytes()).orElse(0L), settings.quotaBytes());
    }

    synchronized void restart() throws IOException {
        stopServer();
        startServer();
    }

    /** A cluster of one has no other member that could admit a new id, or that remembers the old address. */
    private void keepIdIfAlone() throws IOException {
        Identity identity = directory.identity();
        List<Peer> members = router.group()
                .map(RunningGroup::membership)
                .orElse(RaftMembership.NONE)
                .all()
                .toList();
        boolean alone = members.size() == 1 && identity.sharesDirectoryWith(members.get(0));
        if (settings.isStandalone() && identity.cluster() != null && !alone) {
            throw new RaftStartupException(
                    Reason.OTHER_CLUSTER,
                    "no members are configured, but the directory " + settings.directory()
                            + " belongs to the cluster of "
                            + members.stream().map(Peer::name).sorted().toList());
        }
        if (alone
                && settings.isVoter()
                && !members.get(0).id().equals(identity.self().id())) {
            directory.save(identity.withSelf(
                    new Peer(members.get(0).id(), identity.self().address(), true)));
            restart();
        }
    }

    private synchronized void check() {
        if (closed || (server == null && clock.nanos() - restartNanos < 0)) {
            return;
        }
        try {
            transport.discardFailedChannels();
            Optional<RunningGroup> group = router.group();
            if (damage != null && !setAsideIfReplaceable(damage)) {
                return;
            }
            if (server == null) {
                startServer();
            } else if (group.isPresent()) {
                reconnector.poll(group.get(), clock.nanos());
                disk.poll(group.get());
                state.poll(group.get());
                inspect(group.get());
            }
            discover();
        } catch (IOException | RuntimeException e) {
            onFailure(e);
        }
    }

    private boolean setAsideIfReplaceable(DamageException found) throws IOException {
        if (!discovery.isHealthyWithout(directory.identity())) {
            restartNanos = clock.nanos() + RESTART.initial().toNanos();
            return false;
        }
        Path copy = directory.setAside(settings);
        damage = null;
        RaftLogEvent.DIRECTORY_DAMAGED
                .on(log)
                .log(
                        "Raft member '{}' moved its files to {} and receives the state from the other members: {}",
                        settings.name(),
                        copy,
                        found.getMessage());
        return true;
    }

    private void inspect(RunningGroup group) throws IOException {
        Throwable cause = group.machine().failure();
        if (cause != null) {
            throw new IOException(cause);
        }
        pollsWithUnsavedTerm = group.hasUnsavedCandidacy() ? pollsWithUnsavedTerm + 1 : 0;
        if (pollsWithUnsavedTerm > MAX_POLLS_WITH_UNSAVED_TERM || new VoteFile(storage()).isEmpty()) {
            throw new IOException("the term of an election was not written; Ratis's log output has the cause");
        }
        boolean removed = !group.membership().peers().stream()
                .map(Peer::id)
                .toList()
                .contains(group.self().id());
        pollsAwaitingLoading = group.machine().awaitsLoading() ? pollsAwaitingLoading + 1 : 0;
        // Ratis closes a member that stands for election outside of its configuration.
        if (pollsAwaitingLoading > MAX_POLLS_AWAITING_LOADING
                || group.awaitsListenerRole()
                || (removed && !group.isAlive())) {
            restart();
        } else if (!group.isAlive()) {
            throw new IOException("Ratis closed the server; its log output has the cause");
        } else if (store.liveness().isConnected()) {
            failures = 0;
            reportLeader(group);
        }
    }

    private void reportLeader(RunningGroup group) {
        long term = group.term();
        Optional<Peer> leader = group.leader();
        if (term != reportedTerm && leader.isPresent()) {
            reportedTerm = term;
            RaftLogEvent.LEADER_CHANGED
                    .on(log)
                    .log("Raft member '{}' leads in term {}", leader.get().name(), term);
        }
    }

    private void discover() throws IOException {
        Optional<FormedCluster> cluster = discovery.poll(directory.identity());
        if (cluster.isPresent()) {
            directory.join(cluster.get());
            router.setGroup(requireNonNull(server).group(cluster.get(), settings));
        }
    }

    private void onFailure(Exception cause) {
        damage = DamageException.among(cause).orElse(null);
        failure = damage == null
                ? "the Raft server in " + settings.directory() + " failed: " + Throwables.getRootCause(cause)
                : damage.getMessage()
                        + "; this member rejoins when the other voters have a majority without it; otherwise "
                        + damage.remedy();
        stopServer();
        restartNanos = clock.nanos() + RESTART.delay(failures++).toNanos();
        if (LogEvent.shouldLogOccurrence(failures)) {
            RaftLogEvent.MEMBER_FAILED
                    .on(log)
                    .setCause(cause)
                    .log("Raft member '{}' is down and will restart: {}", settings.name(), failure);
        }
    }

    private void startServer() throws IOException {
        directory.verify();
        Identity identity = directory.identity();
        FormedCluster cluster = identity.cluster();
        if (cluster != null) {
            restoreVote();
            Recovery.run(directory, storage(), settings);
        }
        SnapshotSender snapshots = new SnapshotSender(settings, transport, counters);
        PortGuard guard = new PortGuard(settings, identity.self().id(), router::memberAddresses, router::group);
        server = RatisServer.start(
                settings, identity, group -> newStateMachine(), Transport.service(router::serve), snapshots, guard);
        router.setGroup(cluster == null ? null : server.group(cluster, settings));
        failure = null;
    }

    private TopicStateMachine newStateMachine() {
        return new TopicStateMachine(settings, storage(), background, counters, store);
    }

    private Path storage() {
        return requireNonNull(directory.identity().cluster()).storage(settings.directory());
    }

    private void restoreVote() throws IOException {
        if (stopped != null) {
            new VoteFile(storage()).restore(stopped.vote());
            stopped = null;
        }
    }

    private void stopServer() {
        if (server != null) {
            server.drain();
            stopped = router.group().orElse(null);
            router.setGroup(null);
            server.close();
            server = null;
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        stopServer();
        try {
            restoreVote();
        } catch (IOException e) {
            log.debug("Failed to restore the vote, so the next start finds the directory damaged", e);
        }
        loop.close();
        background.close();
    }
}
