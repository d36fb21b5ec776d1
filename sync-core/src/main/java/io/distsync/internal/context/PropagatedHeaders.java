package io.distsync.internal.context;

import io.distsync.version.Limits;
import java.util.LinkedHashMap;
import java.util.Map;

/** Selects the tracing headers that are propagated with the changes of a call. */
public final class PropagatedHeaders {

    private PropagatedHeaders() {}

    /**
     * Takes headers in the map's order and skips each header that would break a limit. The order matters: a trace
     * continues without {@code tracestate}, but needs the {@code traceparent} that precedes it.
     */
    public static Map<String, String> of(Map<String, String> headers) {
        if (headers.isEmpty()) {
            return Map.of();
        }
        Map<String, String> selected = new LinkedHashMap<>();
        int remainingLength = Limits.MAX_HEADERS_LENGTH;
        for (Map.Entry<String, String> header : headers.entrySet()) {
            String name = header.getKey();
            int length = name.length() + header.getValue().length();
            if (selected.size() < Limits.MAX_HEADERS
                    && length <= remainingLength
                    && !name.isEmpty()
                    && !name.startsWith(Limits.RESERVED_HEADERS)) {
                selected.put(name, header.getValue());
                remainingLength -= length;
            }
        }
        return selected;
    }
}
