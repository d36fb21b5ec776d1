package io.distsync.backend.raft;

import io.distsync.backend.raft.RaftStartupException.Reason;
import io.distsync.backend.raft.internal.disk.Address;
import io.distsync.backend.raft.internal.disk.FormedCluster;
import io.distsync.backend.raft.internal.disk.Identity;
import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.backend.raft.internal.disk.Settings;
import io.distsync.backend.raft.internal.disk.Tls;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.IOUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of a Ratis server. It listens from the start, but has a {@link RunningGroup} only once its cluster is known. */
final class RatisServer implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(RatisServer.class);

    static {
        // Ratis ends the JVM if it cannot bind its port. Loading ExitUtils also installs a JVM-wide handler that does
        // the same for any uncaught exception.
        Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler(handler);
    }

    private final RaftServer server;
    private final Peer self;
    private final PortGuard guard;

    private RatisServer(RaftServer server, Peer self, PortGuard guard) {
        this.server = server;
        this.self = self;
        this.guard = guard;
    }

    static RatisServer start(
            Settings settings,
            Identity identity,
            StateMachine.Registry machines,
            ServerServiceDefinition service,
            SnapshotSender snapshots,
            PortGuard guard)
            throws IOException {
        Parameters parameters = new Parameters();
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (builder, types) ->
                        builder.addService(service).intercept(guard).addTransportFilter(guard.connections()));
        RatisRpc.setSender(parameters, snapshots);
        RaftProperties properties = RatisProperties.of(settings);
        Tls tls = settings.tls();
        if (tls != null) {
            GrpcConfigKeys.TLS.setConf(parameters, tls.toRatis());
        }
        FormedCluster cluster = identity.cluster();
        RaftServer server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(identity.self().id()))
                .setGroup(cluster == null ? null : cluster.initialGroup(identity.self(), settings.directory()))
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStateMachineRegistry(group -> {
                    RatisProperties.prepareForGroup(properties, settings);
                    return machines.apply(group);
                })
                .setProperties(properties)
                .setParameters(parameters)
                .build();
        try {
            if (cluster != null) {
                server.getServerRpc().addRaftPeers(cluster.loneFounderAt(settings.voters()));
            }
            server.start();
            return new RatisServer(server, identity.self(), guard);
        } catch (IOException | RuntimeException e) {
            close(server);
            if (e instanceof ExitUtils.ExitException) {
                throw unavailable(settings.bind(), e);
            }
            throw e;
        }
    }

    /** Verifies that the member may and can listen on its bind address. */
    @SuppressWarnings("AddressSelection") // selects the same address as Ratis
    static void checkAddress(Settings settings) {
        Address bind = settings.bind();
        InetSocketAddress address = new InetSocketAddress(bind.host(), bind.port());
        boolean exposed = !address.isUnresolved() && !address.getAddress().isLoopbackAddress();
        if (exposed && settings.tls() == null && !settings.allowPlaintext()) {
            throw new RaftStartupException(
                    Reason.TLS_REQUIRED,
                    "the Raft port " + bind + " would be open to other machines; configure TLS or allow plaintext");
        }
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(address);
        } catch (IOException e) {
            throw unavailable(bind, e);
        }
    }

    private static RaftStartupException unavailable(Address bind, Exception cause) {
        return new RaftStartupException(
                Reason.ADDRESS_UNAVAILABLE, "cannot listen on " + bind + ": " + cause.getMessage(), cause);
    }

    /** Returns the group of the cluster, and starts it if the server started without one. */
    RunningGroup group(FormedCluster cluster, Settings settings) throws IOException {
        RaftGroup group = cluster.initialGroup(self, settings.directory());
        if (!server.getGroupIds().iterator().hasNext()) {
            server.getServerRpc().addRaftPeers(cluster.loneFounderAt(settings.voters()));
            server.groupManagement(GroupManagementRequest.newAdd(ClientId.randomId(), server.getId(), 0, group, false));
        }
        return new RunningGroup(server.getDivision(group.getGroupId()), self);
    }

    /** Stops receiving Raft messages. */
    void drain() {
        guard.drain();
    }

    @Override
    public void close() {
        close(server);
    }

    private static void close(RaftServer server) {
        stopCacheEviction(server);
        IOUtils.cleanup(log, server);
    }

    /** A closing log joins its eviction thread while it holds its lock, and hangs if that thread waits for the lock. */
    private static void stopCacheEviction(RaftServer server) {
        try {
            Field eviction = SegmentedRaftLog.class.getDeclaredField("cacheEviction");
            eviction.setAccessible(true);
            for (RaftGroupId group : server.getGroupIds()) {
                ((AwaitToRun) eviction.get(server.getDivision(group).getRaftLog())).close();
            }
        } catch (IOException | ReflectiveOperationException | RuntimeException e) {
            log.debug("Cannot stop the cache eviction of {}; its log may not have opened", server.getId(), e);
        }
    }
}
