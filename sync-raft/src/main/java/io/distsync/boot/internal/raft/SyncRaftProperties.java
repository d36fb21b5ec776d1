package io.distsync.boot.internal.raft;

import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Configuration properties for Raft mode. An unknown property fails startup, because a misspelt member list would turn
 * every node into a cluster of its own.
 *
 * @param members Voters of the cluster, each as name=host:port. If empty, this node is the only member.
 * @param name Name of this member. At most 100 characters of A-Z a-z 0-9 . _ and -.
 * @param cluster Name of the cluster. A member refuses the data and the members of a cluster with another name.
 * @param directory Directory for the log and the snapshots of this member. Defaults to distsync-data/NAME in the
 *     working directory.
 * @param listenerAddress Address of this node as host:port, if it joins without a vote. Its name must not be among the
 *     members.
 * @param bindAddress Address to listen on, as host:port. Defaults to the address of this member.
 * @param allowPlaintext Whether this member may listen beyond loopback without TLS. Any process that reaches the port
 *     can then read and change all data.
 * @param electionTimeout Minimum time without a leader before a voter starts an election. Keep it above garbage
 *     collection pauses. From 50ms to 1m.
 * @param requestTimeout Time that one attempt waits for a majority. Views become stale after this time. From 100ms to
 *     10m. Defaults to five election timeouts.
 * @param snapshotThreshold Growth of the Raft log that triggers a snapshot. From 16KB to 16GB.
 * @param maxPending Maximum number of this member's writes that await their result. From 1 to 1000000.
 * @param quota Size of the state at which this member, as the leader, rejects commits that enlarge the state. At least
 *     1MB. Defaults to half of the maximum heap.
 * @param discardLogFrom Index of a damaged log entry, as the report of the damage names it. The member keeps a copy of
 *     its files and discards the log from that entry on, which may lose acknowledged writes.
 */
@ConfigurationProperties(prefix = "sync.raft", ignoreUnknownFields = false)
public record SyncRaftProperties(
        @DefaultValue List<String> members,
        @DefaultValue("default") String name,
        @DefaultValue("distsync") String cluster,
        @Nullable String directory,
        @Nullable String listenerAddress,
        @Nullable String bindAddress,
        @DefaultValue("false") boolean allowPlaintext,
        @DefaultValue("400ms") Duration electionTimeout,
        @Nullable Duration requestTimeout,
        @DefaultValue("8MB") DataSize snapshotThreshold,
        @DefaultValue("10000") int maxPending,
        @DefaultValue Ssl ssl,
        @Nullable DataSize quota,
        @Nullable Long discardLogFrom) {

    private static final int ELECTION_TIMEOUTS_PER_REQUEST = 5;

    /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
    public SyncRaftProperties {
        members = List.copyOf(members);
        if (directory != null && directory.isBlank()) {
            throw new InvalidSyncPropertyException("sync.raft.directory", directory, "must not be empty");
        }
    }

    /**
     * TLS properties.
     *
     * @param bundle Name of the SSL bundle for mutual TLS between the members. It needs a key store and a trust store.
     */
    public record Ssl(@Nullable String bundle) {}

    /** Returns the configured directory, or the default directory of this member. */
    public Path determineDirectory() {
        return directory == null ? Path.of("distsync-data", name) : Path.of(directory);
    }

    Duration determineRequestTimeout() {
        return requestTimeout == null ? electionTimeout.multipliedBy(ELECTION_TIMEOUTS_PER_REQUEST) : requestTimeout;
    }

    Map<String, String> addressesByName() {
        Map<String, String> addresses = new LinkedHashMap<>();
        for (String member : members) {
            String[] parts = member.split("=", -1);
            if (parts.length != 2) {
                throw new InvalidSyncPropertyException(
                        "sync.raft.members", member, "must list each member as name=host:port");
            }
            if (addresses.put(parts[0].strip(), parts[1].strip()) != null) {
                throw new InvalidSyncPropertyException(
                        "sync.raft.members", String.join(",", members), "must list each name once");
            }
        }
        return addresses;
    }
}
