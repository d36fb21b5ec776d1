package io.distsync.testsupport.net;

import java.util.Map;

/**
 * The traffic through a {@link CountingProxy} in a period.
 *
 * @param callsByName the number of calls for each name that the {@link Protocol} gives
 * @param bytesSent the bytes from the clients
 * @param bytesReceived the bytes from the server
 * @param peakConnections the largest number of connections that were open at the same time
 */
public record Traffic(Map<String, Long> callsByName, long bytesSent, long bytesReceived, int peakConnections) {

    /** Returns the number of all calls. */
    public long calls() {
        return calls("");
    }

    /** Returns the number of calls whose name contains the text. */
    public long calls(String text) {
        return callsByName.entrySet().stream()
                .filter(calls -> calls.getKey().contains(text))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** Returns the bytes in both directions. */
    public long bytes() {
        return bytesSent + bytesReceived;
    }
}
