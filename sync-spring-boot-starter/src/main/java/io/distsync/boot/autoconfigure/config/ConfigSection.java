package io.distsync.boot.autoconfigure.config;

import io.distsync.backend.FeedState;
import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.ConfigStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reports the configuration to the health indicator and the endpoints. Rejected or stale values mean {@code DEGRADED}. */
record ConfigSection(String application, LiveEnvironment live) implements StatusSection {

    private static final int MAX_IGNORED_KEYS = 20;

    @Override
    public String name() {
        return "config";
    }

    @Override
    public Map<String, Object> describe(int limit) {
        return details(live.status(), limit);
    }

    @Override
    public Report health() {
        ConfigStatus status = live.status();
        boolean isCurrent = status.problems().isEmpty() && status.feed() == FeedState.CURRENT;
        return new Report(isCurrent ? Level.UP : Level.DEGRADED, details(status, Integer.MAX_VALUE));
    }

    private Map<String, Object> details(ConfigStatus status, int limit) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("application", application);
        details.put("feed", status.feed().name());
        details.put("versions", versions(status.active()));
        if (!status.problems().isEmpty()) {
            details.put("rejectedVersions", versions(status.latest()));
            details.put("problems", status.problems().stream().limit(limit).toList());
        }
        List<String> ignored = live.ignoredKeys();
        if (!ignored.isEmpty()) {
            details.put("ignoredKeyCount", ignored.size());
            details.put(
                    "ignoredKeys",
                    ignored.stream().limit(Math.min(limit, MAX_IGNORED_KEYS)).toList());
        }
        return details;
    }

    private static Map<String, Long> versions(ConfigSnapshot snapshot) {
        Map<String, Long> versions = new LinkedHashMap<>();
        snapshot.documents().forEach(document -> versions.put(document.profile(), document.version()));
        return versions;
    }
}
