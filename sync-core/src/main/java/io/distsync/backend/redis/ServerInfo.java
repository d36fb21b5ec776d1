package io.distsync.backend.redis;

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
 * The answer of a server to INFO, or to a section of it.
 *
 * @param former other incarnations under which the server had the memory that it has now, oldest first
 */
record ServerInfo(Map<String, String> fields, List<String> former) {

    static final String APPEND_FSYNC = "appendfsync";

    private static final int REPLICATION_ID = 16;

    /** Enough for topics in use. An older incarnation counts as another memory, which is always safe. */
    private static final int MOST_FORMER = 16;

    /** Bytes received from a primary; from Redis 7.0 on. */
    private static final String REPLICATED = "total_net_repl_input_bytes";

    private static final Pattern VERSION = Pattern.compile("^(\\d{1,6})\\.(\\d{1,3})");
    private static final int V6_2 = version(6, 2);
    private static final int V7_0 = version(7, 0);

    static ServerInfo parse(String info) {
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

    String replicationId() {
        return fields.getOrDefault("master_replid", "");
    }

    boolean isPrimary() {
        return !ServerCondition.REPLICA.isReportedBy(this);
    }

    /**
     * Identity of the server's memory: another one after a restart, and after a promotion. It can also change while the memory
     * stays the same, see {@link #following}.
     */
    String incarnation() {
        String replication = replicationId();
        return runId() + "-" + replication.substring(0, Math.min(REPLICATION_ID, replication.length()));
    }

    /**
     * This information, with the former incarnations if the memory is known to be the same as before. A server takes another
     * replication id without losing anything when its first replica is attached, and when it frees the replication backlog.
     * ADR 0024 gives the reason for each condition.
     *
     * @param watched whether the server confirmed the incarnation of before a moment ago
     */
    ServerInfo following(ServerInfo before, boolean watched) {
        if (incarnation().equals(before.incarnation())) {
            return new ServerInfo(fields, before.former);
        }
        if (!watched || !hasMemoryOf(before)) {
            return this;
        }
        List<String> known = new ArrayList<>(before.former);
        known.add(before.incarnation());
        if (known.size() > MOST_FORMER) {
            known.remove(0);
        }
        return new ServerInfo(fields, List.copyOf(known));
    }

    private boolean hasMemoryOf(ServerInfo before) {
        return !runId().isEmpty()
                && runId().equals(before.runId())
                && isPrimary()
                && !wasPromoted()
                && !before.wasPromoted()
                && Objects.equals(fields.get(REPLICATED), before.fields.get(REPLICATED));
    }

    /** Whether the server was a replica in the history that it knows. A server that does not say may have been one. */
    private boolean wasPromoted() {
        return !fields.getOrDefault("master_replid2", "unknown").matches("0+");
    }

    /**
     * @param clustered whether the server is one of a cluster: those need the channels of shards, which came with 7.0
     * @throws RejectedException if this server is too old, or does not say whose history it has
     * @throws BackendUnavailableException if this server cannot serve now; another one, or this one later, may
     */
    void requireUsable(boolean clustered) {
        if (version(Integer.MAX_VALUE) < (clustered ? V7_0 : V6_2)) {
            throw new RejectedException("Redis " + fields.get("redis_version") + " is too old: "
                    + (clustered ? "a cluster has to be 7.0 or newer" : "6.2 or newer is needed"));
        }
        if (replicationId().isEmpty()) {
            throw new RejectedException("its INFO has no master_replid, so a restart or fail-over could go unnoticed"
                    + " and end locks too early; if a proxy leaves the field out, connect to the server itself");
        }
        ServerCondition.requireNone(this);
    }

    /** Whether scripts that are loaded stay on this server. Up to 6.2 SCRIPT LOAD reaches its replicas, too. */
    boolean keepsScriptsToItself() {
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

    /** Whether the server may throw keys away that have no time to live when its memory is full. */
    boolean evictsState() {
        return fields.getOrDefault("maxmemory_policy", "noeviction").startsWith("allkeys-");
    }

    boolean hasAppendOnlyFile() {
        return fields.getOrDefault("aof_enabled", "0").equals("1");
    }

    /** With what the server says besides. */
    ServerInfo with(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(fields);
        all.putAll(more);
        return new ServerInfo(all, former);
    }

    private String durability() {
        return hasAppendOnlyFile()
                ? "append-only file, appendfsync "
                        + fields.getOrDefault(APPEND_FSYNC, "unknown: this user may not read the configuration")
                : "snapshots at most: what was written since the last one is lost when the server is";
    }

    /** For operators; no secrets. */
    Map<String, String> details() {
        Map<String, String> details = new LinkedHashMap<>();
        details.put("version", fields.getOrDefault("redis_version", "unknown"));
        details.put("durability", durability());
        details.put("replicas", fields.getOrDefault("connected_slaves", "0"));
        details.put("eviction", fields.getOrDefault("maxmemory_policy", "unknown"));
        return details;
    }

    @Override
    public String toString() {
        return "version " + fields.get("redis_version") + ", incarnation " + incarnation();
    }
}
