package io.distsync;

import io.distsync.version.Limits;
import java.util.LinkedHashMap;
import java.util.Map;

/** Chooses which headers of a call travel with its changes. */
final class PropagatedHeaders {

    private PropagatedHeaders() {}

    /**
     * Takes headers in the order of the map, and leaves out each one that would break a limit. A trace continues without its
     * {@code tracestate}, but not without the {@code traceparent} that comes before it.
     */
    static Map<String, String> of(Map<String, String> headers) {
        if (headers.isEmpty()) {
            return Map.of();
        }
        Map<String, String> taken = new LinkedHashMap<>();
        int room = Limits.MAX_HEADERS_LENGTH;
        for (Map.Entry<String, String> header : headers.entrySet()) {
            String name = header.getKey();
            int length = name.length() + header.getValue().length();
            if (taken.size() < Limits.MAX_HEADERS
                    && length <= room
                    && !name.isEmpty()
                    && !name.startsWith(Limits.RESERVED_HEADERS)) {
                taken.put(name, header.getValue());
                room -= length;
            }
        }
        return taken;
    }
}
