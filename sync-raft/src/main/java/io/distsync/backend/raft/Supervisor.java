package io.distsync.backend.raft;

import static java.util.Objects.requireNonNull;

import io.distsync.backend.raft.RaftStartupException.Reason;
import io.distsync.concurrent.Backoff;
import io.distsync.log.LogEvent;
import io.distsync.time.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the Ratis server of a member running. Ratis does not recover from a failed write to its log, and a leader in
 * that state keeps its role. The supervisor closes such a server and starts a new one when the disk accepts writes.
 */
final class Supervisor implements AutoCloseable {

    /* Threads. The monitor guards the server. Checks run on the supervisor's own thread and may block on the disk. */

    private static final Logger log = LoggerFactory.getLogger(Supervisor.class);
    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final Backoff RESTART = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(5));

    private final Settings settings;
    private final MemberDirectory directory;
    private final Transport transport;
    private final Router router;
    private final ReplicatedStore store;
    private final Discovery discovery;
    private final Reconnector reconnector;
    private final EventLoop loop = EventLoop.start("distsync-raft-supervisor");
    private final EventLoop background = EventLoop.start("distsync-raft-background");
    private final TimeSource clock = TimeSource.system();
    private @Nullable RatisServer server;
    private volatile @Nullable String failure;
    private int failures;
    private long restartNanos;
    private long reportedTerm;
    private boolean closed;

    Supervisor(
            Settings settings, MemberDirectory directory, Transport transport, Router router, ReplicatedStore store) {
        this.settings = settings;
        this.directory = directory;
        this.transport = transport;
        this.router = router;
        this.store = store;
        this.discovery = new Discovery(settings, router, transport, store.liveness());
        this.reconnector = new Reconnector(transport, background, clock.nanos());
    }

    synchronized void start() throws IOException {
        discovery.checkCluster(directory.identity());
        startServer();
        keepIdIfAlone();
        discover();
        loop.repeat(INTERVAL, this::check);
    }

    boolean hasFailed() {
        return failure != null;
    }

    @Nullable
    String problem() {
        String failed = failure;
        return failed != null
                ? failed
                : router.group().map(Group::snapshotProblem).orElse(discovery.problem());
    }

    synchronized void restart() throws IOException {
        stopServer();
        startServer();
    }

    /** A cluster of one has no other member that could admit a new id, or that remembers the old address. */
    private void keepIdIfAlone() throws IOException {
        Identity identity = directory.identity();
        List<Peer> members = router.group()
                .map(Group::membership)
                .orElse(Membership.NONE)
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
            Optional<Group> group = router.group();
            if (server == null) {
                startServer();
            } else if (group.isPresent()) {
                reconnector.poll(group.get(), clock.nanos());
                inspect(group.get());
            }
            discover();
        } catch (IOException | RuntimeException e) {
            onFailure(e);
        }
    }

    private void inspect(Group group) throws IOException {
        Throwable logFailure = group.logFailure();
        if (logFailure != null) {
            throw new IOException(logFailure);
        }
        boolean removed = !group.membership().peers().stream()
                .map(Peer::id)
                .toList()
                .contains(group.self().id());
        if (group.awaitsListenerRole() || (removed && group.isMember() && !group.isAlive())) {
            restart();
        } else if (!group.isAlive()) {
            throw new IOException("Ratis closed the server; its log output has the cause");
        } else if (store.liveness().isConnected()) {
            failures = 0;
            reportLeader(group);
        }
    }

    private void reportLeader(Group group) {
        long term = group.term();
        Optional<Peer> leader = group.leader();
        if (term != reportedTerm && leader.isPresent()) {
            reportedTerm = term;
            LogEvent.RAFT_LEADER_CHANGED
                    .on(log)
                    .log("Raft member '{}' leads in term {}", leader.get().name(), term);
        }
    }

    private void discover() throws IOException {
        Optional<Cluster> cluster = discovery.poll(directory.identity());
        if (cluster.isPresent()) {
            directory.join(cluster.get());
            router.setGroup(requireNonNull(server).group(cluster.get(), settings));
        }
    }

    private void onFailure(Exception cause) {
        failure = "the Raft server in " + settings.directory() + " failed: " + Throwables.getRootCause(cause);
        stopServer();
        restartNanos = clock.nanos() + RESTART.delay(failures++).toNanos();
        if (LogEvent.shouldLogOccurrence(failures)) {
            LogEvent.RAFT_MEMBER_FAILED
                    .on(log)
                    .setCause(cause)
                    .log("Raft member '{}' is down and will restart: {}", settings.name(), failure);
        }
    }

    private void startServer() throws IOException {
        directory.verify();
        Identity identity = directory.identity();
        PortGuard guard = new PortGuard(settings, identity.self().id(), router::memberAddresses, router::group);
        server = RatisServer.start(
                settings, identity, group -> newStateMachine(), Transport.service(router::serve), guard);
        Cluster cluster = identity.cluster();
        router.setGroup(cluster == null ? null : server.group(cluster, settings));
        failure = null;
    }

    private TopicStateMachine newStateMachine() {
        Path storage = requireNonNull(directory.identity().cluster()).storage(settings.directory());
        return new TopicStateMachine(settings, storage, background, store);
    }

    private void stopServer() {
        if (server != null) {
            server.drain();
            router.setGroup(null);
            server.close();
            server = null;
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        stopServer();
        loop.close();
        background.close();
    }
}
