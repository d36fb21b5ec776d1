package io.distsync.backend.raft;

import static java.util.Objects.requireNonNull;

import io.distsync.admin.ResourceKind;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.raft.internal.disk.Address;
import io.distsync.backend.raft.internal.disk.OfflineReader;
import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.backend.raft.internal.disk.Settings;
import io.distsync.backend.raft.internal.disk.Tls;
import io.distsync.backend.raft.internal.state.StateDigest;
import io.distsync.backup.BackupOrigin;
import io.distsync.backup.BackupSummary;
import io.distsync.backup.SyncBackups;
import io.distsync.error.RejectedException;
import io.distsync.internal.concurrent.ShutdownDeadline;
import io.distsync.internal.deployment.NodeState;
import io.distsync.internal.message.Text;
import io.distsync.time.TimeSource;
import io.distsync.version.Limits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A backend that replicates all topics among the application's own nodes with the Raft protocol. Each instance is one
 * member. It keeps the whole state in memory, and a log and snapshots in its directory.
 *
 * <p>A commit succeeds once a majority of the voters has forced it to disk. Reads are linearizable on every member. A
 * call waits through a leader election. Without a majority, calls fail and subscriptions become stale.
 *
 * <pre>{@code
 * RaftSyncBackend backend = RaftSyncBackend.builder(Path.of("data/a"))
 *         .name("a")
 *         .members(Map.of("a", "localhost:7001", "b", "localhost:7002", "c", "localhost:7003"))
 *         .build();
 * }</pre>
 *
 * <p>This class only delegates. It exceeds 400 lines because it contains its public {@link Builder}.
 */
public final class RaftSyncBackend extends ForwardingSyncBackend {

    private final RaftNode node;
    private final StoreClient client;

    private RaftSyncBackend(RaftNode node) {
        this(node, new StoreClient(node.store()));
    }

    private RaftSyncBackend(RaftNode node, StoreClient client) {
        super(client);
        this.node = node;
        this.client = client;
        NodeState.share(this, client);
    }

    /** Returns a builder for a member that keeps its data in the directory. The member creates a missing directory. */
    public static Builder builder(Path directory) {
        return new Builder(requireNonNull(directory, "directory"));
    }

    /**
     * Reads all entries of a topic from the directory of a stopped member, without changing the directory. The result
     * contains only committed data, but it may lack the latest commits. The call loads the whole state.
     *
     * <p>If a log entry is damaged, the call logs a warning and returns the state before that entry. {@link Page#more()}
     * is then true.
     *
     * @return an empty page with an absent head if the directory or the topic does not exist
     * @throws java.io.UncheckedIOException if the directory is unreadable or incomplete, or its snapshot is damaged
     */
    public static Page readOffline(Path directory, String topic) {
        Limits.checkTopic(topic);
        return OfflineReader.read(directory, topic);
    }

    /**
     * Writes a backup from the directory of a stopped member, without changing the directory. {@link SyncBackups#restore} loads
     * the file into a new cluster, which recovers a cluster that has lost its majority. The call blocks, and holds the whole
     * state in memory.
     *
     * <p>The file has the state after the member's whole log. It therefore contains every commit that this member has stored,
     * and may contain commits that the cluster never confirmed. It lacks the commits that only other members have stored.
     *
     * @param file the file to create, outside of the directory. It must not exist. The backup has the time of the member's last write
     * @throws IOException if a member runs in the directory, if the directory has no data or is damaged, or if the file cannot
     *     be written
     */
    public static BackupSummary exportOffline(Path directory, Path file) throws IOException {
        return exportOffline(directory, file, BackupOrigin.UNKNOWN);
    }

    /** Writes a backup as {@link #exportOffline(Path, Path)} does, and names its application and store. */
    public static BackupSummary exportOffline(Path directory, Path file, BackupOrigin origin) throws IOException {
        return OfflineExport.run(directory, file, origin);
    }

    /**
     * Reads the median of the wall clocks of the voters. The read fails if no majority replies, or if the replies leave the
     * median uncertain by more than a minute.
     */
    /** The member has the values in its memory, so they need no bound. */
    @Override
    public CompletionStage<Page> readKeys(String topic, Selection selection) {
        return read(topic, selection);
    }

    @Override
    public CompletionStage<Optional<Instant>> readClock() {
        return super.readClock();
    }

    @Override
    public SyncBackend unwrap() {
        return this;
    }

    /** Returns this member's view of the cluster, without I/O. */
    public RaftStatus status() {
        return node.status();
    }

    /** Returns the measurements of this member, without I/O. */
    public RaftStatistics statistics() {
        return node.supervisor().statistics();
    }

    /**
     * Adds a running node to the cluster. The node replaces a stopped member of the same name. Its own settings decide
     * whether it votes. The stage completes when the node has received the state and the change is committed.
     *
     * <p>Any member accepts this call, and repeating it is safe. The stage fails with a {@link
     * io.distsync.error.NotAppliedException} or an {@link io.distsync.error.OutcomeUnknownException}.
     *
     * @param address the {@code host:port} of the node, exactly as in its own settings
     */
    public CompletionStage<Void> addMember(String name, String address) {
        return node.change(new Request.Add(
                Peer.checkName("member name", name), Address.parse(address).toString()));
    }

    /**
     * Removes a member, with the same outcomes as {@link #addMember}. The cluster rejects an unknown name, and a removal
     * that would leave it without a reachable majority. Stop a listener first, because a running listener joins again.
     */
    public CompletionStage<Void> removeMember(String name) {
        return node.change(new Request.Remove(Peer.checkName("member name", name)));
    }

    /**
     * Moves the leadership to a voter. Calls wait during the move, and leases continue. The stage completes when the voter has
     * won the election, or immediately if it already leads.
     *
     * <p>Any member accepts this call. The stage fails with a {@link RejectedException} if the term has ended or the name is not
     * that of a voter. It fails with another {@link
     * io.distsync.error.NotAppliedException} if no member leads, or if the voter is silent or lags. After an {@link
     * io.distsync.error.OutcomeUnknownException}, {@link #status()} shows the leader.
     *
     * @param term the {@linkplain RaftStatus#term() term} that the caller has seen
     */
    public CompletionStage<Void> transferLeadership(String name, long term) {
        Peer.checkName("member name", name);
        return node.perform(() -> node.calls().lead(name, term), RejectedException::new);
    }

    /**
     * Makes a member write a snapshot of its state and shorten its log. The stage completes when the snapshot is on that
     * member's disk.
     *
     * <p>Any member accepts this call, even without a majority. The stage fails with a {@link RejectedException} if the member
     * is unknown or in another term. Otherwise, it has the outcomes of {@link #addMember}.
     *
     * @param term the {@linkplain RaftStatus#term() term} that the caller has seen
     */
    public CompletionStage<Void> takeSnapshot(String name, long term) {
        Peer.checkName("member name", name);
        return node.perform(() -> node.calls().snapshot(name, term), RejectedException::new);
    }

    /**
     * Returns the kind {@code raft} of the inventory. It lists the members, even without a majority, and offers the actions
     * {@code lead} and {@code snapshot}.
     *
     * @param timeout the longest time that a method of the kind blocks
     */
    public ResourceKind inventory(Duration timeout) {
        return new RaftInventory(
                node, Builder.checkRange("timeout", timeout, Duration.ofMillis(1), Duration.ofDays(365)));
    }

    /** Stops this member, which remains part of the cluster. A leader first transfers its leadership. */
    @Override
    public void close() {
        super.close();
        ShutdownDeadline.release(node::close);
    }

    /** Returns a hash of the whole state. Members with the same index have the same hash. */
    StateDigest digest() {
        return node.digest();
    }

    RaftNode node() {
        return node;
    }

    StoreClient client() {
        return client;
    }

    /** A builder for a {@link RaftSyncBackend}. */
    public static final class Builder {

        private final Path directory;
        private String cluster = "distsync";
        private String name = "default";
        private Map<String, Address> members = Map.of();
        private @Nullable Address listener;
        private @Nullable Address bind;
        private @Nullable Tls tls;
        private boolean allowPlaintext;
        private Duration electionTimeout = Duration.ofMillis(400);
        private Duration requestTimeout = Duration.ofSeconds(2);
        private Duration sweep = Duration.ofMillis(500);
        private long snapshotThresholdBytes = 8 << 20;
        private int maxPending = 10_000;
        private int maxPayloadBytes = Limits.DEFAULT_MAX_PAYLOAD_BYTES;
        private long quotaBytes = Runtime.getRuntime().maxMemory() / 2;
        private long discardLogFrom = -1;
        private TimeSource time = TimeSource.system();
        private Clock wallClock = ClockPoll.SYSTEM_CLOCK;

        private Builder(Path directory) {
            this.directory = directory;
        }

        /** Sets the name of the cluster, which has the syntax of a {@link #name}. The default is {@code distsync}. */
        public Builder cluster(String value) {
            cluster = Peer.checkName("cluster name", value);
            return this;
        }

        /**
         * Sets the name of this member: 1 to 100 characters of {@code A-Z a-z 0-9 . _ -}. The default is {@code
         * default}. A directory keeps the name of its first start.
         */
        public Builder name(String value) {
            name = Peer.checkName("member name", value);
            return this;
        }

        /**
         * Sets the {@code host:port} of each voter by name. The cluster forms when all of them run with empty
         * directories. Afterwards the log defines the membership, and these addresses only locate the cluster. By
         * default, this member is alone and accepts no calls from other nodes. A host that another member calls must be an IP
         * address or a valid DNS name, which has no underscore.
         */
        public Builder members(Map<String, String> addresses) {
            Map<String, Address> parsed = new TreeMap<>();
            addresses.forEach(
                    (member, address) -> parsed.put(Peer.checkName("member name", member), Address.parse(address)));
            if (Set.copyOf(parsed.values()).size() < parsed.size()) {
                throw new IllegalArgumentException("each member needs its own address, but the members are " + parsed);
            }
            members = parsed;
            return this;
        }

        /**
         * Makes this member a listener, which supports all operations but does not vote. Its name must not be among
         * the {@link #members}.
         *
         * @param address the {@code host:port} at which the voters reach this member
         */
        public Builder listener(String address) {
            listener = Address.parse(address);
            return this;
        }

        /** Sets the {@code host:port} to listen on, such as {@code 0.0.0.0:7001}. The default is this member's address. */
        public Builder bindAddress(String address) {
            bind = Address.parse(address);
            return this;
        }

        /**
         * Enables mutual TLS. The certificate of each member must have the host of its address as a subject alternative
         * name. Each handshake calls the suppliers, so new connections use renewed certificates.
         */
        public Builder tls(Supplier<X509ExtendedKeyManager> keys, Supplier<X509ExtendedTrustManager> trust) {
            tls = new Tls(requireNonNull(keys, "keys"), requireNonNull(trust, "trust"));
            return this;
        }

        /**
         * Sets whether this member may listen beyond loopback without TLS. Any process that reaches the port can then
         * read and change all data. The default is false.
         */
        public Builder allowPlaintext(boolean value) {
            allowPlaintext = value;
            return this;
        }

        /**
         * Sets the minimum time without a leader before a voter starts an election, from 50 ms to 1 minute. The default
         * is 400 ms. An election starts after at most three times this value.
         */
        public Builder electionTimeout(Duration value) {
            electionTimeout = checkRange("electionTimeout", value, Duration.ofMillis(50), Duration.ofMinutes(1));
            return this;
        }

        /**
         * Sets how long one attempt waits for a majority, from 100 ms to 10 minutes. The default is 2 seconds. After
         * this time without a majority, subscriptions become stale and calls fail immediately. A value above four
         * {@linkplain #electionTimeout election timeouts} hides elections from callers.
         */
        public Builder requestTimeout(Duration value) {
            requestTimeout = checkRange("requestTimeout", value, Duration.ofMillis(100), Duration.ofMinutes(10));
            return this;
        }

        /** Sets the interval between sweeps, from 1 ms to 1 hour. The default is 500 ms. */
        public Builder sweep(Duration value) {
            sweep = checkRange("sweep", value, Duration.ofMillis(1), Duration.ofHours(1));
            return this;
        }

        /**
         * Sets the growth of the Raft log that triggers a snapshot, from 16 KiB to 16 GiB. The default is 8 MiB. The
         * threshold rises to half the size of the previous snapshot, which bounds the cost of snapshots per commit.
         */
        public Builder snapshotThresholdBytes(long value) {
            checkRange("snapshotThresholdBytes", value, 16 << 10, 16L << 30);
            snapshotThresholdBytes = value;
            return this;
        }

        /**
         * Sets how many writes of this member may await their result, from 1 to 1,000,000. The default is 10,000.
         * Pending writes are also limited to 64 MiB. Further writes fail as not applied.
         */
        public Builder maxPending(int value) {
            checkRange("maxPending", value, 1, 1_000_000);
            maxPending = value;
            return this;
        }

        /** Sets the maximum total size of the payloads in one commit, up to 8 MiB. The default is 1 MiB. */
        public Builder maxPayloadBytes(int value) {
            checkRange("maxPayloadBytes", value, 1, Settings.MAX_PAYLOAD_BYTES);
            maxPayloadBytes = value;
            return this;
        }

        /**
         * Sets the limit on the {@linkplain RaftStatistics#stateBytes() size of the state} while this member leads, at
         * least 1 MiB. The default is half of the maximum heap. At the limit, a commit that would enlarge the state fails
         * with a {@link io.distsync.error.RejectedException}. Renewals, releases and deletes always pass, and a larger
         * state still opens.
         */
        public Builder quotaBytes(long value) {
            checkRange("quotaBytes", value, 1 << 20, Long.MAX_VALUE);
            quotaBytes = value;
            return this;
        }

        /**
         * Allows this member to discard its log from a damaged entry on, after it has copied its files. The member may
         * lose acknowledged writes, so use this repair only if no other member can replace the files.
         *
         * @param index the index that the report of the damage names; it has no effect on any other damage
         */
        public Builder discardLogFrom(long index) {
            checkRange("discardLogFrom", index, 0, Long.MAX_VALUE);
            discardLogFrom = index;
            return this;
        }

        /** Sets the clock that drives leases and epochs while this member leads. The default is the system clock. */
        public Builder time(TimeSource value) {
            time = requireNonNull(value, "time");
            return this;
        }

        /** Sets the clock that this member reports to {@link #readClock}. Tests use it to give a member a wrong clock. */
        Builder wallClock(Clock value) {
            wallClock = value;
            return this;
        }

        /**
         * Starts the member. The only member of a cluster is ready on return. Other members do not wait for a majority;
         * see {@link RaftStatus#ready()}.
         *
         * @throws IllegalArgumentException if the settings contradict each other
         * @throws RaftStartupException if the member cannot use its address or its directory
         */
        public RaftSyncBackend build() {
            Address address = ownAddress();
            return new RaftSyncBackend(RaftNode.start(new Settings(
                    directory.toAbsolutePath(),
                    cluster,
                    name,
                    members,
                    address,
                    bind == null || members.isEmpty() ? address : bind,
                    tls,
                    allowPlaintext,
                    electionTimeout,
                    requestTimeout,
                    sweep,
                    snapshotThresholdBytes,
                    maxPending,
                    maxPayloadBytes,
                    quotaBytes,
                    discardLogFrom,
                    time,
                    wallClock)));
        }

        private Address ownAddress() {
            if (listener != null) {
                if (members.isEmpty() || members.containsKey(name) || members.containsValue(listener)) {
                    throw new IllegalArgumentException("listener '" + name + "' at " + listener
                            + " needs members with other names and addresses, but the members are " + members);
                }
                return listener;
            }
            Address address = members.isEmpty() ? Address.STANDALONE : members.get(name);
            if (address == null) {
                throw new IllegalArgumentException(
                        "name must be one of the members " + members.keySet() + ", but is '" + name + "'");
            }
            return address;
        }

        private static Duration checkRange(String setting, Duration value, Duration min, Duration max) {
            if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
                throw new IllegalArgumentException(setting + " must be from " + Text.of(min) + " to " + Text.of(max)
                        + ", but is " + Text.of(value));
            }
            return value;
        }

        private static void checkRange(String setting, long value, long min, long max) {
            if (value < min || value > max) {
                throw new IllegalArgumentException(
                        setting + " must be from " + min + " to " + max + ", but is " + value);
            }
        }
    }
}
