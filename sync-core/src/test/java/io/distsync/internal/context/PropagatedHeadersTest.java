package io.distsync.internal.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.version.Limits;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PropagatedHeadersTest {

    private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    private final Map<String, String> headers = new LinkedHashMap<>();

    @Test
    void headersWithinTheLimitsArePropagated() {
        headers.put("traceparent", TRACE);
        headers.put("tracestate", "vendor=value");
        assertThat(PropagatedHeaders.of(headers)).isEqualTo(headers);
        assertThat(PropagatedHeaders.of(Map.of())).isEmpty();
    }

    @Test
    void headerThatDoesNotFitIsLeftOut() {
        headers.put("traceparent", TRACE);
        headers.put("tracestate", "x".repeat(Limits.MAX_HEADERS_LENGTH));
        headers.put("baggage", "user=ada");
        assertThat(PropagatedHeaders.of(headers)).containsOnlyKeys("traceparent", "baggage");
    }

    @Test
    void earlierHeadersWinIfThereAreTooMany() {
        headers.put("traceparent", TRACE);
        for (int i = 0; i < Limits.MAX_HEADERS; i++) {
            headers.put("field-" + i, "");
        }
        assertThat(PropagatedHeaders.of(headers))
                .hasSize(Limits.MAX_HEADERS)
                .containsEntry("traceparent", TRACE)
                .satisfies(Limits::checkHeaders);
    }

    @Test
    void onlyHeadersWithBadNamesAreLeftOut() {
        headers.put("", "no name");
        headers.put(Limits.RESERVED_HEADERS + "version", "of the library");
        headers.put("traceparent", TRACE);
        assertThat(PropagatedHeaders.of(headers)).containsOnlyKeys("traceparent");
    }
}
