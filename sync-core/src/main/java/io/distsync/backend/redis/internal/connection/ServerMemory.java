package io.distsync.backend.redis.internal.connection;

import java.util.Map;

/**
 * The memory of a server in bytes. A value that {@code INFO} does not report is 0.
 *
 * @param max the setting {@code maxmemory}
 * @param used the memory that counts against that setting
 * @param machine the memory of the server's machine
 * @param evicts whether the server evicts keys, so that it may always be full
 */
public record ServerMemory(long max, long used, long machine, boolean evicts) {

    static final ServerMemory UNKNOWN = new ServerMemory(0, 0, 0, false);

    static ServerMemory of(ServerInfo info) {
        Map<String, String> fields = info.fields();
        return new ServerMemory(
                number(fields, "maxmemory"),
                number(fields, "used_memory") - number(fields, "mem_not_counted_for_evict"),
                number(fields, "total_system_memory"),
                !fields.getOrDefault("maxmemory_policy", "noeviction").equals("noeviction"));
    }

    private static long number(Map<String, String> fields, String name) {
        try {
            return Long.parseLong(fields.getOrDefault(name, "0"));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Returns whether the server refuses each write that needs memory. */
    boolean isFull() {
        return !evicts && max > 0 && used >= max;
    }

    /** Returns the most that the server can hold, or 0 if that is unknown. */
    public long capacity() {
        return max > 0 ? max : machine;
    }
}
