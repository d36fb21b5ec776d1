package io.distsync.backend.redis.internal.connection;

import io.distsync.error.BackendUnavailableException;
import io.distsync.error.RejectedException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed reply to INFO, or to one of its sections.
 *
 * @param former earlier incarnations of the server that had the same data, oldest first
 */
public record ServerInfo(Map<String, String> fields, List<String> former) {

    static final String APPEND_FSYNC = "appendfsync";

    private static final int REPLICATION_ID_DIGITS = 16;

    /** Takes the place of the replication id. Topics store it, so all nodes must use the same text. */
    private static final String ANONYMOUS = "anonymous";

    /** This is enough for topics in use. An older incarnation counts as a restart, which is always safe. */
    private static final int MAX_FORMER_INCARNATIONS = 16;

    /** The number of bytes received from a primary. Redis 7.0 added this field. */
    private static final String REPLICATED_BYTES = "total_net_repl_input_bytes";

    private static final Pattern VERSION = Pattern.compile("^(\\d{1,6})\\.(\\d{1,3})");
    /** An online replica has the offset 0 until it has loaded its snapshot. */
    private static final Pattern REPLICA =
            Pattern.compile("ip=([^,]*),port=(\\d+),state=online,offset=[1-9]\\d*,lag=(\\d{1,18}).*");

    private static final int V6_2 = version(6, 2);
    private static final int V7_0 = version(7, 0);

    /** @param isSilent whether the replica has missed its acknowledgement, which is due each second */
    record Replica(String address, boolean isSilent) {}

    public static ServerInfo parse(String info) {
        Map<String, String> fields = new HashMap<>();
        info.lines().forEach(line -> {
            int colon = line.indexOf(':');
            if (colon > 0 && line.charAt(0) != '#') {
                fields.put(line.substring(0, colon), line.substring(colon + 1).trim());
            }
        });
        return new ServerInfo(fields, List.of());
    }

    static ServerInfo parse(byte[] info) {
        return parse(new String(info, StandardCharsets.UTF_8));
    }

    String runId() {
        return fields.getOrDefault("run_id", "");
    }

    public String replicationId() {
        return fields.getOrDefault("master_replid", "");
    }

    /** Returns a copy whose incarnation never changes. */
    ServerInfo asAnonymous() {
        return with(Map.of("run_id", "", "master_replid", ANONYMOUS));
    }

    boolean isAnonymous() {
        return replicationId().equals(ANONYMOUS);
    }

    /** Returns whether the other reply can come from the same server process. */
    public boolean mayBeSameProcess(ServerInfo other) {
        return isAnonymous() || runId().equals(other.runId());
    }

    /** Returns the Redis replicas that are online and have acknowledged an offset. */
    List<Replica> replicas() {
        return fields.values().stream()
                .map(REPLICA::matcher)
                .filter(Matcher::matches)
                .map(each -> new Replica(each.group(1) + ":" + each.group(2), Long.parseLong(each.group(3)) > 1))
                .toList();
    }

    boolean isPrimary() {
        return !ServerCondition.REPLICA.isReportedBy(this);
    }

    /**
     * Returns the identity of the data set of the server, which changes with each restart and promotion. It can also
     * change while the data stays the same; see {@link #asSuccessorOf}.
     */
    public String incarnation() {
        String replication = replicationId();
        return runId() + "-" + replication.substring(0, Math.min(REPLICATION_ID_DIGITS, replication.length()));
    }

    /**
     * Returns this information with the former incarnations, if the data is certainly the same as before. A server
     * changes its replication id without data loss when its first replica attaches and when it frees the replication
     * backlog. ADR 0024 explains each condition.
     *
     * @param recentlyConfirmed whether a recent heartbeat confirmed the previous incarnation
     */
    ServerInfo asSuccessorOf(ServerInfo before, boolean recentlyConfirmed) {
        if (incarnation().equals(before.incarnation())) {
            return new ServerInfo(fields, before.former);
        }
        if (!recentlyConfirmed || !hasSameDataAs(before)) {
            return this;
        }
        List<String> known = new ArrayList<>(before.former);
        known.add(before.incarnation());
        if (known.size() > MAX_FORMER_INCARNATIONS) {
            known.remove(0);
        }
        return new ServerInfo(fields, List.copyOf(known));
    }

    private boolean hasSameDataAs(ServerInfo before) {
        return !runId().isEmpty()
                && runId().equals(before.runId())
                && isPrimary()
                && !wasPromoted()
                && !before.wasPromoted()
                && Objects.equals(fields.get(REPLICATED_BYTES), before.fields.get(REPLICATED_BYTES));
    }

    /** Returns whether the server may have been a Redis replica. A missing field counts as a promotion. */
    private boolean wasPromoted() {
        return !fields.getOrDefault("master_replid2", "unknown").matches("0+");
    }

    /**
     * Checks that a session can use the server.
     *
     * @param clustered whether the server belongs to a cluster, which needs the sharded channels of Redis 7.0
     * @throws RejectedException if the server is too old or reports no replication id
     * @throws BackendUnavailableException if the server temporarily cannot serve requests
     */
    void requireUsable(boolean clustered) {
        if (version(Integer.MAX_VALUE) < (clustered ? V7_0 : V6_2)) {
            throw new RejectedException("Redis " + fields.get("redis_version") + " is too old: "
                    + (clustered ? "a cluster has to be 7.0 or newer" : "6.2 or newer is needed"));
        }
        if (replicationId().isEmpty()) {
            throw new RejectedException("its INFO has no master_replid, so a restart or failover could go unnoticed."
                    + " If it loses writes, a lock can then end early and a fencing token can repeat; to accept this, set"
                    + " sync.redis.allow-undetected-failovers=true, or call allowUndetectedFailovers() on the builder"
                    + ShardingCheck.FOR_CACHES);
        }
        ServerCondition.requireNone(this);
    }

    /** Returns whether SCRIPT LOAD affects only this server. Redis 6.2 also sends the script to its replicas. */
    boolean loadsScriptsLocally() {
        return version(0) >= V7_0;
    }

    private int version(int unknown) {
        Matcher version = VERSION.matcher(fields.getOrDefault("redis_version", ""));
        return version.find()
                ? version(Integer.parseInt(version.group(1)), Integer.parseInt(version.group(2)))
                : unknown;
    }

    private static int version(int major, int minor) {
        return 1_000 * major + minor;
    }

    /** Returns whether the server may evict keys without a time to live when its memory is full. */
    boolean evictsState() {
        return fields.getOrDefault("maxmemory_policy", "noeviction").startsWith("allkeys-")
                && !"0".equals(fields.get("maxmemory"));
    }

    void requireNoEviction() {
        if (evictsState()) {
            throw new RejectedException(
                    "its maxmemory-policy " + fields.get("maxmemory_policy") + " can evict shared state and locks."
                            + " Set the policy to noeviction or volatile-lru; to accept the loss, set sync.redis.allow-eviction=true, or call"
                            + " allowEviction() on the builder");
        }
    }

    boolean hasAppendOnlyFile() {
        return fields.getOrDefault("aof_enabled", "0").equals("1");
    }

    /** Returns a copy with additional fields. */
    ServerInfo with(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(fields);
        all.putAll(more);
        return new ServerInfo(all, former);
    }

    private String durability() {
        return hasAppendOnlyFile()
                ? "append-only file, appendfsync "
                        + fields.getOrDefault(APPEND_FSYNC, "unknown: this user may not read the configuration")
                : "snapshots at most: a crash of the server loses what was written since the last one";
    }

    /** Returns the settings that matter to operators. The result has no secrets. */
    Map<String, String> details() {
        Map<String, String> details = new LinkedHashMap<>();
        details.put("version", fields.getOrDefault("redis_version", "unknown"));
        details.put("durability", durability());
        details.put("replicas", fields.getOrDefault("connected_slaves", "0"));
        details.put("eviction", fields.getOrDefault("maxmemory_policy", "unknown"));
        if (isAnonymous()) {
            details.put("failovers", "undetected");
        }
        return details;
    }

    @Override
    public String toString() {
        return "version " + fields.get("redis_version") + ", incarnation " + incarnation();
    }
}
