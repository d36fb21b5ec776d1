package io.distsync.backend.raft;

import io.distsync.backend.raft.internal.disk.MemberDirectory;
import io.distsync.backend.raft.internal.disk.Settings;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.LeaderElection;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.RetryCache;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.RaftServerConfigKeys.Write;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Translates the {@link Settings} into the configuration of Ratis. */
final class RatisProperties {

    private static final TimeDuration NEVER = TimeDuration.valueOf(365, TimeUnit.DAYS);

    private RatisProperties() {}

    static RaftProperties of(Settings settings) {
        RaftProperties properties = new RaftProperties();
        GrpcConfigKeys.Server.setHost(properties, settings.bind().host());
        GrpcConfigKeys.Server.setPort(properties, settings.bind().port());
        RaftConfigKeys.Rpc.setType(properties, new RatisRpc());
        configureTimeouts(properties, settings);
        configureLog(properties, settings);
        return properties;
    }

    /**
     * Changes a property that has two meanings. The server has read it as the process pause that deposes a leader. The
     * group reads it as the time for which a deposed leader does not stand for election, although it may have the only
     * complete log.
     */
    static void prepareForGroup(RaftProperties properties, Settings settings) {
        LeaderElection.setLeaderStepDownWaitTime(
                properties, millis(settings.electionTimeout().toMillis() * 2));
    }

    private static void configureTimeouts(RaftProperties properties, Settings settings) {
        long election = settings.electionTimeout().toMillis();
        long request = settings.requestTimeout().toMillis();
        Rpc.setTimeoutMin(properties, millis(election));
        Rpc.setTimeoutMax(properties, millis(election * 3 / 2));
        // An early first election speeds up the start. The pre-vote phase keeps it from disturbing a leader.
        long first = settings.voters().size() <= 1 ? 20 : Math.min(election, 400);
        Rpc.setFirstElectionTimeoutMin(properties, millis(first));
        Rpc.setFirstElectionTimeoutMax(properties, millis(first * 2));
        Rpc.setRequestTimeout(properties, millis(request));
        RaftServerConfigKeys.setStagingTimeout(properties, millis(election * 3 + request * 5));
        // By default, a leader steps down after a process pause of 10 seconds, and Ratis closes after one of a minute.
        LeaderElection.setLeaderStepDownWaitTime(properties, NEVER);
        RaftServerConfigKeys.setCloseThreshold(properties, NEVER);
        // The request memory of each topic detects retries, so this cache only costs memory.
        RetryCache.setExpiryTime(properties, TimeDuration.ONE_SECOND);
        // By default, the leader contacts a returning member only every 5 seconds.
        Log.Appender.setRetryPolicy(properties, "10ms,5, 200ms," + Integer.MAX_VALUE / 2);
        Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
    }

    private static void configureLog(RaftProperties properties, Settings settings) {
        RaftServerConfigKeys.setStorageDir(
                properties,
                List.of(settings.directory().resolve(MemberDirectory.RATIS).toFile()));
        // Ratis purges whole segments, so several of them must fit between two snapshots.
        long segmentBytes = Math.min(settings.snapshotThresholdBytes() / 4, 8 << 20);
        Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(segmentBytes));
        Log.setPreallocatedSize(
                properties, SizeInBytes.valueOf(Math.min(segmentBytes, MemberDirectory.PREALLOCATED_BYTES)));
        Log.setSegmentCacheNumMax(properties, 2);
        // By default, a follower appends through the common pool, which the application can exhaust. It also
        // acknowledges a batch without storing it if a pending batch starts at the same index.
        Log.setAppendEntriesComposeEnabled(properties, false);
        Log.setPurgeGap(properties, 1);
        Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(Settings.MAX_ENTRY_BYTES));
        Log.StateMachineData.setSync(properties, false); // see LogFlushes
        Log.setWriteBufferSize(properties, SizeInBytes.valueOf(Settings.MAX_ENTRY_BYTES + 8));
        // The limits of this module apply first, because they can report "not applied". Ratis rounds up to 1 MiB each.
        Write.setByteLimit(properties, SizeInBytes.valueOf("8GB"));
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
