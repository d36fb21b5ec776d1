package io.distsync.boot.internal.kafka;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.StatusSection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reports the keys whose state a {@code LatestStates} has failed to deliver. */
record LatestStatesSection(SyncBackend backend) implements StatusSection {

    private static final int MAX_KEYS_IN_HEALTH = 20;

    @Override
    public String name() {
        return "latestStates";
    }

    @Override
    public @Nullable Map<String, ?> describe(int limit) {
        List<Map<String, Object>> failing = AdapterStatus.all().stream()
                .filter(adapter -> adapter.mayUse(backend) && adapter.failedKeys() > 0)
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
}
