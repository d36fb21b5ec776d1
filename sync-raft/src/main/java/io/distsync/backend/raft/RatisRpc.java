package io.distsync.backend.raft;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;

/** The gRPC transport of Ratis, with a {@link SnapshotSender} in place of its own. Ratis instantiates it by name. */
final class RatisRpc implements RpcType {

    private static final String SENDER = SnapshotSender.class.getName();

    static void setSender(Parameters parameters, SnapshotSender sender) {
        parameters.put(SENDER, sender, SnapshotSender.class);
    }

    @Override
    public String name() {
        return RatisRpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        SnapshotSender sender = parameters.getNonNull(SENDER, SnapshotSender.class);
        return new GrpcFactory(parameters) {
            @Override
            public LogAppender newLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
                return new Appender(server, leader, follower, sender);
            }
        };
    }

    private static final class Appender extends GrpcLogAppender {

        private final SnapshotSender sender;

        Appender(RaftServer.Division server, LeaderState leader, FollowerInfo follower, SnapshotSender sender) {
            super(server, leader, follower);
            this.sender = sender;
        }

        /** Sends the snapshot that the follower needs, and then reports that it needs none. */
        @Override
        public @Nullable SnapshotInfo shouldInstallSnapshot() {
            sender.sendWhile(this, () -> super.shouldInstallSnapshot() != null);
            return null;
        }
    }
}
