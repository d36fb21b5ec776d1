package io.distsync.backend.raft;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/** The gRPC transport of Ratis, with a {@link RatisAppender} in place of its own. Ratis instantiates it by name. */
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
                return new RatisAppender(server, leader, follower, sender);
            }
        };
    }
}
