package io.distsync.boot.internal.kafka;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;

/** Reports the keys whose state a {@code LatestStates} has failed to deliver. */
record LatestStatesSection(SyncBackend backend) implements StatusSection, DisposableBean {

    private static final Logger log = LoggerFactory.getLogger(LatestStatesSection.class);
    private static final int MAX_KEYS_IN_HEALTH = 20;
    private static final int MAX_KEYS_IN_LOG = 1_000;

    @Override
    public String name() {
        return "latestStates";
    }

    @Override
    public @Nullable Map<String, ?> describe(int limit) {
        List<Map<String, Object>> failing = failing()
                .limit(limit)
                .map(adapter -> Map.of(
                        "topic", adapter.topic(), "failedKeys", adapter.failedKeys(), "keys", adapter.failures(limit)))
                .toList();
        return failing.isEmpty() ? null : Map.of("failing", failing);
    }

    @Override
    public @Nullable Report health() {
        Map<String, ?> details = describe(MAX_KEYS_IN_HEALTH);
        return details == null ? null : new Report(Level.DEGRADED, details);
    }

    /** Only this node knows the keys, so the shutdown ends their retries and their report. */
    @Override
    public void destroy() {
        for (AdapterStatus adapter : failing().toList()) {
            LogEvent.LISTENER_STATES_UNDELIVERED
                    .on(log)
                    .log(
                            "LatestStates stops with {} undelivered keys of topic '{}', among them {}. If the container has skipped their "
                                    + "records, write the keys again or rewind the consumer group",
                            adapter.failedKeys(),
                            adapter.topic(),
                            adapter.failures(MAX_KEYS_IN_LOG).keySet().stream()
                                    .map(Text::quote)
                                    .toList());
        }
    }

    private Stream<AdapterStatus> failing() {
        return AdapterStatus.all().stream().filter(adapter -> adapter.mayUse(backend) && adapter.failedKeys() > 0);
    }
}
